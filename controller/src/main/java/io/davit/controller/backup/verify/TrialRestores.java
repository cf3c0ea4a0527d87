package io.davit.controller.backup.verify;

import io.davit.common.AtomicFiles.Ownership;
import io.davit.controller.cluster.snapshot.Safekeeping;
import io.davit.controller.cluster.snapshot.Snapshot;
import io.davit.controller.cluster.snapshot.Snapshots;
import io.davit.controller.state.files.OpenFolder;
import io.davit.controller.state.files.OwnFolder;
import io.davit.controller.state.files.Room;
import io.davit.controller.state.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores the newest snapshot of each cluster as often as told, to know that it could be.
 *
 * <ol>
 *   <li>There is room for it twice and for etcd's log, and enough is left.
 *   <li>The snapshot is opened into a folder of the state, which is emptied afterwards, and before
 *       anything else after a crash.
 *   <li>etcd's own programs restore it and start on it, in the version that it was taken with.
 *   <li>It has the revision that was noted when it was taken, and keys; and what K3s' servers share
 *       opens with a token that this controller has.
 * </ol>
 */
public final class TrialRestores {

    private static final Logger LOG = LoggerFactory.getLogger(TrialRestores.class);

    private static final Duration BETWEEN_LOOKS = Duration.ofMinutes(1);

    /** At most, after one that came to nothing. */
    private static final Duration AGAIN = Duration.ofHours(6);

    private static final Duration LONGEST = Duration.ofHours(2);

    /** Two segments of etcd's log, and its programs. */
    private static final long BESIDE = 256L << 20;

    /** K3s keeps there what its servers share, by what opens it. */
    private static final String BOOTSTRAP = "/bootstrap";

    private final Supplier<List<String>> clusters;
    private final Snapshots snapshots;
    private final Safekeeping safekeeping;
    private final Function<String, Set<String>> bootstrapKeys;
    private final EtcdPrograms programs;
    private final Settings settings;
    private final Clock clock;

    /**
     * How and where.
     *
     * @param folder made here; nobody else uses it
     * @param room shared with all else that the controller writes
     */
    public record Settings(Path folder, Room room, Duration every) {}

    /**
     * @param clusters names of those that there are
     * @param bootstrapKeys of a cluster, that its tokens open, as they are called in etcd
     */
    public TrialRestores(
            Supplier<List<String>> clusters,
            Snapshots snapshots,
            Safekeeping safekeeping,
            Function<String, Set<String>> bootstrapKeys,
            EtcdPrograms programs,
            Settings settings,
            Clock clock) {
        this.clusters = clusters;
        this.snapshots = snapshots;
        this.safekeeping = safekeeping;
        this.bootstrapKeys = bootstrapKeys;
        this.programs = programs;
        this.settings = settings;
        this.clock = clock;
    }

    /** Deletes the files of a test restore that a crash interrupted. */
    public void deleteLeftovers() {
        try {
            empty();
        } catch (IOException e) {
            LOG.error("cannot empty {}: {}", settings.folder(), e.getMessage());
        }
    }

    /** Runs the test restores that are due, one at a time, and returns the next delay. */
    public Duration look() throws InterruptedException {
        for (String cluster : clusters.get()) {
            var newest = snapshots.of(cluster).stream().filter(snapshots::present).findFirst();
            if (newest.isPresent() && isDue(cluster)) {
                tryOut(newest.get());
            }
        }
        return BETWEEN_LOOKS;
    }

    private boolean isDue(String cluster) {
        Optional<Safekeeping.Tried> last = safekeeping.tried(cluster);
        if (last.isEmpty()) {
            return true;
        }
        Duration every = settings.every();
        Duration pause =
                last.get().problem().isEmpty() || every.compareTo(AGAIN) < 0 ? every : AGAIN;
        return !clock.instant().isBefore(last.get().at().plus(pause));
    }

    private void tryOut(Snapshot snapshot) throws InterruptedException {
        Instant began = clock.instant();
        String problem = "";
        try {
            RestoredEtcd.Content found = restore(snapshot);
            LOG.info(
                    "test restore of snapshot {} of cluster {} succeeded: revision {}, {} keys",
                    snapshot.name(),
                    snapshot.cluster(),
                    found.revision(),
                    found.keys());
        } catch (IOException | StoreException | UncheckedIOException e) {
            problem = String.valueOf(e.getMessage());
            LOG.error(
                    "test restore of snapshot {} of cluster {} failed: {}",
                    snapshot.name(),
                    snapshot.cluster(),
                    problem);
        }
        if (problem.isEmpty() || snapshots.find(snapshot.name()).isPresent()) {
            safekeeping.tried(snapshot, began, problem);
        }
    }

    private RestoredEtcd.Content restore(Snapshot snapshot)
            throws IOException, InterruptedException {
        Path archive = programs.archive(snapshot);
        Path folder = settings.folder();
        Optional<String> against = OwnFolder.make(folder);
        if (against.isPresent()) {
            throw new IOException(
                    "cannot use %s as a working directory: %s".formatted(folder, against.get()));
        }
        empty();
        Path inside = folder.resolve("etcd");
        Path file = inside.resolve(RestoredEtcd.SNAPSHOT);
        long size = 2 * snapshot.content().sizeBytes() + BESIDE;
        try {
            Files.createDirectory(inside);
            try (var _ = settings.room().promise(file, size, Room.RESERVE)) {
                prepare(snapshot, archive, inside);
                try (var etcd = RestoredEtcd.start(inside, folder, LONGEST)) {
                    var found = etcd.content(LONGEST);
                    judge(snapshot, found, etcd.keys(BOOTSTRAP));
                    return found;
                }
            }
        } finally {
            empty();
        }
    }

    private void prepare(Snapshot snapshot, Path archive, Path folder) throws IOException {
        EtcdPrograms.unpack(archive, folder);
        try (var content = snapshots.open(snapshot)) {
            Files.copy(content, folder.resolve(RestoredEtcd.SNAPSHOT));
        }
        if (Background.isRoot()) {
            try (var open = OpenFolder.at(folder)) {
                open.give(new Ownership(Background.NOBODY, Background.NOBODY));
            }
        }
    }

    private void judge(Snapshot snapshot, RestoredEtcd.Content found, Set<String> bootstrap)
            throws IOException {
        long noted = snapshot.content().revision();
        if (found.revision() < noted || found.keys() == 0) {
            throw new IOException(
                    "the restored data has revision %d and %d keys, but the snapshot was taken at revision %d"
                            .formatted(found.revision(), found.keys(), noted));
        }
        var opened = bootstrapKeys.apply(snapshot.cluster());
        if (!bootstrap.isEmpty() && bootstrap.stream().noneMatch(opened::contains)) {
            throw new IOException(
                    "none of the K3s server tokens that this controller stores decrypts the K3s"
                            + " bootstrap data in the snapshot");
        }
    }

    /** Removes all that is in the folder. */
    private void empty() throws IOException {
        if (!Files.exists(settings.folder())) {
            return;
        }
        try (Stream<Path> found = Files.walk(settings.folder())) {
            for (Path path : found.toList().reversed()) {
                if (!path.equals(settings.folder())) {
                    Files.deleteIfExists(path);
                }
            }
        }
    }
}
