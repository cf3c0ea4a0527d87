package io.davit.controller.server.startup;

import io.davit.controller.artifact.releases.VersionConcerns;
import io.davit.controller.cluster.reconcile.DriftWatch;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.model.version.VersionConcern;
import io.davit.controller.plan.step.Drift;
import io.davit.controller.server.metrics.ClusterSource;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Provides the cluster data for the metrics pages. */
record MonitoredClusters(
        StorageWiring stored, DriftWatch drifts, VersionConcerns concerns, SnapshotUpkeep upkeep)
        implements ClusterSource {

    @Override
    public List<VersionConcern> versions(AcceptedCluster cluster) {
        var spec = cluster.spec().cluster();
        return concerns.of(spec.k3sVersion(), spec.workerVersion(), spec.etcdVersion());
    }

    @Override
    public Optional<LastSnapshot> lastSnapshot(String cluster) {
        return stored.snapshots()
                .last(cluster)
                .map(last -> new LastSnapshot(last.takenAt(), last.sizeBytes()));
    }

    @Override
    public Optional<Instant> lastSnapshotCopy(String cluster) {
        return upkeep.lastCopy(cluster);
    }

    @Override
    public Optional<Instant> lastSnapshotTrial(String cluster) {
        return upkeep.lastTrial(cluster).map(trial -> trial.lastSuccess().orElse(Instant.EPOCH));
    }

    @Override
    public List<AcceptedCluster> all() {
        return stored.clusters().all();
    }

    @Override
    public Optional<OperationRecord> newestOperation(String cluster) {
        return stored.operations().newest(cluster);
    }

    @Override
    public Optional<Drift> drift(String cluster) {
        return drifts.of(cluster);
    }
}
