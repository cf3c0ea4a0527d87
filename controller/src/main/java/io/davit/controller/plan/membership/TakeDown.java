package io.davit.controller.plan.membership;

import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.step.AgentWork.Disposal;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.ControllerWork.EndCluster;
import io.davit.controller.plan.step.ControllerWork.Parting;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import io.davit.controller.plan.step.Step;
import java.util.ArrayList;
import java.util.List;

/**
 * Plans the end of a whole cluster: workers, servers, load balancers, etcd; each kind after the one
 * before, without any drain. Then the bindings end, and last the cluster itself. A host that is
 * away is in the way, unless a person has given it up.
 */
public final class TakeDown {

    static final String END = "cluster/end";

    private TakeDown() {}

    public static void plan(PlanContext context, Disposal data, PlanBuilder draft) {
        for (BoundHost host : context.leaving().values()) {
            boolean givenUp = context.isForceRemoved(host);
            draft.remove(Removals.removal(host, "", givenUp));
            if (!host.here()) {
                away(host, givenUp, data, draft);
            }
        }
        if (data == Disposal.DESTROY) {
            draft.warn(
                    "the controller deletes the cluster's keys and its etcd snapshots; to keep a"
                            + " snapshot, save it first with davit etcd export");
        }
        var before = List.<String>of();
        for (Role role : List.of(Role.values()).reversed()) {
            var ids = new ArrayList<String>();
            for (BoundHost host : context.leaving(role)) {
                if (host.here() && host.inventory(role.text()).installed()) {
                    ids.add(Removals.removeRole(draft, host, role, context.approval(), before));
                }
            }
            before = ids.isEmpty() ? before : List.copyOf(ids);
        }
        var ends = new ArrayList<>(before);
        context.leaving()
                .values()
                .forEach(host -> ends.add(Removals.endBinding(draft, host, data, List.of())));
        draft.add(
                Step.of(
                                END,
                                new EndCluster(context.spec().name(), data),
                                new Reason(Why.LEFT_SPEC, "the whole cluster is removed"),
                                Deadlines.CONTROLLER)
                        .after(ends));
    }

    private static void away(BoundHost host, boolean givenUp, Disposal data, PlanBuilder draft) {
        draft.away(host.name());
        if (givenUp) {
            draft.warn(
                    "%s: the host is offline and is force-removed. Its services may still be running: make sure that the machine is powered off. The host is retired%s"
                            .formatted(
                                    host.name(),
                                    Removals.parting(host, data) == Parting.RETIRED_TO_WIPE
                                            ? Removals.afterwards(host.isEvicted())
                                            : ". Wipe the machine before you reuse it."));
        } else {
            draft.block(
                    Blocker.of(
                                    "the host is offline, so Davit cannot uninstall anything from"
                                            + " it",
                                    "bring the host back online; if it is permanently lost, force-remove it with --unreachable %s"
                                            .formatted(host.name()))
                            .at(host.name()));
        }
    }
}
