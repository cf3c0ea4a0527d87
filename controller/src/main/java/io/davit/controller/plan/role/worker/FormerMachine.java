package io.davit.controller.plan.role.worker;

import io.davit.controller.model.observed.RoleInventory.UnitState;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.context.StepIds;
import io.davit.controller.plan.step.Action;
import io.davit.controller.plan.step.AgentWork.RunAction;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.Milestone;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import io.davit.controller.plan.step.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Another machine had a worker's name when the snapshot was taken from which the cluster was
 * restored, or this one was a server then; or its files were removed and its node was not. K3s
 * keeps that password, and lets nobody else in under that name. A server forgets it before k3s
 * starts here. The node stays, and is this machine's from then on.
 */
final class FormerMachine {

    private FormerMachine() {}

    /** Drafts that, where it is owed; the ids to wait for. */
    static List<String> forget(PlanContext context, PlanBuilder draft, BoundHost host) {
        boolean owed =
                (context.hasNodeOfBefore(host) || isOfSnapshot(context, host))
                        && !draft.has(StepIds.deleteNode(host.name()));
        var server = context.here(Role.CONTROL_PLANE).stream().findFirst();
        if (!owed || server.isEmpty()) {
            return List.of();
        }
        var after = new ArrayList<>(draft.after(Milestone.ENDPOINT_ANSWERS));
        after.addAll(draft.after(Milestone.ENDPOINT_SETTLED));
        String id = host.name() + "/node/forget-password";
        draft.add(
                Step.of(
                                id,
                                new RunAction(
                                        Action.NODE_FORGET_PASSWORD,
                                        Map.of("name", host.name(), "uid", "")),
                                new Reason(Why.REPLACED, "node password"),
                                Deadlines.ACTION)
                        .on(host.name(), server.get().id(), Role.CONTROL_PLANE.text())
                        .after(after));
        return List.of(id);
    }

    private static boolean isOfSnapshot(PlanContext context, BoundHost host) {
        var record = context.record();
        var unit = host.inventory(WorkerRole.ROLE).unit(WorkerRole.UNIT);
        return record.restored().isNewTo(unit.map(UnitState::parameters).orElse(Map.of()))
                && (record.wasAnothers(Role.WORKER, host.name(), host.id())
                        || unit.filter(it ->
                                        record.isNewToData(Role.WORKER, host.name(), host.id(), it))
                                .isPresent());
    }
}
