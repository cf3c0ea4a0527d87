package io.davit.controller.backup.archive;

import io.davit.common.Secret;
import io.davit.controller.state.files.PrivateFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** What a backup is encrypted with. */
public final class Passphrase {

    /** In characters. */
    public static final int SHORTEST = 12;

    private final Secret text;

    private Passphrase(Secret text) {
        this.text = text;
    }

    /**
     * A new or known passphrase.
     *
     * @throws IllegalArgumentException if it is too short
     */
    public static Passphrase of(Secret text) {
        if (text.revealText().length() < SHORTEST) {
            throw new IllegalArgumentException(
                    "the passphrase is too short: it must have at least %d characters to resist offline guessing"
                            .formatted(SHORTEST));
        }
        return new Passphrase(text);
    }

    /**
     * The first line of a file, as gpg takes it.
     *
     * @throws IOException if it cannot be read, or others may read it
     */
    public static Passphrase read(Path file) throws IOException {
        PrivateFile.require("passphrase file", file);
        try (var lines = Files.newBufferedReader(file, StandardCharsets.UTF_8)) {
            String line = lines.readLine();
            return of(Secret.ofText(line == null ? "" : line));
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage() + " (in " + file + ")", e);
        }
    }

    char[] characters() {
        return text.revealText().toCharArray();
    }
}
