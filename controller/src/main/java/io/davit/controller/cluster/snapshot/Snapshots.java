package io.davit.controller.cluster.snapshot;

import io.davit.common.AtomicFiles;
import io.davit.common.Secret;
import io.davit.controller.fleet.session.FetchableFile;
import io.davit.controller.model.version.EtcdVersion;
import io.davit.controller.model.version.K3sVersion;
import io.davit.controller.security.audit.Actor;
import io.davit.controller.security.audit.Change;
import io.davit.controller.security.audit.Changes;
import io.davit.controller.state.files.OpenFolder;
import io.davit.controller.state.store.Reads;
import io.davit.controller.state.store.SealedSecrets;
import io.davit.controller.state.store.StoreException;
import io.davit.controller.state.store.Table;
import io.davit.controller.state.store.Transaction;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The snapshots that are held: a row each in the state, its key sealed beside it, and a sealed file
 * outside.
 *
 * <ol>
 *   <li>A file is written as {@code NAME.part}, whole and synced before its row is committed, and
 *       renamed to {@code NAME.sealed} after. So a row means that the file is whole, under one of
 *       the two names.
 *   <li>A row is removed before its file. Its key goes with it: what then lies there opens for
 *       nobody.
 *   <li>{@link #tidy} ends what a crash left between these.
 * </ol>
 */
public final class Snapshots {

    private static final Logger LOG = LoggerFactory.getLogger(Snapshots.class);

    /** By cluster and name. */
    private static final Table<Snapshot> TABLE = new Table<>("etcd-snapshot", Snapshot.class);

    /** Of each cluster the newest there ever was, whether it is held still or not. */
    private static final Table<Last> LAST = new Table<>("etcd-snapshot-last", Last.class);

    private static final Duration HOPS_KEPT = Duration.ofDays(30);

    private static final String FOLDER = "snapshots";
    private static final String PART = ".part";
    private static final String WHOLE = ".sealed";

    private final Path state;
    private final Path directory;
    private final Changes changes;
    private final Reads reads;
    private final SealedSecrets secrets;

    /**
     * Those of one state.
     *
     * @param state the state's directory
     */
    public Snapshots(Path state, Changes changes, Reads reads, SealedSecrets secrets) {
        this.state = state;
        this.directory = directory(state);
        this.changes = changes;
        this.reads = reads;
        this.secrets = secrets;
    }

    /** The newest snapshot that a cluster ever had. */
    public record Last(String name, Instant takenAt, long sizeBytes) {}

    private static Path directory(Path state) {
        return state.resolve(FOLDER);
    }

    /** Where one lies, or will. */
    public Path file(String name) {
        return directory.resolve(name + WHOLE);
    }

    Path part(String name) {
        return directory.resolve(name + PART);
    }

    /** Where all of them lie; it is there afterwards, for this user alone. */
    Path prepared() throws IOException {
        if (!Files.exists(directory)) {
            Files.createDirectory(
                    directory, PosixFilePermissions.asFileAttribute(AtomicFiles.permissions(0700)));
        }
        return directory;
    }

    /** All of them, by cluster, the newest first. */
    public List<Snapshot> all() {
        return all(reads);
    }

    private static List<Snapshot> all(Reads reads) {
        return reads.all(TABLE).stream()
                .map(Reads.Row::value)
                .sorted(
                        Comparator.comparing(Snapshot::cluster)
                                .thenComparing(Snapshot::name, Comparator.reverseOrder()))
                .toList();
    }

    /** Those of a cluster, the newest first. */
    public List<Snapshot> of(String cluster) {
        return all().stream().filter(snapshot -> snapshot.cluster().equals(cluster)).toList();
    }

    public Optional<Snapshot> find(String name) {
        return find(reads, name);
    }

    /** The same in a state that is not this controller's own, such as a copy. */
    public static Optional<Snapshot> find(Reads reads, String name) {
        return all(reads).stream().filter(snapshot -> snapshot.name().equals(name)).findFirst();
    }

    /** How many a state has rows of. */
    public static int count(Reads reads) {
        return all(reads).size();
    }

    /** Whether a cluster has any; one that has ended meanwhile has none. */
    static boolean hasAny(Reads reads, String cluster) {
        return reads.newestBelow(TABLE, cluster).isPresent();
    }

    /** The newest that a cluster ever had. */
    public Optional<Last> last(String cluster) {
        return reads.find(LAST, cluster);
    }

    /** Whether there is a file of it: a state that came from a backup may have lost it. */
    public boolean present(Snapshot snapshot) {
        return Files.exists(file(snapshot.name()));
    }

    /**
     * What is in one, as etcd wrote it. The stream throws where the file was changed or cut. root
     * opens it too, in folders that are not root's: no link is followed.
     *
     * @param state directory of the state that the file belongs to
     * @param reads of that state, or of a copy of it
     */
    public static InputStream open(
            Path state, Reads reads, SealedSecrets secrets, Snapshot snapshot) throws IOException {
        Path file = directory(state).resolve(snapshot.name() + WHOLE);
        Secret key = secrets.require(reads, secretName(snapshot.cluster(), snapshot.name()));
        return SealedFile.open(sealed(state, file), file, key, snapshot.name());
    }

    /** The same of this state. */
    public InputStream open(Snapshot snapshot) throws IOException {
        return open(state, reads, secrets, snapshot);
    }

    /** The snapshot whose content has this digest, for members of its own cluster to fetch. */
    public Optional<FetchableFile> fetchable(String sha256) {
        return all().stream()
                .filter(snapshot -> snapshot.content().sha256().equals(sha256) && present(snapshot))
                .findFirst()
                .map(Opened::new);
    }

    /** Its content; to go on in the middle, what stands before is opened as well. */
    private final class Opened implements FetchableFile {

        private final Snapshot snapshot;

        Opened(Snapshot snapshot) {
            this.snapshot = snapshot;
        }

        @Override
        public long sizeBytes() {
            return snapshot.content().sizeBytes();
        }

        @Override
        public InputStream from(long offset) throws IOException {
            InputStream in = Snapshots.this.open(snapshot);
            try {
                in.skipNBytes(offset);
                return in;
            } catch (IOException e) {
                in.close();
                throw e;
            }
        }
    }

    private static InputStream sealed(Path state, Path file) throws IOException {
        try (var whole = OpenFolder.at(state);
                var folder = whole.inside(FOLDER)) {
            return folder.open(String.valueOf(file.getFileName()));
        } catch (NoSuchFileException e) {
            throw new IOException("cannot open snapshot: " + file + " does not exist", e);
        }
    }

    /** Ends with the cluster's other secrets, and is renamed with them. */
    private static String secretName(String cluster, String name) {
        return "cluster/" + cluster + "/snapshot/" + name;
    }

    /**
     * All of it lies in its part file, sealed with this key: from now on it is held. To be
     * published next.
     */
    void keep(Snapshot snapshot, Secret key) {
        changes.make(
                new Change(
                        Actor.controller(),
                        "etcd.snapshot",
                        "cluster/" + snapshot.cluster(),
                        snapshot.name() + " " + snapshot.content().sha256()),
                transaction -> {
                    transaction.add(TABLE, id(snapshot), snapshot);
                    if (!snapshot.imported()) {
                        transaction.put(
                                LAST,
                                snapshot.cluster(),
                                new Last(
                                        snapshot.name(),
                                        snapshot.takenAt(),
                                        snapshot.content().sizeBytes()));
                    }
                    secrets.add(transaction, secretName(snapshot.cluster(), snapshot.name()), key);
                    return snapshot;
                });
    }

    void publish(String name) throws IOException {
        Files.move(part(name), file(name), StandardCopyOption.ATOMIC_MOVE);
        AtomicFiles.syncDirectory(directory);
    }

    private static String id(Snapshot snapshot) {
        return snapshot.cluster() + "/" + snapshot.name();
    }

    /**
     * Removes the oldest of a cluster until it has no more than so many, and beside these the
     * newest of another version of k3s, and of etcd: the way back from an upgrade; for a month also
     * the newest of each other pair of versions, since one upgrade may go through several. Those
     * that people asked for and those that were taken by themselves are counted apart: somebody had
     * a reason, which the clock does not know. What was imported is not counted, and stays.
     *
     * @param kept just now, and stays whatever the clock says
     * @param askedFor tells by its name whether a person did
     */
    void retire(String cluster, int most, String kept, Predicate<String> askedFor)
            throws IOException {
        boolean asked = askedFor.test(kept);
        var all =
                of(cluster).stream()
                        .filter(snapshot -> !snapshot.imported())
                        .filter(snapshot -> askedFor.test(snapshot.name()) == asked)
                        .toList();
        var others = all.stream().filter(snapshot -> !snapshot.name().equals(kept)).toList();
        var now = find(kept).orElseThrow();
        var waysBack =
                Stream.<Function<Snapshot, String>>of(
                                it -> it.origin().k3sVersion(), it -> it.content().etcdVersion())
                        .flatMap(version ->
                                others.stream()
                                        .filter(it -> !version.apply(it).equals(version.apply(now)))
                                        .limit(1))
                        .toList();
        var seen = new HashSet<>(List.of(versions(now)));
        var hops =
                others.stream()
                        .filter(it ->
                                seen.add(versions(it))
                                        && it.takenAt().plus(HOPS_KEPT).isAfter(now.takenAt()))
                        .toList();
        for (Snapshot old : others.stream().skip(Math.max(0, most - 1)).toList()) {
            if (waysBack.contains(old) || hops.contains(old)) {
                continue;
            }
            LOG.info(
                    "deleting snapshot {} of cluster {} to keep only the newest snapshots",
                    old.name(),
                    cluster);
            remove(Actor.controller(), "etcd.snapshot-retired", old);
        }
    }

    private static String versions(Snapshot snapshot) {
        return snapshot.origin().k3sVersion() + " " + snapshot.content().etcdVersion();
    }

    /**
     * Name of a cluster's newest one, with its file, from before a version of k3s, and of that of
     * etcd which is replaced: that may be the newer one. An empty version does not count.
     */
    public Optional<String> before(
            String cluster, Optional<K3sVersion> k3s, Optional<EtcdVersion> etcd) {
        return of(cluster).stream()
                .filter(it -> isOlder(K3sVersion.parse(it.origin().k3sVersion()), k3s))
                .filter(it ->
                        etcd.isEmpty()
                                || EtcdVersion.parse(it.content().etcdVersion()).equals(etcd))
                .filter(this::present)
                .map(Snapshot::name)
                .findFirst();
    }

    private static boolean isOlder(Optional<K3sVersion> its, Optional<K3sVersion> than) {
        return than.isEmpty() || its.filter(it -> it.compareTo(than.get()) < 0).isPresent();
    }

    /** Removes one for good. */
    public void remove(Actor actor, String method, Snapshot snapshot) throws IOException {
        changes.make(
                new Change(actor, method, "cluster/" + snapshot.cluster(), snapshot.name()),
                transaction -> {
                    transaction.remove(TABLE, id(snapshot));
                    secrets.remove(transaction, secretName(snapshot.cluster(), snapshot.name()));
                    return snapshot;
                });
        Files.deleteIfExists(file(snapshot.name()));
    }

    /**
     * A cluster ends: its snapshots go with its secrets, or go by the name that those go by. To be
     * called after the secrets' own end.
     */
    public static void end(
            Transaction transaction, String cluster, String archived, boolean destroy) {
        transaction.remove(LAST, cluster);
        Safekeeping.end(transaction, cluster);
        for (var row : transaction.below(TABLE, cluster)) {
            Snapshot old = row.value();
            transaction.remove(TABLE, row.id());
            if (!destroy) {
                var kept = old.of(archived);
                transaction.put(TABLE, id(kept), kept);
            }
        }
    }

    /**
     * Removes files that no row belongs to, and gives one its name whose row was the last that was
     * written.
     *
     * @param starting nothing is on its way: a file that is not whole is a crash's
     */
    public void tidy(boolean starting) {
        if (!Files.exists(directory)) {
            return;
        }
        try (Stream<Path> found = Files.list(directory)) {
            for (Path file : found.toList()) {
                tidy(file, starting);
            }
        } catch (IOException | StoreException e) {
            LOG.error("cannot clean up {}: {}", directory, e.getMessage());
        }
    }

    private void tidy(Path file, boolean starting) throws IOException {
        String name = String.valueOf(file.getFileName());
        boolean part = name.endsWith(PART);
        if (part && !starting || !part && !name.endsWith(WHOLE)) {
            return;
        }
        String snapshot = name.substring(0, name.lastIndexOf('.'));
        if (find(snapshot).isEmpty()) {
            LOG.info("removed {}: it does not belong to a stored snapshot", file);
            Files.deleteIfExists(file);
        } else if (part) {
            publish(snapshot);
        }
    }
}
