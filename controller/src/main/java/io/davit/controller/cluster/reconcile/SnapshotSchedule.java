package io.davit.controller.cluster.reconcile;

import io.davit.controller.cluster.accepted.AcceptedClusters;
import io.davit.controller.cluster.change.ClusterLifecycle;
import io.davit.controller.cluster.change.TakeSnapshot;
import io.davit.controller.cluster.snapshot.Snapshots;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.plan.step.EtcdState;
import io.davit.controller.security.audit.Actor;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes snapshots of clusters' etcd as often as their specs say. Each is an operation of its
 * cluster like any other, so that none is taken beside another one; what was missed meanwhile, or
 * while the controller was off, is made up for by one.
 */
public final class SnapshotSchedule implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotSchedule.class);

    private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(30);

    /** After one that came to nothing. */
    private static final Duration AGAIN = Duration.ofMinutes(10);

    private final ClusterLifecycle lifecycle;
    private final AcceptedClusters clusters;
    private final Snapshots snapshots;
    private final Clock clock;
    private final PeriodicTask task;

    /** When one was asked for; only the task's thread uses it. */
    private final Map<String, Instant> tried = new HashMap<>();

    /** Since when a cluster that was made for an imported snapshot is seen without its data. */
    private final Map<String, Instant> empty = new HashMap<>();

    public SnapshotSchedule(
            ClusterLifecycle lifecycle,
            AcceptedClusters clusters,
            Snapshots snapshots,
            Clock clock) {
        this.lifecycle = lifecycle;
        this.clusters = clusters;
        this.snapshots = snapshots;
        this.clock = clock;
        this.task =
                PeriodicTask.every(BETWEEN_LOOKS, "snapshot-schedule", this::look, BETWEEN_LOOKS);
    }

    /** Begins to look. */
    public void start() {
        task.start();
    }

    /** Looks at each cluster once. */
    void look() throws InterruptedException {
        for (AcceptedCluster cluster : clusters.all()) {
            String name = cluster.spec().cluster().name();
            if (isDue(cluster, name) && clusters.running(name).isEmpty()) {
                tried.put(name, clock.instant());
                try {
                    take(name);
                } catch (RuntimeException e) {
                    LOG.error("cannot take a snapshot of cluster {}", name, e);
                }
            }
        }
    }

    private boolean isDue(AcceptedCluster cluster, String name) {
        var every = cluster.spec().cluster().snapshots().every();
        if (every.isEmpty() || !(cluster.record().etcd() instanceof EtcdState.Bootstrapped)) {
            return false;
        }
        Instant now = clock.instant();
        Instant last = snapshots.last(name).map(Snapshots.Last::takenAt).orElse(Instant.MIN);
        if (last.equals(Instant.MIN)
                && cluster.record().restored().times() == 0
                && !snapshots.of(name).isEmpty()) {
            last = empty.computeIfAbsent(name, _ -> now); // else its newest would have nothing
        }
        Instant before = tried.getOrDefault(name, Instant.MIN);
        return isOver(last, every.get(), now) && isOver(before, AGAIN, now);
    }

    private static boolean isOver(Instant since, Duration time, Instant now) {
        return since.equals(Instant.MIN) || !now.isBefore(since.plus(time));
    }

    private void take(String cluster) throws InterruptedException {
        switch (lifecycle.run(Actor.controller(), new TakeSnapshot(cluster))) {
            case ClusterLifecycle.Started(var operation) ->
                    LOG.info("operation {} is taking a snapshot of cluster {}", operation, cluster);
            case ClusterLifecycle.Refused(var why) ->
                    LOG.warn("cannot take a snapshot of cluster {} now: {}", cluster, why);
            case ClusterLifecycle.Invalid _,
                    ClusterLifecycle.NothingToDo _,
                    ClusterLifecycle.AsksFirst _ ->
                    throw new IllegalStateException(
                            "internal error: unexpected result of a scheduled snapshot");
        }
    }

    @Override
    public void close() {
        task.close();
    }
}
