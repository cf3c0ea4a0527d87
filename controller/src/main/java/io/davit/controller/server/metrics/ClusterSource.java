package io.davit.controller.server.metrics;

import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.model.version.VersionConcern;
import io.davit.controller.plan.step.Drift;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The clusters and what is done to them. */
public interface ClusterSource {

    /** By name. */
    List<AcceptedCluster> all();

    /** The newest operation of a cluster, ended or not. */
    Optional<OperationRecord> newestOperation(String cluster);

    /** The newest snapshot that a cluster ever had. */
    default Optional<LastSnapshot> lastSnapshot(String cluster) {
        return Optional.empty();
    }

    /**
     * @param sizeBytes of the file that etcd made
     */
    record LastSnapshot(Instant at, long sizeBytes) {}

    /**
     * When the newest snapshot was taken that is in the second place.
     *
     * @return the epoch where none is; empty where there is no second place
     */
    default Optional<Instant> lastSnapshotCopy(String cluster) {
        return Optional.empty();
    }

    /**
     * When a snapshot of it was last restored for trial, and right.
     *
     * @return the epoch where each trial failed; empty where there was none
     */
    default Optional<Instant> lastSnapshotTrial(String cluster) {
        return Optional.empty();
    }

    /** What of a cluster is not as applied; empty while that cannot be told. */
    Optional<Drift> drift(String cluster);

    /** What speaks against the versions that a cluster runs. */
    default List<VersionConcern> versions(AcceptedCluster cluster) {
        return List.of();
    }
}
