package io.davit.controller.cluster.change;

import io.davit.common.ProbeDetails.EtcdStorage;
import io.davit.controller.cluster.accepted.Acceptance;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.plan.role.etcd.Defragmentation;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.EtcdState;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.plan.step.Plan;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Defragments etcd.
 *
 * @param onlyHost the member of an automatic defragmentation; empty for an operator's request
 */
public record DefragmentEtcd(
        String cluster, boolean allowDowntime, boolean keepHistory, Optional<String> onlyHost)
        implements Request {

    /** Returns an operator's request, which covers all members and clears the NOSPACE alarm. */
    public static DefragmentEtcd all(String cluster, boolean allowDowntime, boolean keepHistory) {
        return new DefragmentEtcd(cluster, allowDowntime, keepHistory, Optional.empty());
    }

    /** Returns the controller's own request, which leaves compaction to the API servers. */
    public static DefragmentEtcd automatic(String cluster, String host) {
        return new DefragmentEtcd(cluster, false, true, Optional.of(host));
    }

    @Override
    public DesiredCluster read(RequestContext context) {
        return context.accepted(cluster);
    }

    @Override
    public Approval approval(RequestContext context, DesiredCluster desired)
            throws AnsweredException, InterruptedException {
        if (!(desired.record().etcd() instanceof EtcdState.Bootstrapped)) {
            throw AnsweredException.refused(
                    Blocker.of(
                            "the cluster's etcd has not started yet",
                            "finish creating the cluster with `davit apply`"));
        }
        var etcd = context.planner().databases(desired.record());
        var blockers = Defragmentation.againstStart(etcd);
        if (!blockers.isEmpty()) {
            throw new AnsweredException(new ClusterLifecycle.Refused(blockers));
        }
        if (keepHistory && etcd.isFull()) {
            throw AnsweredException.refused(
                    Blocker.of(
                            "cannot keep the history: etcd has raised the NOSPACE alarm, and"
                                    + " Kubernetes cannot compact until the alarm is cleared",
                            "omit --keep-history"));
        }
        var counts = new TreeMap<String, Long>();
        etcd.members().stream()
                .filter(it -> onlyHost.map(it.host()::equals).orElse(true))
                .forEach(
                        it -> counts.put(it.host(), it.storage().orElseThrow().defragmentations()));
        long revision =
                keepHistory ? 0 : etcd.storages().mapToLong(EtcdStorage::revision).max().orElse(0);
        var intent = new Intent.DefragmentEtcd(revision, counts, onlyHost.isPresent());
        return new Approval(intent, allowDowntime, false, Set.of());
    }

    @Override
    public Acceptance.Answer accept(
            RequestContext context, DesiredCluster desired, Plan plan, OperationRecord operation) {
        return context.begin("davit.operator.v1.EtcdMaintenance/Defragment", operation);
    }

    @Override
    public boolean runsDuringPause() {
        return onlyHost.isEmpty();
    }
}
