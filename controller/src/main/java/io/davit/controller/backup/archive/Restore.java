package io.davit.controller.backup.archive;

import io.davit.common.AtomicFiles;
import io.davit.common.AtomicFiles.Ownership;
import io.davit.common.Digests;
import io.davit.common.Names;
import io.davit.common.Secret;
import io.davit.common.SizeLimit;
import io.davit.controller.cluster.accepted.StoredOperations;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.fleet.session.StoredEpoch;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.security.audit.Actor;
import io.davit.controller.security.audit.Change;
import io.davit.controller.security.audit.Changes;
import io.davit.controller.state.files.Room;
import io.davit.controller.state.files.ScratchFolder;
import io.davit.controller.state.store.Json;
import io.davit.controller.state.store.KeyFile;
import io.davit.controller.state.store.Records;
import io.davit.controller.state.store.SealedSecrets;
import io.davit.controller.state.store.Sealer;
import io.davit.controller.state.store.SqliteStore;
import io.davit.controller.state.store.StateFolder;
import io.davit.controller.state.store.StoreException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.DigestInputStream;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Makes a controller from a backup, on a host that has none.
 *
 * <ol>
 *   <li>The whole file is decrypted and compared with its manifest; nothing is written before that.
 *   <li>None of its files may be there, and the user that the state is for must be.
 *   <li>The state is unpacked in a folder of root's, marked as restored, and operations that ran
 *       are set to NEEDS_ATTENTION, so that nothing goes on by itself. The other files are held in
 *       memory: the key lies on no disk but in its place.
 *   <li>Every file is put in its place, the configuration last.
 * </ol>
 *
 * What cannot be finished is taken away again.
 */
public final class Restore {

    private static final int LARGEST_MANIFEST = 1 << 20;

    /** Where a controller's files are, unless somebody has chosen other places. */
    private static final List<Path> USUAL =
            List.of(Path.of("/etc/davit"), Path.of("/var/lib/davit"));

    private final Path file;
    private final Passphrase passphrase;
    private final Optional<Ownership> owner;
    private final boolean anywhere;
    private final Clock clock;
    private final SecureRandom random = new SecureRandom();
    private final List<Path> made = new ArrayList<>();

    private Restore(
            Path file,
            Passphrase passphrase,
            Optional<Ownership> owner,
            boolean anywhere,
            Clock clock) {
        this.file = file;
        this.passphrase = passphrase;
        this.owner = owner;
        this.anywhere = anywhere;
        this.clock = clock;
    }

    /**
     * What was restored.
     *
     * @param stopped ids of operations that ran when the backup was taken
     */
    public record Restored(
            Instant backedUpAt,
            String version,
            long epoch,
            String rootPin,
            Path config,
            List<String> stopped) {}

    /**
     * Restores.
     *
     * @param owner user and group of the state; empty: whoever runs this
     * @param anywhere the files may go where the backup says, even beside a controller's usual
     *     places
     * @throws IOException if the backup is not whole, its passphrase another, or a file in the way
     */
    public static Restored run(
            Path file,
            Passphrase passphrase,
            Optional<Ownership> owner,
            boolean anywhere,
            Clock clock)
            throws IOException {
        return new Restore(file, passphrase, owner, anywhere, clock).restore();
    }

    private Restored restore() throws IOException {
        Manifest manifest = verified();
        refuseOtherPlaces(manifest);
        refuseExisting(manifest);
        if (owner.isPresent()) {
            AtomicFiles.requireKnown(owner.get());
        }
        boolean done = false;
        try (var scratch = ScratchFolder.make(ScratchFolder.PLACE, clock)) {
            Path unpacked = scratch.file(SqliteStore.FILE_NAME);
            Map<String, Secret> others = unpack(manifest, unpacked);
            List<String> stopped = mark(manifest, key(manifest, others), unpacked);
            for (Manifest.Kind kind : Manifest.Kind.values()) {
                for (Manifest.Part part : manifest.parts()) {
                    if (part.kind() == kind) {
                        place(part, unpacked, others);
                    }
                }
            }
            done = true;
            return new Restored(
                    manifest.takenAt(),
                    manifest.version(),
                    manifest.epoch(),
                    manifest.rootPin(),
                    Path.of(manifest.only(Manifest.Kind.CONFIG).path()),
                    stopped);
        } catch (StoreException e) {
            throw new IOException("cannot restore " + file + ": " + e.getMessage(), e);
        } finally {
            if (!done) {
                for (Path path : made.reversed()) {
                    Files.deleteIfExists(path);
                }
            }
        }
    }

    private Manifest verified() throws IOException {
        var found = new HashMap<String, Manifest.Content>();
        var text = new ArrayList<String>();
        BackupFile.read(
                file,
                passphrase,
                (name, content) -> {
                    if (text.isEmpty()) {
                        if (!name.equals(Manifest.NAME)) {
                            throw new IOException("its first file is not " + Manifest.NAME);
                        }
                        text.add(new SizeLimit(LARGEST_MANIFEST).readText(content, name));
                    } else if (found.put(name, measured(content, OutputStream.nullOutputStream()))
                            != null) {
                        throw new IOException("it contains " + name + " twice");
                    }
                });
        if (text.isEmpty()) {
            throw new IOException("cannot restore " + file + ": it contains no files");
        }
        Manifest manifest = manifest(text.getFirst());
        var named = new HashMap<String, Manifest.Content>();
        manifest.parts().forEach(part -> named.put(part.name(), part.content()));
        if (!named.equals(found)) {
            throw new IOException(
                    "cannot restore %s: its files do not match its manifest".formatted(file));
        }
        return manifest;
    }

    private Manifest manifest(String text) throws IOException {
        try {
            var format = new Json().format(text);
            if (format != Manifest.FORMAT) {
                throw new IOException(
                        "cannot restore %s: it has format %d, but this version of Davit reads format %d; use the version that created it"
                                .formatted(file, format, Manifest.FORMAT));
            }
            Manifest manifest = new Json().read(text, Manifest.class, Manifest.NAME);
            for (Manifest.Kind kind :
                    List.of(Manifest.Kind.KEY, Manifest.Kind.STATE, Manifest.Kind.CONFIG)) {
                manifest.only(kind);
            }
            return manifest;
        } catch (StoreException | IllegalArgumentException e) {
            throw new IOException("cannot restore " + file + ": " + e.getMessage(), e);
        }
    }

    private static Manifest.Content measured(InputStream in, OutputStream out) throws IOException {
        var digest = Digests.sha256();
        long size = new DigestInputStream(in, digest).transferTo(out);
        return new Manifest.Content(size, HexFormat.of().formatHex(digest.digest()));
    }

    /** Root writes these files: who hands over a backup must not choose where without a word. */
    private void refuseOtherPlaces(Manifest manifest) throws IOException {
        var others =
                manifest.parts().stream()
                        .map(part -> Path.of(part.path()).normalize())
                        .filter(path -> USUAL.stream().noneMatch(path::startsWith))
                        .map(Path::toString)
                        .toList();
        if (!anywhere && !others.isEmpty()) {
            throw new IOException(
                    "cannot restore %s: it would write %s, which is outside %s; if the original controller used these paths, add --anywhere"
                            .formatted(
                                    file,
                                    Names.printable(String.join(", ", others)),
                                    String.join(
                                            " or ", USUAL.stream().map(Path::toString).toList())));
        }
    }

    private static void refuseExisting(Manifest manifest) throws IOException {
        var existing = new ArrayList<Path>();
        for (Manifest.Part part : manifest.parts()) {
            Path path = Path.of(part.path());
            if (part.kind() == Manifest.Kind.STATE) {
                StateFolder.found(parent(path)).ifPresent(existing::add);
            } else if (Files.exists(path)) {
                existing.add(path);
            }
        }
        if (!existing.isEmpty()) {
            throw new IOException(
                    "cannot restore: %s already exists, and Davit never overwrites an existing controller's files; move them elsewhere if you no longer need them"
                            .formatted(existing.getFirst()));
        }
    }

    private static Path parent(Path path) {
        return Optional.ofNullable(path.toAbsolutePath().getParent()).orElse(Path.of("/"));
    }

    /** The state into its file; the others by name. */
    private Map<String, Secret> unpack(Manifest manifest, Path state) throws IOException {
        Map<String, Manifest.Part> wanted = new HashMap<>();
        manifest.parts().forEach(part -> wanted.put(part.name(), part));
        long size = manifest.only(Manifest.Kind.STATE).content().sizeBytes();
        var others = new HashMap<String, Secret>();
        try (var _ = new Room().promise(state, size, 0)) {
            BackupFile.read(
                    file,
                    passphrase,
                    (name, content) -> {
                        Manifest.Part part = wanted.get(name);
                        if (part == null) {
                            return;
                        }
                        if (part.kind() == Manifest.Kind.STATE) {
                            unpack(part, content, state);
                        } else {
                            others.put(name, inMemory(part, content));
                        }
                    });
        }
        return others;
    }

    private static void unpack(Manifest.Part part, InputStream content, Path state)
            throws IOException {
        try (OutputStream out = Files.newOutputStream(state, StandardOpenOption.CREATE_NEW)) {
            requireSame(part, measured(content, out));
        }
    }

    private static Secret inMemory(Manifest.Part part, InputStream content) throws IOException {
        var out = new ByteArrayOutputStream();
        requireSame(part, measured(content, out));
        return Secret.of(out.toByteArray());
    }

    private static void requireSame(Manifest.Part part, Manifest.Content found) throws IOException {
        if (!found.equals(part.content())) {
            throw new IOException(part.name() + " changed while it was being read");
        }
    }

    private Sealer key(Manifest manifest, Map<String, Secret> others) throws IOException {
        Manifest.Part key = manifest.only(Manifest.Kind.KEY);
        return KeyFile.parse(content(key, others).reveal(), Path.of(key.path()), random);
    }

    private static Secret content(Manifest.Part part, Map<String, Secret> others) {
        return Objects.requireNonNull(others.get(part.name()), part.name());
    }

    /** Ids of the operations that were stopped. */
    private List<String> mark(Manifest manifest, Sealer key, Path state) {
        var secrets = new SealedSecrets(key);
        try (SqliteStore store = SqliteStore.open(state)) {
            var records = new Records(store);
            var changes = new Changes(store, secrets.require(records, Changes.KEY_NAME), clock);
            var mark =
                    new RestoredMark(
                            manifest.takenAt(), clock.instant(), StoredEpoch.last(records));
            changes.make(
                    new Change(new Actor("root", "", ""), "restore", "controller", mark.toString()),
                    transaction -> {
                        mark.put(transaction);
                        return mark;
                    });
            var operations = new StoredOperations(changes, store);
            var stopped = new ArrayList<String>();
            for (OperationRecord operation : operations.all()) {
                if (!operation.state().ended()) {
                    // Only the operations of a cluster are listed, and can be resumed.
                    boolean listed = !operation.cluster().isEmpty();
                    var end = listed ? OperationState.NEEDS_ATTENTION : OperationState.FAILED;
                    var why = List.of(interrupted(manifest));
                    operations.save(operation.ended(end, why, List.of(), clock.instant()));
                    if (listed) {
                        stopped.add(operation.id());
                    }
                }
            }
            return List.copyOf(stopped);
        }
    }

    private static Blocker interrupted(Manifest manifest) {
        return Blocker.of(
                "the operation was running when the controller's backup was taken at %s, so its result is unknown"
                        .formatted(manifest.takenAt()),
                "review the hosts with `davit adopt` and run `davit adopt --confirm`, then plan and"
                        + " apply again");
    }

    private void place(Manifest.Part part, Path unpacked, Map<String, Secret> others)
            throws IOException {
        Path target = Path.of(part.path());
        made.add(target);
        if (part.kind() == Manifest.Kind.STATE) {
            StateFolder.put(parent(target), unpacked, owner);
            return;
        }
        AtomicFiles.makeDirectories(parent(target), 0755);
        AtomicFiles.write(
                target,
                content(part, others).reveal(),
                part.mode(),
                part.owned() ? owner : Optional.empty());
    }
}
