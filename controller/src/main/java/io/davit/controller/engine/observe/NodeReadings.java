package io.davit.controller.engine.observe;

import io.davit.common.HostId;
import io.davit.common.NodeState;
import io.davit.common.ProbeDetails.NodeStates;
import io.davit.controller.fleet.health.Watched;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.fleet.session.HostAwayException;
import io.davit.controller.fleet.session.PagedList;
import io.davit.controller.model.observed.AgentFeature;
import io.davit.controller.model.observed.ObservedCluster;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.observed.RoleInventory.UnitState;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.step.ProbeCall;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The cluster's Node objects, as the first server tells them that answers. */
final class NodeReadings {

    private static final String ROLE = Role.CONTROL_PLANE.text();
    private static final PagedList<NodeStates, NodeState> PAGES =
            new PagedList<>(Watched.NODE_PAGE, NodeStates.class, NodeStates::nodes);

    private final Agents agents;

    NodeReadings(Agents agents) {
        this.agents = agents;
    }

    /**
     * Returns the observation with the nodes, or unchanged if no server responds. A list from an
     * older agent that may be cut is used only if no server has a complete one.
     *
     * @param servers those that the controller made servers; who only says so is not asked
     */
    ObservedCluster readInto(ObservedCluster observed, List<HostId> servers, Duration patience)
            throws InterruptedException {
        var best = observed;
        for (HostId id : servers) {
            var host = observed.host(id).filter(NodeReadings::serves);
            if (host.isEmpty()) {
                continue;
            }
            boolean paged = host.get().supports(AgentFeature.PAGES_NODES);
            var nodes = paged ? pages(id, patience) : unpaged(id, patience);
            if (nodes.isPresent()) {
                if (paged || nodes.get().size() < NodeState.UNPAGED_LIMIT) {
                    return observed.withNodes(nodes.get());
                }
                best = observed.withNodes(nodes.get()).withNodesCut();
            }
        }
        return best;
    }

    private static boolean serves(ObservedHost host) {
        return host.connected() && host.role(ROLE).unit("k3s").map(UnitState::active).orElse(false);
    }

    private Optional<List<NodeState>> pages(HostId server, Duration patience)
            throws InterruptedException {
        try {
            return Optional.of(PAGES.read(agents, server, ROLE, patience));
        } catch (PagedList.IncompleteException e) {
            return Optional.empty();
        }
    }

    private Optional<List<NodeState>> unpaged(HostId server, Duration patience)
            throws InterruptedException {
        try {
            var reading = agents.probe(server, ROLE, ProbeCall.of(Watched.NODE_STATES), patience);
            return reading.ok() && reading.details() instanceof NodeStates list
                    ? Optional.of(list.nodes())
                    : Optional.empty();
        } catch (HostAwayException e) {
            return Optional.empty();
        }
    }
}
