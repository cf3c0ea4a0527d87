package io.davit.controller.plan.host;

import io.davit.common.HostId;
import io.davit.common.NodeState;
import io.davit.controller.model.observed.AgentFeature;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanInput;
import io.davit.controller.plan.step.Action;
import io.davit.controller.plan.step.AgentWork;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.Effect;
import io.davit.controller.plan.step.Plan;
import io.davit.controller.plan.step.Step;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Refuses the steps that are unsafe with an agent that lacks an {@link AgentFeature}. The check is
 * part of every plan, so it also stops an operation that an older controller started.
 */
public final class OlderAgents {

    private static final Set<Effect> DISRUPTIVE =
            Set.of(Effect.RESTART, Effect.STOP, Effect.DESTROY);

    private OlderAgents() {}

    /** Checks a finished draft. */
    public static void check(PlanInput input, PlanBuilder draft) {
        if (!input.approval().eraseVolumes() && !input.approval().keepsData()) {
            protectVolumes(input, draft);
        }
        if (input.observed().nodesAreCut()) {
            protectUnlistedNodes(input, draft);
        }
        requireSetAside(input, draft);
    }

    /** An older agent would refuse the step after the host's etcd member has been removed. */
    private static void requireSetAside(PlanInput input, PlanBuilder draft) {
        for (Step step : draft.steps()) {
            var host = step.hostId().flatMap(input.observed()::host);
            if (step.runs(Action.SET_ASIDE)
                    && host.filter(it -> it.supports(AgentFeature.SETS_DATA_ASIDE)).isEmpty()) {
                draft.block(
                        Blocker.of(
                                        "cannot repair the host: its agent is too old to set data"
                                                + " aside",
                                        "run `davit agents upgrade` first")
                                .at(step.host()));
            }
        }
    }

    /** Returns the blocker for an agent that lacks {@link AgentFeature#MAINTAINS_ETCD}. */
    public static Blocker cannotMaintainEtcd() {
        return Blocker.of(
                "the host's agent is too old to defragment etcd or to clear its NOSPACE alarm",
                "run `davit agents upgrade` first");
    }

    /** An older agent erases all of /var/lib/rancher, and cannot report what is in it. */
    private static void protectVolumes(PlanInput input, PlanBuilder draft) {
        var losingK3s = new TreeMap<String, HostId>();
        draft.removals()
                .forEach(it -> {
                    if (it.isNode()) {
                        losingK3s.put(it.host(), it.hostId());
                    }
                });
        for (Step step : draft.steps()) {
            if (step.work() instanceof AgentWork.RemoveRole && Plan.Removal.runsK3s(step.role())) {
                losingK3s.put(step.host(), step.hostId().orElseThrow());
            }
        }
        losingK3s.forEach((name, id) -> {
            if (input.observed().host(id).filter(OlderAgents::wouldEraseVolumes).isPresent()) {
                draft.block(
                        Blocker.of(
                                        "cannot remove K3s: the host's agent is too old to keep"
                                                + " local volumes, and would erase all of"
                                                + " /var/lib/rancher",
                                        "run `davit agents upgrade` first, or accept the data loss"
                                                + " with --erase-volumes")
                                .at(name));
            }
        });
    }

    private static boolean wouldEraseVolumes(ObservedHost host) {
        return host.connected()
                && !host.supports(AgentFeature.KEEPS_VOLUMES)
                && (host.role(Role.WORKER.text()).installed()
                        || host.role(Role.CONTROL_PLANE.text()).installed());
    }

    /** The planner takes an unlisted node for absent, and would skip its drain. */
    private static void protectUnlistedNodes(PlanInput input, PlanBuilder draft) {
        var nodes =
                input.spec().cluster().hosts().stream()
                        .filter(HostSpec::isNode)
                        .map(HostSpec::name)
                        .collect(Collectors.toSet());
        var unlisted = new TreeSet<String>();
        draft.steps().stream()
                .filter(step -> DISRUPTIVE.contains(step.effect()) && nodes.contains(step.host()))
                .forEach(step -> unlisted.add(step.host()));
        draft.removals().stream()
                .filter(Plan.Removal::isNode)
                .forEach(it -> unlisted.add(it.host()));
        unlisted.removeAll(input.observed().nodes().map(Map::keySet).orElse(Set.of()));
        for (String name : unlisted) {
            draft.block(
                    Blocker.of(
                                    "cannot find the host's node: the agents of the control-plane hosts list only the first %d nodes"
                                            .formatted(NodeState.UNPAGED_LIMIT),
                                    "run `davit agents upgrade` first")
                            .at(name));
        }
    }
}
