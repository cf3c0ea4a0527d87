package io.davit.cli.spec;

import io.davit.cli.client.CliException;
import io.davit.cli.client.ExitCode;
import io.davit.controller.server.api.SecretsService;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/** Reads the value of a secret from a file, a prompt or standard input; never from an argument. */
final class SecretInput {

    private SecretInput() {}

    @SuppressWarnings("SystemConsoleNull") // JDK 25 returns null again without a terminal
    static String read(Optional<Path> file) {
        Console console = System.console();
        if (file.isEmpty() && console != null && console.isTerminal()) {
            char[] typed = console.readPassword("Value of the secret: ");
            return typed == null ? "" : new String(typed);
        }
        String source = file.map(Path::toString).orElse("standard input");
        try (InputStream in = file.isPresent() ? Files.newInputStream(file.get()) : System.in) {
            return text(SecretsService.VALUE_LIMIT.read(in, "the value"));
        } catch (CharacterCodingException e) {
            throw new CliException(
                    ExitCode.FAILED,
                    "cannot read the secret from %s: it is not UTF-8 text".formatted(source),
                    "save the file as UTF-8; encode binary data with base64");
        } catch (NoSuchFileException e) {
            throw new CliException(
                    ExitCode.FAILED,
                    "cannot read the secret: the file %s does not exist".formatted(source),
                    "check the path");
        } catch (IOException e) {
            throw new CliException(
                    ExitCode.FAILED,
                    "cannot read the secret from %s: %s".formatted(source, e.getMessage()),
                    "");
        }
    }

    /**
     * Drops what editors and {@code echo} add to a password. A value of several lines stays as is.
     */
    static String text(byte[] bytes) throws CharacterCodingException {
        String text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        if (text.indexOf('\0') >= 0) {
            throw new CharacterCodingException(); // UTF-16 without a byte order mark
        }
        text = text.replaceFirst("^\\x{FEFF}", "");
        String line = text.replaceFirst("[\r\n]+\\z", "");
        return line.contains("\n") ? text : line;
    }
}
