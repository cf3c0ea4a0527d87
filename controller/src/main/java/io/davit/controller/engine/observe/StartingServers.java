package io.davit.controller.engine.observe;

import io.davit.common.HostId;
import io.davit.controller.fleet.health.Watched;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.fleet.session.HostAwayException;
import io.davit.controller.model.observed.ObservedCluster;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.observed.RoleInventory.UnitState;
import io.davit.controller.plan.step.ProbeCall;
import java.time.Duration;
import java.util.List;

/**
 * Asks servers that systemd calls "activating" whether they serve: k3s tells it only after start-up
 * hooks of its own, on a busy machine long after its API is ready.
 */
final class StartingServers {

    private static final String UNIT = "k3s";

    private final Agents agents;

    StartingServers(Agents agents) {
        this.agents = agents;
    }

    /** Those that serve count as ready. */
    ObservedCluster readInto(ObservedCluster observed, List<HostId> servers, Duration patience)
            throws InterruptedException {
        var next = observed;
        for (HostId id : servers) {
            var host = observed.host(id).filter(StartingServers::starts);
            if (host.isPresent() && serves(id, patience)) {
                next = next.with(host.get().withReady(Watched.CONTROL_PLANE, UNIT));
            }
        }
        return next;
    }

    private static boolean starts(ObservedHost host) {
        return host.connected()
                && host.role(Watched.CONTROL_PLANE)
                        .unit(UNIT)
                        .filter(UnitState::running)
                        .filter(unit -> !unit.active())
                        .isPresent();
    }

    private boolean serves(HostId id, Duration patience) throws InterruptedException {
        try {
            var question = ProbeCall.of(Watched.READYZ);
            return agents.probe(id, Watched.CONTROL_PLANE, question, patience).ok();
        } catch (HostAwayException e) {
            return false;
        }
    }
}
