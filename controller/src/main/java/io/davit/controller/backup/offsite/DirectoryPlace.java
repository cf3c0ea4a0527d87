package io.davit.controller.backup.offsite;

import io.davit.common.AtomicFiles;
import io.davit.controller.state.files.NewFile;
import io.davit.controller.state.files.Room;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A folder of this host: a share, or another disk. It is never made here, and has to be on another
 * file system than the controller's state: an empty folder on which nothing is mounted would take
 * the copies onto the disk whose loss they are for.
 */
public final class DirectoryPlace implements Place {

    private static final Logger LOG = LoggerFactory.getLogger(DirectoryPlace.class);

    /** What has had no name for so long is a crash's. */
    private static final Duration ABANDONED = Duration.ofDays(1);

    private final Path folder;
    private final Path state;
    private final Room room;
    private final Clock clock;

    /**
     * @param state something on the file system that it must not be on
     * @param room shared with all else that the controller writes
     */
    public DirectoryPlace(Path folder, Path state, Room room, Clock clock) {
        this.folder = folder;
        this.state = state;
        this.room = room;
        this.clock = clock;
    }

    @Override
    public Set<String> names() throws IOException {
        if (!Files.isDirectory(folder)) {
            throw new IOException(
                    "directory %s does not exist; mount or create it, because Davit does not create it"
                            .formatted(folder));
        }
        if (device(folder).equals(device(state))) {
            throw new IOException(
                    "%s is on the same disk as %s; mount another disk or a network share there"
                            .formatted(folder, state));
        }
        try (Stream<Path> found = Files.list(folder)) {
            return found.map(path -> String.valueOf(path.getFileName()))
                    .collect(Collectors.toUnmodifiableSet());
        } catch (IOException e) {
            throw explained("read", e);
        }
    }

    private static Object device(Path path) throws IOException {
        return Files.getAttribute(path, "unix:dev");
    }

    @Override
    public void write(String name, long atLeast, NewFile.Writing content) throws IOException {
        Path target = folder.resolve(name);
        try (var _ = room.promise(target, atLeast, 0)) {
            forgetAbandoned();
            NewFile.write(target, content);
        } catch (FileSystemException e) {
            throw explained("write", e);
        }
        try {
            AtomicFiles.syncDirectory(folder);
        } catch (IOException e) {
            // some shares cannot; whether the file is there is seen at the next look
            LOG.debug("cannot sync {}", folder, e);
        }
    }

    /** "Read-only file system" and "permission denied" have their remedy. */
    private IOException explained(String what, IOException e) {
        String why =
                e instanceof AccessDeniedException
                        ? "permission denied for user %s".formatted(System.getProperty("user.name"))
                        : e instanceof FileSystemException file && file.getReason() != null
                                ? file.getReason()
                                : String.valueOf(e.getMessage());
        String remedy =
                why.contains("Read-only")
                        ? "; davit.service can write only below /mnt, /media and /srv; to allow"
                                + " another path, add it to ReadWritePaths with `systemctl edit"
                                + " davit`"
                        : "";
        return new IOException("cannot %s %s: %s%s".formatted(what, folder, why, remedy), e);
    }

    private void forgetAbandoned() throws IOException {
        Instant old = clock.instant().minus(ABANDONED);
        try (var found = Files.newDirectoryStream(folder, ".*" + NewFile.UNFINISHED)) {
            for (Path file : found) {
                String name = String.valueOf(file.getFileName());
                String wanted = name.substring(1, name.length() - NewFile.UNFINISHED.length());
                if (CopyName.parse(wanted).isPresent()
                        && Files.getLastModifiedTime(file).toInstant().isBefore(old)) {
                    Files.deleteIfExists(file);
                }
            }
        }
    }

    @Override
    public InputStream open(String name) throws IOException {
        return Files.newInputStream(folder.resolve(name));
    }

    @Override
    public void remove(String name) throws IOException {
        Files.deleteIfExists(folder.resolve(name));
    }

    @Override
    public String toString() {
        return folder.toString();
    }
}
