package io.davit.controller.plan.host;

import io.davit.common.NodeState;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.ProbeCall;
import java.util.Map;
import java.util.Optional;

/**
 * A node that said another version last is waited for until it says the one that is wanted: Ready
 * it is called all the while, for as long as its kubelet is not missed.
 */
public final class NodeVersion {

    private NodeVersion() {}

    /** What to ask a server until it is so; empty where it is so, or nobody said another one. */
    public static Optional<ProbeCall> awaited(PlanContext context, BoundHost host) {
        String wanted = context.spec().k3sVersion(host.spec()).toString();
        return context.node(host.name())
                .map(NodeState::kubeletVersion)
                .filter(version -> !version.isEmpty() && !version.equals(wanted))
                .map(_ ->
                        new ProbeCall(
                                "node-version", Map.of("name", host.name(), "version", wanted)));
    }
}
