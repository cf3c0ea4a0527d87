package io.davit.controller.plan.context;

import io.davit.common.NodeState;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.membership.Removals;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.ControllerWork.MarkLeft;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.Plan;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import io.davit.controller.plan.step.Step;
import java.util.List;
import java.util.Map;

/**
 * Roles that hosts lose and stay. Each goes as from a host that leaves ({@link Removals}), and what
 * the host has beside it runs on. The role etcd is not among them: its members come and go by what
 * etcd itself knows ({@link Roles.EtcdPlanner}).
 */
public final class LostRoles {

    private LostRoles() {}

    /** A host with these roles alone. */
    public static BoundHost on(BoundHost host, List<Role> roles) {
        return new BoundHost(
                new HostSpec(host.name(), host.address(), roles, Map.of(), List.of()),
                host.observed());
    }

    /** Says whose Pods and data go, and who is needed for it and away. */
    public static void check(PlanContext context, PlanBuilder draft) {
        for (BoundHost lost : context.losing().values()) {
            var roles = lost.spec().roles().stream().map(Role::text).toList();
            if (!lost.here()) {
                draft.block(
                        Blocker.of(
                                        "the host is offline, so Davit cannot remove its role "
                                                + String.join(", ", roles),
                                        "bring the host back online, or restore the role in the"
                                            + " spec; if the host is permanently lost, remove the"
                                            + " host from the spec and force-remove it with"
                                            + " --unreachable "
                                                + lost.name())
                                .at(lost.name()));
            } else if (context.isNodeToGo(lost) && lost.hasK3s()) {
                String uid = context.node(lost.name()).map(NodeState::uid).orElse("");
                draft.remove(new Plan.Removal(lost.name(), lost.id(), roles, uid, false, true));
            }
        }
    }

    /** The id of the step after which nothing of a role is on a host that stays. */
    public static String leftStep(String host, Role role) {
        return host + "/" + role.text() + "/left";
    }

    /** Drafts that nothing of it is there any more; from then on the host may be anything else. */
    public static void note(PlanBuilder draft, BoundHost lost, Role role) {
        draft.add(
                Step.of(
                                leftStep(lost.name(), role),
                                new MarkLeft(lost.name(), lost.id(), role.text()),
                                new Reason(Why.LEFT_SPEC, ""),
                                Deadlines.CONTROLLER)
                        .about(lost.name(), role.text()));
    }
}
