package io.davit.agent.step.etcd;

import io.davit.agent.health.SnapshotRestore;
import io.davit.agent.profile.Blob;
import io.davit.agent.step.context.BlobDirectory;
import io.davit.agent.step.context.StepContext;
import io.davit.agent.step.context.StepEnded;
import io.davit.agent.step.download.ArtifactFetch;
import io.davit.agent.system.HostFiles;
import io.davit.common.AtomicFiles;
import io.davit.proto.agent.v1.EnsureBlob;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Makes a member's data directory of a snapshot that the controller holds. The member that runs
 * here goes on meanwhile.
 *
 * <ol>
 *   <li>Of the data directories that are there, only those stay that the member has now, and that
 *       it is to have if nothing comes of this: a disk holds one old copy at most.
 *   <li>There is room for the file, for what is made of it, and enough is left.
 *   <li>The file is fetched into the agent's own place for others' secrets, and held to its digest.
 *   <li>etcd's program makes the directory under another name. Its files are etcd's, and on the
 *       disk, when it gets its own: what has a member's name is whole.
 *   <li>The file is removed, however this ended.
 * </ol>
 */
public final class SnapshotData {

    /** While it is made; it begins with no incarnation. */
    private static final String UNFINISHED = ".restoring";

    private final Blob.EtcdSnapshot blob;
    private final EnsureBlob wanted;
    private final StepContext work;
    private final HostFiles files;

    public SnapshotData(Blob.EtcdSnapshot blob, EnsureBlob wanted, StepContext work) {
        this.blob = blob;
        this.wanted = wanted;
        this.work = work;
        this.files = work.system().files();
    }

    /** Where it will be. */
    public static String directory(Blob.EtcdSnapshot blob, EnsureBlob wanted) {
        return blob.directory() + "/" + argument(wanted, "data-dir");
    }

    private static String argument(EnsureBlob wanted, String name) {
        return wanted.getParametersOrDefault(name, "");
    }

    /** What was done, for people. */
    public String make() throws StepEnded, IOException, InterruptedException {
        removeOthers();
        var place = BlobDirectory.of(work.stateDirectory());
        place.prepare();
        try {
            needRoom(place);
            Path file = place.path().resolve(wanted.getName());
            ArtifactFetch.into(
                    file,
                    "snapshot " + wanted.getName(),
                    wanted.getSha256(),
                    wanted.getSizeBytes(),
                    work);
            restore(file);
        } finally {
            place.clear();
        }
        return "created %s from snapshot %s".formatted(directory(blob, wanted), wanted.getName());
    }

    private void removeOthers() throws IOException, StepEnded, InterruptedException {
        var unit = Optional.ofNullable(work.ledger().units().get("etcd"));
        var staying =
                List.of(
                        argument(wanted, "former"),
                        argument(wanted, "data-dir"),
                        unit.map(it -> it.parameters().getOrDefault("data-dir", "")).orElse(""));
        var grammar = Optional.ofNullable(blob.arguments().get("data-dir")).orElseThrow();
        for (String name : files.list(blob.directory())) {
            boolean old = grammar.matcher(name).matches() && !staying.contains(name);
            if (old || name.equals(UNFINISHED)) {
                work.progress("removing %s/%s".formatted(blob.directory(), name));
                remove(files.resolve(blob.directory()).resolve(name));
            }
        }
    }

    /** No link is followed. */
    private static void remove(Path directory) throws IOException {
        for (Path path : all(directory).reversed()) {
            Files.delete(path);
        }
    }

    /** Those above before those below. */
    private static List<Path> all(Path directory) throws IOException {
        try (Stream<Path> found = Files.walk(directory)) {
            return new ArrayList<>(found.toList());
        }
    }

    private void needRoom(BlobDirectory place) throws StepEnded, IOException {
        long size = wanted.getSizeBytes();
        needRoom(place.path().toString(), place.freeBytes(), size);
        // beside the database one segment of the log, 64 MB
        needRoom(blob.directory(), files.freeBytes(blob.directory()), 2 * size);
    }

    private void needRoom(String where, long free, long size) throws StepEnded {
        long needed = size + SnapshotSaving.RESERVE;
        if (free < needed) {
            throw StepEnded.blocked(
                    "cannot restore snapshot %s: %d MiB are free in %s, but %d MiB are needed"
                            .formatted(wanted.getName(), free >> 20, where, needed >> 20),
                    "free up space there");
        }
    }

    private void restore(Path snapshot) throws StepEnded, IOException, InterruptedException {
        work.progress("restoring the snapshot into a new data directory");
        String unfinished = blob.directory() + "/" + UNFINISHED;
        Path directory = files.resolve(unfinished);
        var member =
                new SnapshotRestore.Member(
                        argument(wanted, "name"),
                        argument(wanted, "members"),
                        argument(wanted, "token"),
                        Long.parseLong(argument(wanted, "revisions")));
        try {
            new SnapshotRestore(files, work.system().processes())
                    .run(snapshot, directory, member, work.left());
        } catch (IOException e) {
            throw StepEnded.failed(
                    "cannot restore snapshot %s: %s".formatted(wanted.getName(), e.getMessage()));
        }
        for (Path path : all(directory).reversed()) {
            give(path);
        }
        files.rename(unfinished, directory(blob, wanted));
    }

    private void give(Path path) throws IOException {
        String user = blob.user().name();
        files.own(path, user, user);
        boolean directory = Files.isDirectory(path);
        Files.setPosixFilePermissions(path, AtomicFiles.permissions(directory ? 0700 : 0600));
        if (directory) {
            AtomicFiles.syncDirectory(path);
        } else {
            try (var channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
                channel.force(true);
            }
        }
    }

    /** Whether each argument is there and as the profile wants it; else what is wrong. */
    public static Optional<String> problem(Blob blob, Map<String, String> given) {
        if (!blob.arguments().keySet().equals(given.keySet())) {
            return Optional.of("expected the parameters %s".formatted(blob.arguments().keySet()));
        }
        return given.entrySet().stream()
                .filter(it ->
                        !Optional.ofNullable(blob.arguments().get(it.getKey()))
                                .orElseThrow()
                                .matcher(it.getValue())
                                .matches())
                .map(it ->
                        "the parameter %s has a value that the agent does not allow"
                                .formatted(it.getKey()))
                .findFirst();
    }
}
