package io.davit.controller.plan;

import io.davit.controller.plan.AgentWork.AwaitHealthy;
import io.davit.controller.plan.Reason.Why;
import java.util.List;
import java.util.Optional;

/**
 * Watches who has had its turn before the next one does, as long as the spec says. What cuts it
 * short (the controller dies) has it begin anew.
 */
public final class Soak {

    private Soak() {}

    /** The id of the step to wait for; empty where the spec wants none. */
    public static Optional<String> draft(
            PlanContext context, PlanBuilder draft, BoundHost host, String role, ProbeCall probe) {
        var time = context.upgrade().soak();
        if (time.isZero()) {
            return Optional.empty();
        }
        String id = host.name() + "/" + role + "/soak";
        draft.add(
                Step.of(
                                id,
                                new AwaitHealthy(List.of(probe), time),
                                new Reason(Why.ORDER, "well for " + time.toMinutes() + " minutes"),
                                time.plus(Deadlines.HEALTHY))
                        .on(host, role)
                        .after(draft.lastOf(host.name())));
        return Optional.of(id);
    }
}
