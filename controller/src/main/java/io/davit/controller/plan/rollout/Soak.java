package io.davit.controller.plan.rollout;

import io.davit.controller.model.spec.DurationText;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.host.HostWork;
import io.davit.controller.plan.step.AgentWork.AwaitHealthy;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.ControllerWork;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.ProbeCall;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import io.davit.controller.plan.step.Step;
import java.util.List;

/**
 * Watches who has had its turn before the next one does, as long as the spec says. What cuts it
 * short (the controller dies) has it begin anew.
 */
public final class Soak {

    private Soak() {}

    /** The ids of the steps to wait for; none where the spec wants no soak. */
    public static List<String> draft(
            PlanContext context, PlanBuilder draft, BoundHost host, String role, ProbeCall probe) {
        var time = context.upgrade().soak();
        if (time.isZero()) {
            return List.of();
        }
        String id = host.name() + "/" + role + "/soak";
        draft.add(
                Step.of(
                                id,
                                new AwaitHealthy(List.of(probe), time),
                                new Reason(
                                        Why.ORDER,
                                        "must stay healthy for " + DurationText.inWords(time)),
                                time.plus(Deadlines.HEALTHY))
                        .on(host, role)
                        .after(draft.lastOf(host.name())));
        if (!host.isNode()) {
            return List.of(id);
        }
        // its own probe succeeds whatever has become of its node meanwhile
        var servers = context.here(Role.CONTROL_PLANE).stream().map(BoundHost::id).toList();
        var work = new HostWork(context, draft, host, role);
        work.controller(
                "soaked",
                new ControllerWork.AwaitProbe(
                        servers,
                        Role.CONTROL_PLANE.text(),
                        context.nodeIsUp(host),
                        Deadlines.NODE_READY),
                new Reason(Why.NOT_READY, "the node must still be ready"),
                List.of(id));
        return List.of(id, work.stepId("soaked"));
    }
}
