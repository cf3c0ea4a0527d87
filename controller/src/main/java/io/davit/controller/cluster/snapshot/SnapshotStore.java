package io.davit.controller.cluster.snapshot;

import io.davit.common.Digests;
import io.davit.common.HostId;
import io.davit.common.Secret;
import io.davit.controller.engine.ports.BlobStore;
import io.davit.controller.fleet.session.BlobUploads;
import io.davit.controller.fleet.session.BlobUploads.BlobRefusedException;
import io.davit.controller.security.audit.Actor;
import io.davit.controller.state.files.Room;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes snapshots as they arrive.
 *
 * <ol>
 *   <li>There is room for the file, and enough is left.
 *   <li>It is sealed chunk by chunk, with a key of its own: nothing plain touches the disk.
 *   <li>It is held to the checksum that etcd itself puts behind it, whatever its host says of it.
 *   <li>It is read back and kept; the oldest of its cluster go beyond a fixed number.
 * </ol>
 */
public final class SnapshotStore implements BlobStore {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotStore.class);

    private static final int KEY_BYTES = 32;

    private final Snapshots snapshots;
    private final Origins origins;
    private final int most;
    private final Clock clock;
    private final SecureRandom random;
    private final Room room;

    /** What a cluster is now. */
    @FunctionalInterface
    public interface Origins {
        Snapshot.Origin of(String cluster, HostId host);

        /**
         * How many of its snapshots are kept.
         *
         * @param usually where nothing is said of this cluster
         */
        default int most(String cluster, int usually) {
            return usually;
        }

        /** A person asked for this one, and for nothing else. */
        default boolean isAskedFor(String name) {
            return false;
        }
    }

    /**
     * @param most snapshots of a cluster that are kept where its spec does not say
     * @param room shared with all else that the controller writes
     */
    public SnapshotStore(
            Snapshots snapshots,
            Origins origins,
            int most,
            Clock clock,
            SecureRandom random,
            Room room) {
        this.snapshots = snapshots;
        this.origins = origins;
        this.most = most;
        this.clock = clock;
        this.random = random;
        this.room = room;
    }

    @Override
    public boolean holds(String cluster, String name) {
        return snapshots.find(name).filter(it -> it.cluster().equals(cluster)).isPresent();
    }

    Optional<Snapshot> held(String name) {
        return snapshots.find(name).filter(snapshots::present);
    }

    /** Free bytes where snapshots lie, without those that uploads under way are to take. */
    public long freeBytes() throws IOException {
        return room.freeBytes(snapshots.prepared());
    }

    @Override
    public BlobUploads.Incoming open(String cluster, HostId from, BlobUploads.Head head)
            throws BlobRefusedException {
        if (holds(cluster, head.name())) {
            throw new BlobRefusedException(
                    BlobRefusedException.Cause.NOT_ASKED, "the snapshot has already been received");
        }
        try {
            return receiving(head.name(), head.sizeBytes(), () -> taken(cluster, from, head));
        } catch (Room.NoRoomException e) {
            throw new BlobRefusedException(
                    BlobRefusedException.Cause.NO_ROOM,
                    "the controller has %d MiB of free disk space, but needs %d MiB"
                            .formatted(e.freeBytes() >> 20, e.neededBytes() >> 20));
        } catch (IOException e) {
            LOG.error("cannot receive snapshot {}", head.name(), e);
            throw new BlobRefusedException(
                    BlobRefusedException.Cause.NO_ROOM,
                    "the controller cannot write the snapshot; see the controller's log");
        }
    }

    private Snapshot taken(String cluster, HostId from, BlobUploads.Head head) {
        var facts = head.facts();
        return new Snapshot(
                head.name(),
                cluster,
                clock.instant(),
                origins.of(cluster, from),
                new Snapshot.Content(
                        facts.memberId(),
                        facts.etcdVersion(),
                        facts.revision(),
                        facts.totalKeys(),
                        facts.hash(),
                        head.sizeBytes(),
                        head.sha256()),
                false);
    }

    /** Whether it is held with its file, which a state that came from a backup may lack. */
    public boolean isWhole(Snapshot snapshot) {
        return held(snapshot.name()).isPresent();
    }

    /**
     * Takes one back that was exported, in the place of one whose file is lost. Whoever brings it
     * holds it to its SHA-256.
     *
     * @throws IOException if there is no room, or it cannot be written
     */
    public BlobUploads.Incoming open(Snapshot imported) throws IOException {
        var lost = snapshots.find(imported.name());
        if (lost.isPresent()) {
            snapshots.remove(Actor.controller(), "etcd.snapshot-lost", lost.get());
        }
        return receiving(imported.name(), imported.content().sizeBytes(), () -> imported);
    }

    private Receiving receiving(String name, long sizeBytes, Supplier<Snapshot> whole)
            throws IOException {
        snapshots.prepared();
        Path part = snapshots.part(name);
        var promise = room.promise(part, sizeBytes, Room.RESERVE);
        try {
            Files.deleteIfExists(part);
            Secret key = Secret.random(random, KEY_BYTES);
            var writer = SealedFile.Writer.create(part, key, name);
            return new Receiving(whole, key, part, writer, promise);
        } catch (IOException | RuntimeException e) {
            promise.close();
            throw e;
        }
    }

    /** One that arrives. */
    private final class Receiving implements BlobUploads.Incoming {

        private final Supplier<Snapshot> whole;
        private final Secret key;
        private final Path part;
        private final SealedFile.Writer writer;
        private final EtcdChecksum checksum = new EtcdChecksum();
        private final Room.Promise promise;
        private boolean over;

        /**
         * @param whole what it is, asked when all of it is here
         */
        Receiving(
                Supplier<Snapshot> whole,
                Secret key,
                Path part,
                SealedFile.Writer writer,
                Room.Promise promise) {
            this.whole = whole;
            this.key = key;
            this.part = part;
            this.writer = writer;
            this.promise = promise;
        }

        @Override
        public void take(byte[] data) throws IOException {
            checksum.update(data);
            writer.write(data);
        }

        @Override
        public void finish() throws IOException, BlobRefusedException {
            if (!checksum.matches()) {
                throw new BlobRefusedException(
                        BlobRefusedException.Cause.WRONG,
                        "the snapshot does not end with a valid etcd checksum");
            }
            writer.finish();
            var snapshot = whole.get();
            try (var back =
                    SealedFile.open(Files.newInputStream(part), part, key, snapshot.name())) {
                back.transferTo(OutputStream.nullOutputStream());
            }
            snapshots.keep(snapshot, key);
            over = true;
            promise.close();
            snapshots.publish(snapshot.name());
            if (!snapshot.imported()) {
                retireOthers(snapshot);
            }
        }

        private void retireOthers(Snapshot newest) {
            String cluster = newest.cluster();
            try {
                snapshots.retire(
                        cluster, origins.most(cluster, most), newest.name(), origins::isAskedFor);
            } catch (IOException e) {
                // the new one is held; the old ones are tried again with the next
                LOG.error("cannot remove the oldest snapshots of cluster {}", cluster, e);
            }
        }

        @Override
        public void discard() {
            if (over) {
                return;
            }
            over = true;
            promise.close();
            try {
                writer.close();
                Files.deleteIfExists(part);
            } catch (IOException e) {
                LOG.error("cannot remove {}", part, e);
            }
        }
    }

    /**
     * A snapshot is a database, whose size is a multiple of 512, and its SHA-256 behind it (etcd
     * {@code api/v3rpc/maintenance.go}, and its check on restoring).
     */
    private static final class EtcdChecksum {

        private static final int BLOCK = 512;
        private static final int LENGTH = 32;

        private final MessageDigest digest = Digests.sha256();

        /** The last bytes, which may be the checksum. */
        private byte[] tail = new byte[0];

        private long size;

        void update(byte[] data) {
            byte[] all = Arrays.copyOf(tail, tail.length + data.length);
            System.arraycopy(data, 0, all, tail.length, data.length);
            int before = Math.max(0, all.length - LENGTH);
            digest.update(all, 0, before);
            tail = Arrays.copyOfRange(all, before, all.length);
            size += data.length;
        }

        boolean matches() {
            return size % BLOCK == LENGTH && MessageDigest.isEqual(digest.digest(), tail);
        }
    }
}
