package io.davit.controller.plan;

import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.context.PlanInput;
import io.davit.controller.plan.context.Roles;
import io.davit.controller.plan.context.RunningVersions;
import io.davit.controller.plan.host.OlderAgents;
import io.davit.controller.plan.membership.Binder;
import io.davit.controller.plan.membership.TakeDown;
import io.davit.controller.plan.rotation.CertificateRenewal;
import io.davit.controller.plan.snapshot.SnapshotRestore;
import io.davit.controller.plan.snapshot.SnapshotStep;
import io.davit.controller.plan.step.Intent;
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
        var plan = new PlanBuilder();
        switch (input.approval().intent()) {
            case Intent.Apply _, Intent.Heal _ -> phases(input, plan).planCluster();
            case Intent.ChangeWorkers _ -> phases(input, plan).planWorkers();
            case Intent.RenewCertificates _ -> CertificateRenewal.plan(fullApply(input), plan);
            case Intent.Snapshot snapshot -> SnapshotStep.plan(input, snapshot, plan);
            case Intent.DefragmentEtcd wanted -> roles.etcd().defragment(input, wanted, plan);
            case Intent.Restore snapshot -> restore(input, snapshot, plan);
            case Intent.Reboot _ -> roles.reboots().plan(bind(input), plan);
            case Intent.Repair repair -> roles.repairs().plan(roles, bind(input), repair, plan);
            case Intent.TakeDown(var data) ->
                    TakeDown.plan(Binder.leaveAll(input, plan), data, plan);
            case Intent.UpgradeAgents _ ->
                    throw new IllegalArgumentException("an agent upgrade has no cluster to plan");
        }
        OlderAgents.check(input, plan);
        return plan.finish(input.spec().cluster().name(), input.spec().generation());
    }

    /** Returns the versions that the cluster's hosts run. */
    public RunningVersions running(PlanInput input) {
        return new RunningVersions(bind(input));
    }

    /** No host leaves the cluster until a restore has finished. */
    private ApplyPhases phases(PlanInput input, PlanBuilder plan) {
        boolean restoring = input.record().restoreIsUnderWay();
        return new ApplyPhases(roles, restoring ? SnapshotRestore.staying(input) : input, plan);
    }

    /** Returns a separate plan with everything that an apply would do. */
    private PlanBuilder fullApply(PlanInput input) {
        var plan = new PlanBuilder();
        new ApplyPhases(roles, input, plan).planCluster();
        return plan;
    }

    /** Stops the cluster and replaces etcd's data; an ordinary apply then starts it again. */
    private void restore(PlanInput input, Intent.Restore snapshot, PlanBuilder plan) {
        var cluster = bind(input);
        if (snapshot.isDone(input.record()) || !cluster.complete()) {
            new ApplyPhases(roles, SnapshotRestore.staying(input), plan).planCluster();
            return;
        }
        var members = roles.etcd().restored(cluster, snapshot);
        var restore = new SnapshotRestore(cluster, snapshot, members);
        restore.check(plan);
        var restart = fullApply(restore.outcome(input));
        plan.adopt(restart);
        if (plan.blockers().isEmpty()) {
            restore.plan(
                    restart.steps(),
                    plan,
                    () -> roles.etcd().makeData(cluster, members, snapshot, plan));
        }
    }

    /** Finds the machine for each host, and ignores the blockers for hosts that have none. */
    private static PlanContext bind(PlanInput input) {
        return Binder.bind(input, new PlanBuilder());
    }
}
