package io.davit.controller.cluster.reconcile;

import io.davit.common.ProbeDetails.EtcdNumbers;
import io.davit.controller.cluster.change.ClusterLifecycle.Started;
import io.davit.controller.cluster.change.DefragmentEtcd;
import io.davit.controller.engine.observe.DatabaseReadings;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.model.observed.EtcdDatabases.Member;
import io.davit.controller.plan.role.etcd.Defragmentation;
import io.davit.controller.plan.step.EtcdState;
import io.davit.controller.plan.step.Intent;
import java.time.Duration;
import java.util.Comparator;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Defragments etcd members whose database is largely unused. Each operation covers one member, so
 * etcd's health and the maintenance window are checked again before the next member.
 */
public final class DefragReconciler implements ClusterReconciler {

    private static final Logger LOG = LoggerFactory.getLogger(DefragReconciler.class);

    private static final Duration INTERVAL = Duration.ofMinutes(10);

    /** Notices even a short window soon after it opens. This check asks no host. */
    private static final Duration WAITING = Duration.ofMinutes(1);

    /** The minimum time between two attempts on one member, whatever their result. */
    private static final Duration COOLDOWN = Duration.ofHours(6);

    // OpenShift's etcd operator uses the same two thresholds.
    private static final long MIN_SIZE_BYTES = 100L << 20;
    private static final double MIN_UNUSED_SHARE = 0.45;

    private final ReconcileContext context;

    public DefragReconciler(ReconcileContext context) {
        this.context = context;
    }

    @Override
    public Duration reconcile(AcceptedCluster cluster) throws InterruptedException {
        String name = cluster.record().cluster();
        if (!isAllowed(cluster) || context.isBusy(name)) {
            return WAITING;
        }
        var etcd = new DatabaseReadings(context.agents()).read(cluster.record().etcd().members());
        var fragmented = etcd.members().stream().filter(DefragReconciler::isFragmented).toList();
        if (fragmented.isEmpty()
                || !etcd.alarms().isEmpty()
                || !Defragmentation.againstStart(etcd).isEmpty()) {
            return INTERVAL;
        }
        var recent = recentlyDefragmented(name);
        var next =
                fragmented.stream()
                        .filter(it -> !recent.contains(it.host()))
                        .min(Comparator.comparing(Member::leads))
                        .map(Member::host);
        if (next.isPresent()) {
            var answer = context.run(DefragmentEtcd.automatic(name, next.get()));
            if (answer instanceof Started(var operation)) {
                LOG.info(
                        "operation {} is defragmenting etcd member {} of cluster {}",
                        operation,
                        next.get(),
                        name);
            } else {
                LOG.warn(
                        "cannot defragment etcd member {} of cluster {} now: {}",
                        next.get(),
                        name,
                        answer);
            }
        }
        return INTERVAL;
    }

    private boolean isAllowed(AcceptedCluster cluster) {
        var spec = cluster.spec().cluster();
        return spec.etcdAutoDefrag()
                && spec.upgrade().window().map(it -> it.isOpen(context.timer().now())).orElse(true)
                && !cluster.record().restoreIsUnderWay()
                && cluster.record().etcd() instanceof EtcdState.Bootstrapped etcd
                && etcd.change().isEmpty()
                && etcd.members().size() >= 3;
    }

    private static boolean isFragmented(Member member) {
        return member.storage().filter(it -> isFragmented(it.numbers())).isPresent();
    }

    private static boolean isFragmented(EtcdNumbers database) {
        long size = database.dbSizeBytes();
        return size >= MIN_SIZE_BYTES
                && size - database.dbSizeInUseBytes() >= size * MIN_UNUSED_SHARE;
    }

    /** Reads the stored operations, so the limit also applies after a controller restart. */
    private Set<String> recentlyDefragmented(String cluster) {
        var since = context.timer().now().minus(COOLDOWN);
        return context.operations().list(cluster, Integer.MAX_VALUE).stream()
                .filter(it -> it.startedAt().isAfter(since))
                .flatMap(it -> it.approval().as(Intent.DefragmentEtcd.class).stream())
                .flatMap(it -> it.defragmentations().keySet().stream())
                .collect(Collectors.toSet());
    }
}
