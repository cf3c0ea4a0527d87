package io.davit.controller.server.api;

import io.davit.controller.cluster.accepted.AcceptedClusters;
import io.davit.controller.cluster.credentials.MaterialImport;
import io.davit.controller.cluster.snapshot.Snapshot;
import io.davit.controller.cluster.snapshot.SnapshotStore;
import io.davit.controller.security.access.Peer;
import io.davit.proto.operator.v1.ImportSnapshotRequest;
import io.davit.proto.operator.v1.ImportSnapshotResponse;
import io.davit.proto.operator.v1.LocalSnapshotsGrpc;
import io.grpc.stub.StreamObserver;
import java.util.function.Function;

/** What root on the controller's host alone may do with snapshots: what is in them passes here. */
public final class LocalSnapshotsService extends LocalSnapshotsGrpc.LocalSnapshotsImplBase {

    private final SnapshotStore store;
    private final MaterialImport material;
    private final AcceptedClusters clusters;
    private final Function<Snapshot, io.davit.proto.operator.v1.Snapshot> view;

    /**
     * @param view of a snapshot, for operators
     */
    public LocalSnapshotsService(
            SnapshotStore store,
            MaterialImport material,
            AcceptedClusters clusters,
            Function<Snapshot, io.davit.proto.operator.v1.Snapshot> view) {
        this.store = store;
        this.material = material;
        this.clusters = clusters;
        this.view = view;
    }

    @Override
    public StreamObserver<ImportSnapshotRequest> import_(
            StreamObserver<ImportSnapshotResponse> observer) {
        return new SnapshotUpload(store, material, Peer.current().actor(), this::answer, observer);
    }

    private ImportSnapshotResponse answer(Snapshot snapshot, boolean wasHeld) {
        return ImportSnapshotResponse.newBuilder()
                .setSnapshot(view.apply(snapshot))
                .setWasHeld(wasHeld)
                .setWithoutCluster(clusters.find(snapshot.cluster()).isEmpty())
                .build();
    }
}
