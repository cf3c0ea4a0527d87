package io.davit.cli.common;

import io.davit.cli.client.CliException;
import io.davit.cli.client.ExitCode;
import io.davit.common.Secret;
import io.davit.controller.backup.archive.Passphrase;
import java.io.Console;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Where the passphrase of a backup comes from: a file, or a person at a terminal. */
public final class PassphraseOptions {

    @Option(
            names = "--passphrase-file",
            paramLabel = "FILE",
            description =
                    "A file with mode 0600 whose first line is the passphrase, of at least "
                            + Passphrase.SHORTEST
                            + " characters (default: prompt on the terminal).")
    private Optional<Path> file = Optional.empty();

    /** A new one, typed twice. */
    public Passphrase fresh() {
        return file.isPresent() ? fromFile(file.get()) : typed(true);
    }

    /** The one that something was encrypted with. */
    public Passphrase known() {
        return file.isPresent() ? fromFile(file.get()) : typed(false);
    }

    private static Passphrase fromFile(Path file) {
        try {
            return Passphrase.read(file);
        } catch (NoSuchFileException e) {
            throw new CliException(
                    ExitCode.USAGE,
                    "cannot read passphrase file " + file + ": it does not exist",
                    "");
        } catch (IOException e) {
            throw new CliException(ExitCode.USAGE, String.valueOf(e.getMessage()), "");
        }
    }

    private static Passphrase typed(boolean twice) {
        Console console = System.console();
        if (console == null || !console.isTerminal()) {
            throw new CliException(
                    ExitCode.USAGE,
                    "cannot ask for the passphrase: this is not a terminal",
                    "put the passphrase in a file, and add --passphrase-file FILE");
        }
        char[] first = console.readPassword("Passphrase of the backup: ");
        if (twice && !Arrays.equals(first, console.readPassword("Repeat the passphrase: "))) {
            throw new CliException(ExitCode.USAGE, "the passphrases do not match", "");
        }
        try {
            return Passphrase.of(Secret.ofText(first == null ? "" : new String(first)));
        } catch (IllegalArgumentException e) {
            throw new CliException(ExitCode.USAGE, String.valueOf(e.getMessage()), "");
        }
    }
}
