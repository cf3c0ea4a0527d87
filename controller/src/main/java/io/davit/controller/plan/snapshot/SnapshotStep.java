package io.davit.controller.plan.snapshot;

import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanInput;
import io.davit.controller.plan.step.AgentWork.StoreBlob;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import io.davit.controller.plan.step.Step;

/**
 * Plans a snapshot of etcd: one step on the host that was chosen when it was asked for. Whatever
 * else the spec wants is another plan's. A snapshot that is held already is not planned again; its
 * plan is never asked for.
 */
public final class SnapshotStep {

    /** Name in the agents' profile of role etcd. */
    public static final String BLOB = "snapshot";

    private SnapshotStep() {}

    public static void plan(PlanInput input, Intent.Snapshot wanted, PlanBuilder draft) {
        String name = wanted.host();
        var host = input.bindings().host(name).flatMap(input.observed()::host);
        if (host.isEmpty()) {
            draft.block(
                    Blocker.of("the host is no longer part of this cluster", "take a new snapshot")
                            .at(name, Role.ETCD.text()));
        } else if (!host.get().connected() || host.get().observation().isEmpty()) {
            draft.away(name);
            draft.block(
                    Blocker.of(
                                    "the host is offline",
                                    "take a new snapshot; Davit will use an etcd member that is"
                                            + " online")
                            .at(name, Role.ETCD.text()));
        } else {
            draft.add(
                    Step.of(
                                    name + "/etcd/" + BLOB,
                                    new StoreBlob(BLOB, wanted.name()),
                                    new Reason(Why.ASKED, ""),
                                    Deadlines.SNAPSHOT)
                            .on(name, host.get().hostId(), Role.ETCD.text()));
        }
    }
}
