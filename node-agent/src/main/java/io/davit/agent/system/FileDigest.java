package io.davit.agent.system;

import io.davit.common.Digests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;

/**
 * SHA-256 of a file. A large one is read by the host's OpenSSL, where there is one: the agent runs
 * without Java's optimising compiler, and so without the processor's instructions for this, ten
 * times slower.
 */
public final class FileDigest {

    private static final String OPENSSL = "/usr/bin/openssl";
    private static final Pattern ANSWER = Pattern.compile("([0-9a-f]{64}) ");
    private static final Duration LONGEST = Duration.ofMinutes(10);

    /** In bytes; below it a process costs about as much as it saves. */
    static final int LARGE = 4 << 20;

    private FileDigest() {}

    /**
     * Lower-case hex.
     *
     * @throws IOException if it cannot be read, or the thread is interrupted
     */
    public static String of(Path file) throws IOException {
        return of(file, OPENSSL);
    }

    static String of(Path file, String openssl) throws IOException {
        if (Files.size(file) >= LARGE && Files.isExecutable(Path.of(openssl))) {
            try {
                var finished =
                        new HostProcesses()
                                .run(
                                        Command.of(
                                                LONGEST,
                                                openssl,
                                                "dgst",
                                                "-sha256",
                                                "-r",
                                                file.toAbsolutePath().toString()));
                var answer = ANSWER.matcher(finished.stdout());
                if (finished.ok() && answer.lookingAt()) {
                    return answer.group(1);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted while reading " + file, e);
            }
        }
        return Digests.sha256Hex(file);
    }
}
