package io.davit.controller.artifact.cache;

import io.davit.common.AtomicFiles;
import io.davit.common.Digests;
import io.davit.controller.artifact.http.RateLimitedException;
import io.davit.controller.engine.ports.ArtifactCatalog.ArtifactException;
import io.davit.controller.engine.run.ArtifactStaging;
import io.davit.controller.plan.step.Catalog.ArtifactFile;
import io.davit.controller.state.files.Room;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The published files that the controller holds, for hosts to fetch.
 *
 * <ol>
 *   <li>What is missing is fetched behind what is there, up to five times.
 *   <li>Length and checksum are held against the published ones; only then does the file get its
 *       name, which is its checksum. What is wrong is removed.
 * </ol>
 */
public final class ArtifactStore implements ArtifactStaging {

    private static final Logger LOG = LoggerFactory.getLogger(ArtifactStore.class);

    /** What is being brought; after a start nobody goes on with it. */
    private static final String INCOMING = "incoming-";

    private static final int ATTEMPTS = 5;
    private static final Duration LONGEST_RATE_LIMIT_WAIT = Duration.ofMinutes(1);
    private static final long SPARE_BYTES = 256L << 20;

    private final Path directory;
    private final HeldFiles held;
    private final ReleaseCatalog releases;
    private final Duration firstPause;
    private final Room room;
    private final Map<String, ReentrantLock> staging = new ConcurrentHashMap<>();

    /**
     * A store below the controller's state.
     *
     * @param directory where files are kept by checksum; made if it is not there
     * @param releases where they come from, and what they have to be
     * @param room shared with all else that this process writes
     */
    public ArtifactStore(Path directory, ReleaseCatalog releases, Room room) throws IOException {
        this(directory, releases, Duration.ofSeconds(1), room);
    }

    ArtifactStore(Path directory, ReleaseCatalog releases, Duration firstPause, Room room)
            throws IOException {
        this.directory = directory;
        this.held = new HeldFiles(directory);
        this.releases = releases;
        this.firstPause = firstPause;
        this.room = room;
        Files.createDirectories(
                directory,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        forgetIncoming();
    }

    /** The file with this digest, if it is here. */
    public Optional<Path> file(String sha256) {
        return held.find(sha256);
    }

    /** All that is held, by artifact, version and architecture. */
    public List<HeldArtifact> held() throws IOException {
        return held.all(releases::find);
    }

    /**
     * Removes a held file, and what an attempt to fetch it left; hosts that are fetching it go on.
     *
     * @param unused asked while nobody can stage the file: what is staged before is seen, and
     *     whoever stages it after finds it gone
     * @return false if it is used, and stays
     */
    public boolean discard(String sha256, BooleanSupplier unused)
            throws IOException, InterruptedException {
        ReentrantLock lock = staging.computeIfAbsent(sha256, _ -> new ReentrantLock());
        lock.lockInterruptibly();
        try {
            if (!unused.getAsBoolean()) {
                return false;
            }
            held.remove(sha256);
            return true;
        } finally {
            lock.unlock();
        }
    }

    /** Takes for right what is published of a file that a person has removed. */
    public void forgetProven(String sha256) {
        releases.forgetProven(sha256);
    }

    @Override
    public void stage(ArtifactFile file) throws ArtifactException, InterruptedException {
        ReentrantLock lock = staging.computeIfAbsent(file.sha256(), _ -> new ReentrantLock());
        lock.lockInterruptibly();
        try {
            if (file(file.sha256()).isEmpty()) {
                fetch(file);
            }
            releases.prove(file);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Keeps a file that somebody brings, if it is what is said of it; what is held already is not
     * read.
     *
     * @return false if it was held already
     */
    public boolean receive(ArtifactFile file, InputStream content)
            throws IOException, InterruptedException {
        ReentrantLock lock = staging.computeIfAbsent(file.sha256(), _ -> new ReentrantLock());
        lock.lockInterruptibly();
        try {
            if (file(file.sha256()).isPresent()) {
                return false;
            }
            Path part = directory.resolve(file.sha256() + ".part");
            try {
                Files.copy(content, part, StandardCopyOption.REPLACE_EXISTING);
                if (!matches(file, part)) {
                    throw new IOException(difference(file, part, file.fileName()));
                }
                keep(file, part);
                return true;
            } finally {
                Files.deleteIfExists(part);
            }
        } finally {
            lock.unlock();
        }
    }

    /** A file beside the held ones, for what is still to be checked, and its room. */
    public record Incoming(Path file, Room.Promise room) implements AutoCloseable {

        /** Removes the file. */
        @Override
        public void close() throws IOException {
            room.close();
            Files.deleteIfExists(file);
        }
    }

    /**
     * A new one, empty.
     *
     * @throws IOException if there is not room for so many bytes, twice: what is in it is kept
     *     beside it
     */
    public Incoming incoming(long sizeBytes) throws IOException {
        Path file = Files.createTempFile(directory, INCOMING, "");
        try {
            return new Incoming(file, room.promise(file, 2 * sizeBytes, SPARE_BYTES));
        } catch (IOException e) {
            Files.delete(file);
            throw e;
        }
    }

    private void forgetIncoming() throws IOException {
        try (var left = Files.newDirectoryStream(directory, INCOMING + "*")) {
            for (Path path : left) {
                Files.delete(path);
            }
        }
    }

    private void fetch(ArtifactFile file) throws ArtifactException, InterruptedException {
        Path part = directory.resolve(file.sha256() + ".part");
        String what =
                "cannot fetch %s %s (%s)".formatted(file.artifact(), file.version(), file.arch());
        if (file.artifact().equals(ReleaseCatalog.OS_PACKAGES)) {
            throw new ArtifactException(
                    what
                            + ": it was imported from a bundle and is no longer in the controller's"
                            + " cache",
                    "import the bundle again with `davit artifacts import`");
        }
        try (var _ = room.promise(part, file.sizeBytes(), SPARE_BYTES)) {
            boolean resumed = Files.exists(part);
            bring(file, part);
            if (resumed && !matches(file, part)) {
                // what an earlier attempt left was not good: once more from the beginning
                Files.deleteIfExists(part);
                bring(file, part);
            }
            if (!matches(file, part)) {
                String why = difference(file, part, releases.place(file));
                Files.deleteIfExists(part);
                releases.forget(file);
                throw new ArtifactException(
                        what + ": " + why,
                        "the file or its checksum is corrupt at the download source; fix it there,"
                                + " then apply again");
            }
            keep(file, part);
        } catch (Room.NoRoomException e) {
            throw new ArtifactException(
                    what + ": " + e.getMessage(), "free up disk space on the controller's host");
        } catch (ReleaseSource.NotPublishedException e) {
            throw ReleaseSource.unusable(
                    what,
                    e,
                    "add the file to the download source (see artifacts in controller.yaml)");
        } catch (IOException e) {
            throw ReleaseSource.unusable(
                    what,
                    e,
                    "check that the controller can reach the download source; the next attempt"
                            + " resumes the download");
        }
    }

    /** Fetches until the length is right; what is longer is left for the checksum to refuse. */
    private void bring(ArtifactFile file, Path part) throws IOException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            String why;
            long leastMillis = 0;
            try {
                if (Files.exists(part) && Files.size(part) >= file.sizeBytes()) {
                    return;
                }
                releases.fetch(file, part);
                if (Files.size(part) >= file.sizeBytes()) {
                    return;
                }
                why =
                        "the download of %s stopped after %d of %d bytes"
                                .formatted(
                                        releases.place(file), Files.size(part), file.sizeBytes());
            } catch (ReleaseSource.NotPublishedException e) {
                throw e;
            } catch (RateLimitedException e) {
                if (e.delay().compareTo(LONGEST_RATE_LIMIT_WAIT) > 0) {
                    throw e;
                }
                leastMillis = e.delay().toMillis();
                why = String.valueOf(e.getMessage());
            } catch (IOException e) {
                why = String.valueOf(e.getMessage());
            }
            if (attempt == ATTEMPTS) {
                throw new IOException(why);
            }
            LOG.warn("fetching {}: {}; attempt {}", file.fileName(), why, attempt + 1);
            long most = firstPause.toMillis() << (attempt - 1);
            Thread.sleep(leastMillis + ThreadLocalRandom.current().nextLong(most / 2, most + 1));
        }
    }

    private static boolean matches(ArtifactFile file, Path part) throws IOException {
        return Files.size(part) == file.sizeBytes()
                && Digests.sha256Hex(part).equals(file.sha256());
    }

    private static String difference(ArtifactFile file, Path part, String place)
            throws IOException {
        long size = Files.size(part);
        return size != file.sizeBytes()
                ? "%s has %d bytes, expected %d".formatted(place, size, file.sizeBytes())
                : "%s has SHA-256 %s, but the published checksum is %s"
                        .formatted(place, Digests.sha256Hex(part), file.sha256());
    }

    private void keep(ArtifactFile file, Path part) throws IOException {
        try (FileChannel channel = FileChannel.open(part, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
        Files.move(part, directory.resolve(file.sha256()), StandardCopyOption.ATOMIC_MOVE);
        AtomicFiles.syncDirectory(directory);
        LOG.info("cached {} {} ({})", file.artifact(), file.version(), file.arch());
    }
}
