package io.davit.agent.identity;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.davit.common.AtomicFiles;
import io.davit.common.Digests;
import io.davit.common.HostId;
import io.davit.common.Keys;
import io.davit.common.Pem;
import io.davit.common.Secret;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The identity folder, {@code <state>/identity}: the files host (id, token id, machine), key.pem,
 * chain.pem and bundle.pem.
 *
 * <p>Saving: 1. all files into {@code identity.new}, each fsynced; 2. an older identity moves to
 * {@code identity.old}; 3. rename, fsync of the parent. After a crash between 2 and 3 the next load
 * does 3.
 */
public final class IdentityStore {

    /** The directory for an identity that was issued to a machine with other IDs. */
    public static final String STALE = "identity.stale";

    /** What the identity was renewed from. */
    private static final String BEFORE = "identity.old";

    /**
     * In the file host: the digest of key and chain as they were saved. Where it is right they need
     * not be tried on each other, which is the longest that an agent's start computes.
     */
    private static final String TOGETHER = "key-and-chain";

    private final Path state;
    private final Path folder;

    /** Keeps the identity below this folder, which exists and is root's alone. */
    public IdentityStore(Path state) {
        this.state = state;
        this.folder = state.resolve("identity");
    }

    /** What was found in the folder. */
    public sealed interface Found {

        /** An identity of this machine. */
        record Usable(HostIdentity identity) implements Found {}

        /** Nothing; the host was never enrolled. */
        record Nothing() implements Found {}

        /**
         * An identity that must not be used.
         *
         * @param why in words for the log
         */
        record Stale(HostId hostId, String why) implements Found {}

        /** An identity that cannot be read. */
        record Broken(String why) implements Found {}
    }

    /**
     * Reads the identity and compares its machine with this one.
     *
     * @throws IOException if the disk does not tell; it may later
     */
    public Found load(Machine here) throws IOException {
        if (!Files.isDirectory(folder) && !isSavingFinished()) {
            return new Found.Nothing();
        }
        try {
            var identity = read(folder);
            var difference = here.differenceFrom(identity.machine());
            if (difference.isPresent()) {
                return new Found.Stale(identity.hostId(), difference.get());
            }
            return new Found.Usable(identity);
        } catch (NoSuchFileException | CharacterCodingException | IllegalArgumentException e) {
            return new Found.Broken(
                    "cannot read the identity (this host's key and certificate) in "
                            + folder
                            + ": "
                            + e);
        }
    }

    private boolean isSavingFinished() {
        Path fresh = state.resolve("identity.new");
        try {
            read(fresh);
            Files.move(fresh, folder, StandardCopyOption.ATOMIC_MOVE);
            AtomicFiles.syncDirectory(state);
            return true;
        } catch (IOException | IllegalArgumentException e) {
            return false; // it was never whole
        }
    }

    /** The identity before the one that is there, if it is of this machine. */
    public Optional<HostIdentity> before(Machine here) {
        try {
            return Optional.of(read(state.resolve(BEFORE)))
                    .filter(old -> here.differenceFrom(old.machine()).isEmpty());
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Returns the identity that was set aside as {@link #STALE}, if it is readable. */
    public Optional<HostIdentity> stale() {
        try {
            return Optional.of(read(state.resolve(STALE)));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Returns the identity in use without changing any file, if it is readable. */
    public Optional<HostIdentity> current() {
        try {
            return Optional.of(read(folder));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /**
     * Uses the stale identity again if this machine has its IDs again. An identity that was issued
     * in between becomes the stale one.
     */
    public Optional<HostIdentity> restoreStale(Machine here) throws IOException {
        var restored = stale().filter(it -> here.isSameAs(it.machine()));
        if (restored.isPresent()) {
            // After a crash between these moves, load() finds identity.new and finishes the swap.
            Path fresh = state.resolve("identity.new");
            Files.move(
                    state.resolve(STALE),
                    emptyFolder("identity.new"),
                    StandardCopyOption.ATOMIC_MOVE);
            setAside(STALE);
            Files.move(fresh, folder, StandardCopyOption.ATOMIC_MOVE);
            AtomicFiles.syncDirectory(state);
        }
        return restored;
    }

    private static HostIdentity read(Path folder) throws IOException {
        Map<String, String> host = lines(folder.resolve("host"));
        byte[] keyPem = Files.readAllBytes(folder.resolve("key.pem"));
        String chainPem = Files.readString(folder.resolve("chain.pem"));
        var key = Pem.ecPrivateKey(Secret.of(keyPem));
        var chain = Pem.certificates(chainPem);
        if (!together(keyPem, chainPem).equals(host.get(TOGETHER))
                && !Keys.isPair(key, chain.getFirst().getPublicKey())) {
            throw new IllegalArgumentException("the certificate does not match the key");
        }
        return new HostIdentity(
                new HostId(host.getOrDefault("host-id", "")),
                key,
                chain,
                Pem.certificates(Files.readString(folder.resolve("bundle.pem"))),
                host.getOrDefault("token-id", ""),
                new Machine(
                        host.getOrDefault("machine-id", ""),
                        host.getOrDefault("product-uuid", "")));
    }

    private static String together(byte[] keyPem, String chainPem) {
        return Digests.sha256Hex((Digests.sha256Hex(keyPem) + chainPem).getBytes(US_ASCII));
    }

    /** Makes this the identity; it is on disk when this returns. */
    public void save(HostIdentity identity) throws IOException {
        Path fresh = emptyFolder("identity.new");
        var machine = identity.machine();
        byte[] keyPem = Pem.ofPrivateKey(identity.key()).reveal();
        String chainPem = Pem.ofCertificates(identity.chain());
        String host =
                "host-id=%s\ntoken-id=%s\nmachine-id=%s\nproduct-uuid=%s\n%s=%s\n"
                        .formatted(
                                identity.hostId(),
                                identity.tokenId(),
                                machine.machineId(),
                                machine.productUuid(),
                                TOGETHER,
                                together(keyPem, chainPem));
        write(fresh, "host", host.getBytes(StandardCharsets.UTF_8));
        write(fresh, "key.pem", keyPem);
        write(fresh, "chain.pem", chainPem.getBytes(US_ASCII));
        write(fresh, "bundle.pem", Pem.ofCertificates(identity.bundle()).getBytes(US_ASCII));
        setAside(BEFORE);
        Files.move(fresh, folder, StandardCopyOption.ATOMIC_MOVE);
        AtomicFiles.syncDirectory(state);
    }

    /**
     * Moves an identity that is of no use out of the way, in place of one moved there before. What
     * it was renewed from goes with it: that is of no use either.
     *
     * @return where it is then
     */
    @CanIgnoreReturnValue
    public Path setAside(String name) throws IOException {
        Path aside = state.resolve(name);
        if (Files.exists(folder)) {
            Files.move(folder, emptyFolder(name), StandardCopyOption.ATOMIC_MOVE);
            if (!name.equals(BEFORE)) {
                Files.delete(emptyFolder(BEFORE));
            }
            AtomicFiles.syncDirectory(state);
        }
        return aside;
    }

    private Path emptyFolder(String name) throws IOException {
        Path made = state.resolve(name);
        if (Files.isDirectory(made)) {
            try (Stream<Path> files = Files.list(made)) {
                for (Path file : files.toList()) {
                    Files.delete(file);
                }
            }
            Files.delete(made);
        }
        return Files.createDirectory(
                made,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    private static void write(Path folder, String name, byte[] content) throws IOException {
        AtomicFiles.write(folder.resolve(name), content, 0600);
    }

    private static Map<String, String> lines(Path file) throws IOException {
        var values = new HashMap<String, String>();
        for (String line : Files.readAllLines(file)) {
            int at = line.indexOf('=');
            if (at > 0) {
                values.put(line.substring(0, at), line.substring(at + 1));
            }
        }
        return values;
    }
}
