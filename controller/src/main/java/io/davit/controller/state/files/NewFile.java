package io.davit.controller.state.files;

import io.davit.common.AtomicFiles;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** A new file of any size that has its name only when all of it is on the disk. */
public final class NewFile {

    /** Of what has no name yet. */
    public static final String UNFINISHED = ".davit-new";

    private static final int BUFFER = 1 << 16;

    private NewFile() {}

    /** Puts in what belongs into it. */
    public interface Writing {
        void to(OutputStream out) throws IOException;
    }

    /**
     * Writes it, 0600.
     *
     * @throws FileAlreadyExistsException if there is one of that name, which is kept
     */
    public static void write(Path target, Writing content) throws IOException {
        if (Files.exists(target)) {
            throw there(target);
        }
        Path temporary = target.resolveSibling("." + target.getFileName() + UNFINISHED);
        Files.deleteIfExists(temporary);
        try {
            try (var channel =
                    FileChannel.open(
                            temporary,
                            Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                            PosixFilePermissions.asFileAttribute(AtomicFiles.permissions(0600)))) {
                var out = new BufferedOutputStream(Channels.newOutputStream(channel), BUFFER);
                content.to(out);
                out.flush();
                channel.force(true);
            }
            publish(temporary, target);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    private static IOException there(Path target) {
        return new FileAlreadyExistsException(
                "cannot write " + target + ": it already exists, and Davit does not overwrite it");
    }

    /** By a link, which never replaces anything; a file system without links gets a rename. */
    private static void publish(Path temporary, Path target) throws IOException {
        try {
            Files.createLink(target, temporary);
        } catch (FileAlreadyExistsException e) {
            throw there(target);
        } catch (UnsupportedOperationException | IOException e) {
            if (Files.exists(target)) {
                throw there(target);
            }
            Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
        }
    }
}
