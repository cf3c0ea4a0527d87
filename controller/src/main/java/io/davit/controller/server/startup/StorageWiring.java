package io.davit.controller.server.startup;

import io.davit.common.K3sKeys;
import io.davit.controller.cluster.accepted.AcceptedClusters;
import io.davit.controller.cluster.accepted.ClusterEnd;
import io.davit.controller.cluster.accepted.SnapshotOrigins;
import io.davit.controller.cluster.accepted.StoredOperations;
import io.davit.controller.cluster.accepted.StoredPoolMembers;
import io.davit.controller.cluster.credentials.ClusterMaterial;
import io.davit.controller.cluster.snapshot.SnapshotStore;
import io.davit.controller.cluster.snapshot.Snapshots;
import io.davit.controller.model.spec.SpecReader;
import io.davit.controller.state.store.Transaction;

/** Builds the stores for clusters, their credentials, operations and snapshots. */
record StorageWiring(
        K3sKeys k3sKeys,
        ClusterMaterial material,
        AcceptedClusters clusters,
        StoredPoolMembers members,
        StoredOperations operations,
        Snapshots snapshots,
        SnapshotStore snapshotStore) {

    static StorageWiring of(Foundation base) {
        var keys = K3sKeys.standard();
        var changes = base.changes();
        var records = base.records();
        var material =
                new ClusterMaterial(
                        changes,
                        records,
                        base.secrets(),
                        base::inventoryKey,
                        base.clock(),
                        base.random());
        var snapshots = new Snapshots(base.config().state(), changes, records, base.secrets());
        var clusters =
                new AcceptedClusters(
                        changes,
                        records,
                        new SpecReader(keys),
                        new SecretCleanup(material, snapshots));
        var operations = new StoredOperations(changes, base.store());
        var members = new StoredPoolMembers(changes, records);
        var origins = new SnapshotOrigins(clusters, material, base.agents(), operations);
        var store =
                new SnapshotStore(
                        snapshots,
                        origins,
                        base.config().etcdSnapshots(),
                        base.clock(),
                        base.random(),
                        base.room());
        return new StorageWiring(keys, material, clusters, members, operations, snapshots, store);
    }

    /** Archives or deletes a removed cluster's credentials, together with its snapshots. */
    private record SecretCleanup(ClusterMaterial material, Snapshots snapshots)
            implements ClusterEnd {

        @Override
        public void end(Transaction transaction, String cluster, String archived, boolean destroy) {
            material.end(transaction, cluster, archived, destroy);
            Snapshots.end(transaction, cluster, archived, destroy);
        }

        @Override
        public void ended() {
            snapshots.tidy(false);
        }
    }
}
