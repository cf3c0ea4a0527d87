package io.davit.controller.plan.host;

import io.davit.common.NodeState;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.step.Action;
import io.davit.controller.plan.step.AgentWork.RunAction;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Step;
import java.util.Map;
import java.util.TreeMap;

/** What a server does to a host's Node object. */
public final class NodeAction {

    private NodeAction() {}

    /**
     * The step, in the queue of the host whose node it is; a node that is only about to register
     * has no UID.
     *
     * @param more arguments than the node itself
     */
    public static Step of(
            PlanContext context,
            BoundHost host,
            BoundHost server,
            Action action,
            Map<String, String> more,
            Reason reason) {
        var args = new TreeMap<>(more);
        args.put("name", host.name());
        args.put("uid", context.node(host.name()).map(NodeState::uid).orElse(""));
        return Step.of(
                        host.name() + "/" + action.text().replaceFirst("-", "/"),
                        new RunAction(action, args),
                        reason,
                        Deadlines.ACTION)
                .on(host.name(), server.id(), Role.CONTROL_PLANE.text());
    }
}
