package io.davit.controller.cluster.change;

import io.davit.controller.cluster.accepted.Acceptance;
import io.davit.controller.cluster.snapshot.SnapshotSource;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.plan.step.Plan;

/** Takes an etcd snapshot, whose name is the operation's ID. */
public record TakeSnapshot(String cluster) implements Request {

    @Override
    public DesiredCluster read(RequestContext context) {
        return context.accepted(cluster);
    }

    @Override
    public Approval approval(RequestContext context, DesiredCluster desired)
            throws AnsweredException, InterruptedException {
        if (desired.record().restoreIsUnderWay()) {
            throw AnsweredException.refused(
                    Blocker.of(
                            "a restore is in progress, and it is not yet known which K3s"
                                    + " server token decrypts the restored data",
                            "finish the restore first with `davit apply`"));
        }
        String host = chooseHost(context, desired);
        return Approval.of(new Intent.Snapshot(context.ids().next(), host));
    }

    @Override
    public Acceptance.Answer accept(
            RequestContext context, DesiredCluster desired, Plan plan, OperationRecord operation) {
        return context.begin("davit.operator.v1.EtcdSnapshots/Take", operation);
    }

    @Override
    public boolean runsDuringPause() {
        return true;
    }

    /** Returns the etcd member that provides a snapshot, or refuses the request if none can. */
    static String chooseHost(RequestContext context, DesiredCluster desired)
            throws AnsweredException, InterruptedException {
        return switch (context.snapshots().choose(desired.accepted())) {
            case SnapshotSource.Chosen(var host, _) -> host;
            case SnapshotSource.Nobody(var why) ->
                    throw new AnsweredException(new ClusterLifecycle.Refused(why));
        };
    }
}
