package io.davit.controller.backup.archive;

import io.davit.common.Digests;
import io.davit.common.HostId;
import io.davit.common.Secret;
import io.davit.controller.TestClock;
import io.davit.controller.cluster.credentials.ClusterMaterial;
import io.davit.controller.cluster.snapshot.Safekeeping;
import io.davit.controller.cluster.snapshot.Snapshot;
import io.davit.controller.cluster.snapshot.SnapshotStore;
import io.davit.controller.cluster.snapshot.Snapshots;
import io.davit.controller.fleet.session.BlobUploads;
import io.davit.controller.security.audit.Changes;
import io.davit.controller.state.files.Room;
import io.davit.controller.state.store.InMemoryStore;
import io.davit.controller.state.store.Records;
import io.davit.controller.state.store.SealedSecrets;
import io.davit.controller.state.store.Sealer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;

/** A controller's state with clusters that have keys, and with their snapshots on a real disk. */
public final class HeldSnapshots {

    public static final Instant START = Instant.parse("2026-11-23T12:00:00Z");

    public final TestClock clock = new TestClock(START);
    private final SecureRandom random = new SecureRandom();
    private final InMemoryStore store = new InMemoryStore();
    public final Changes changes = new Changes(store, Secret.ofText("k"), clock);
    public final Records records = new Records(store);
    public final SealedSecrets secrets =
            new SealedSecrets(new Sealer("0a0a0a0a", Secret.random(random, 32), random));
    public final Safekeeping safekeeping = new Safekeeping(changes, records);
    public final Room room = new Room();
    public final Path state;
    public final Snapshots snapshots;
    public final SnapshotStore snapshotStore;

    public HeldSnapshots(Path state) {
        this.state = state;
        this.snapshots = new Snapshots(state, changes, records, secrets);
        this.snapshotStore =
                new SnapshotStore(
                        snapshots,
                        (_, host) ->
                                new Snapshot.Origin(
                                        "e1",
                                        host.value(),
                                        3,
                                        "v1.34.1+k3s1",
                                        "kind: Cluster\n",
                                        1,
                                        Map.of("worker/w1", host)),
                        100,
                        clock,
                        random,
                        room);
    }

    /** A cluster gets its keys. */
    public HeldSnapshots with(String cluster) {
        new ClusterMaterial(changes, records, secrets, _ -> Secret.ofText("k"), clock, random)
                .make(cluster);
        return this;
    }

    /** A database of this content with etcd's checksum behind it. */
    public static byte[] file(String content) {
        byte[] database =
                Arrays.copyOf(content.getBytes(java.nio.charset.StandardCharsets.UTF_8), 512);
        byte[] file = Arrays.copyOf(database, 544);
        System.arraycopy(Digests.sha256(database), 0, file, 512, 32);
        return file;
    }

    /** One arrives, and a minute passes. */
    public Snapshot take(String cluster, String name, byte[] file, long revision) throws Exception {
        var incoming =
                snapshotStore.open(
                        cluster,
                        new HostId("0".repeat(32)),
                        new BlobUploads.Head(
                                name,
                                "e1/etcd/snapshot",
                                1,
                                name,
                                file.length,
                                Digests.sha256Hex(file),
                                new BlobUploads.SnapshotFacts("1a", "3.5.16", revision, 3, 9)));
        incoming.take(file);
        incoming.finish();
        clock.advance(java.time.Duration.ofMinutes(1));
        return snapshots.find(name).orElseThrow();
    }

    public SnapshotExport export() {
        return new SnapshotExport(state, records, secrets, "0.1.0-test", clock, random);
    }
}
