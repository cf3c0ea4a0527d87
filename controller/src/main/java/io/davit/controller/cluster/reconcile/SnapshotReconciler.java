package io.davit.controller.cluster.reconcile;

import io.davit.controller.cluster.change.ClusterLifecycle.AsksFirst;
import io.davit.controller.cluster.change.ClusterLifecycle.Invalid;
import io.davit.controller.cluster.change.ClusterLifecycle.NothingToDo;
import io.davit.controller.cluster.change.ClusterLifecycle.Refused;
import io.davit.controller.cluster.change.ClusterLifecycle.Started;
import io.davit.controller.cluster.change.TakeSnapshot;
import io.davit.controller.cluster.snapshot.Snapshots;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.plan.step.EtcdState;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes etcd snapshots at the interval in the spec. Each snapshot is an ordinary operation, so it
 * never overlaps another one. One snapshot makes up for all that were missed.
 */
public final class SnapshotReconciler implements ClusterReconciler {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotReconciler.class);
    private static final Duration INTERVAL = Duration.ofSeconds(30);
    private static final Duration AFTER_ATTEMPT = Duration.ofMinutes(10);

    private final ReconcileContext context;
    private final Snapshots snapshots;

    /** When the cluster was first seen waiting for the restore of an imported snapshot. */
    private @Nullable Instant emptySince;

    public SnapshotReconciler(ReconcileContext context, Snapshots snapshots) {
        this.context = context;
        this.snapshots = snapshots;
    }

    @Override
    public Duration reconcile(AcceptedCluster cluster) throws InterruptedException {
        String name = cluster.record().cluster();
        if (!isDue(cluster, name) || context.isBusy(name)) {
            return INTERVAL;
        }
        switch (context.run(new TakeSnapshot(name))) {
            case Started(var operation) ->
                    LOG.info("operation {} is taking a snapshot of cluster {}", operation, name);
            case Refused(var why) ->
                    LOG.warn("cannot take a snapshot of cluster {} now: {}", name, why);
            case Invalid _, NothingToDo _, AsksFirst _ ->
                    throw new IllegalStateException(
                            "internal error: unexpected result of a scheduled snapshot");
        }
        return AFTER_ATTEMPT;
    }

    private boolean isDue(AcceptedCluster cluster, String name) {
        var every = cluster.spec().cluster().snapshots().every();
        if (every.isEmpty() || !(cluster.record().etcd() instanceof EtcdState.Bootstrapped)) {
            return false;
        }
        Instant now = context.timer().now();
        var last = snapshots.last(name).map(Snapshots.Last::takenAt);
        if (last.isEmpty()
                && cluster.record().restored().times() == 0
                && !snapshots.of(name).isEmpty()) {
            // Wait one interval, or the newest snapshot would be that of an empty cluster.
            emptySince = Objects.requireNonNullElse(emptySince, now);
            last = Optional.of(emptySince);
        }
        return last.isEmpty() || !now.isBefore(last.get().plus(every.get()));
    }
}
