package io.davit.controller.plan.role;

import io.davit.common.HostId;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.BoundHost;
import java.util.List;

/**
 * The hosts that can tell whether something elsewhere has come about. Where none of them is here,
 * nobody could ever tell: that is a blocker now, not a wait that ends in a failure.
 */
public final class Observers {

    private Observers() {}

    /**
     * The hosts with this role that are here.
     *
     * @param what that nobody could tell otherwise: "whether new nodes get ready"
     */
    public static List<HostId> of(PlanContext context, PlanBuilder draft, Role role, String what) {
        var here = context.here(role);
        if (here.isEmpty()) {
            context.hosts(role).stream()
                    .findFirst()
                    .ifPresent(host ->
                            draft.block(
                                    Blocker.of(
                                                    "the host is offline, and no other host with this role is online to check %s"
                                                            .formatted(what),
                                                    "bring the host back online")
                                            .at(host.name(), role.text())));
        }
        return here.stream().map(BoundHost::id).toList();
    }
}
