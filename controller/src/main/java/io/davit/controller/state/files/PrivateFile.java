package io.davit.controller.state.files;

import io.davit.common.AtomicFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.EnumSet;

/** A file with a secret in it, which nobody but its owner may read. */
public final class PrivateFile {

    private PrivateFile() {}

    /**
     * Refuses a file on which others have any permission.
     *
     * @param what it is, for people: "passphrase file"
     * @throws IOException that names them, or if there is no such file
     */
    public static void require(String what, Path file) throws IOException {
        var open = EnumSet.copyOf(AtomicFiles.permissions(0077));
        open.retainAll(Files.getPosixFilePermissions(file));
        if (!open.isEmpty()) {
            throw new IOException(
                    "cannot use %s %s: other users have access to it (%s); restrict it with chmod 0600"
                            .formatted(what, file, words(open)));
        }
    }

    private static String words(EnumSet<PosixFilePermission> permissions) {
        return String.join(", ", permissions.stream().map(Enum::name).toList());
    }
}
