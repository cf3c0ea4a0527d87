package io.davit.controller.plan;

import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanInput;
import io.davit.controller.plan.context.Roles;
import io.davit.controller.plan.context.RunningVersions;
import io.davit.controller.plan.host.OlderAgents;
import io.davit.controller.plan.membership.Binder;
import io.davit.controller.plan.membership.TakeDown;
import io.davit.controller.plan.rotation.CertificateRenewal;
import io.davit.controller.plan.snapshot.SnapshotRestore;
import io.davit.controller.plan.snapshot.SnapshotStep;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Plan;

/**
 * Computes the steps that lead from the observed cluster to the desired one. {@link ApplyPhases}
 * lists the phases of an apply.
 *
 * <p>Guarantees:
 *
 * <ul>
 *   <li>The same input gives the same plan.
 *   <li>A step exists only if a host differs from the spec, so the plan after a successful run is
 *       empty.
 *   <li>Every step comes after the steps that it depends on.
 *   <li>A destructive step names a known ID.
 * </ul>
 */
public final class Planner {

    private final Roles roles;

    public Planner(Roles roles) {
        this.roles = roles;
    }

    public Plan plan(PlanInput input) {
        var draft = new PlanBuilder();
        var approval = input.approval();
        if (approval.snapshot().isPresent()) {
            SnapshotStep.plan(input, approval.snapshot().get(), draft);
        } else if (approval.certificatesOnly()) {
            var whole = new PlanBuilder();
            apply(input, whole);
            CertificateRenewal.plan(whole, draft);
        } else if (approval.takeDown().isPresent()) {
            TakeDown.plan(Binder.leaveAll(input, draft), approval.takeDown().get(), draft);
        } else if (approval.reboot().isPresent()) {
            roles.reboots().plan(Binder.bind(input, new PlanBuilder()), draft);
        } else if (approval.restore().isPresent()) {
            restore(input, approval.restore().get(), draft);
        } else {
            apply(
                    input.record().restoreIsUnderWay() ? SnapshotRestore.staying(input) : input,
                    draft);
        }
        OlderAgents.check(input, draft);
        return draft.finish(input.spec().cluster().name(), input.spec().generation());
    }

    /** Returns the versions that the cluster's hosts run. */
    public RunningVersions running(PlanInput input) {
        return new RunningVersions(Binder.bind(input, new PlanBuilder()));
    }

    private void restore(PlanInput input, Approval.Restore snapshot, PlanBuilder draft) {
        var bound = Binder.bind(input, new PlanBuilder());
        if (snapshot.isDone(input.record()) || !bound.complete()) {
            apply(SnapshotRestore.staying(input), draft);
            return;
        }
        var next = roles.etcd().restored(bound, snapshot);
        var restore = new SnapshotRestore(bound, snapshot, next);
        restore.check(draft);
        var then = new PlanBuilder();
        apply(restore.outcome(input), then);
        draft.adopt(then);
        if (draft.blockers().isEmpty()) {
            restore.plan(
                    then.steps(), draft, () -> roles.etcd().makeData(bound, next, snapshot, draft));
        }
    }

    private void apply(PlanInput input, PlanBuilder draft) {
        var phases = new ApplyPhases(roles, input, draft);
        if (input.approval().onlyHosts().isEmpty()) {
            phases.planCluster();
        } else {
            phases.planWorkers();
        }
    }
}
