package io.davit.controller.backup.verify;

import io.davit.common.Names;
import io.davit.common.SizeLimit;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Runs programs that are in one folder, in that folder, behind everything else that this machine
 * does: the last to get processor and disk, and the first to end where memory is short. They have
 * an environment of their own, and are never root's: where this process is, they are nobody's, and
 * see nothing but their folder.
 */
final class Background {

    /** Both as util-linux and coreutils have them on every system with systemd. */
    private static final List<String> LAST =
            List.of("choom", "-n", "1000", "--", "ionice", "-c", "3", "-t", "nice", "-n", "19");

    /** "nobody" and "nogroup", whatever they are called here. */
    static final String NOBODY = "65534";

    private static final List<String> AS_NOBODY =
            List.of("setpriv", "--reuid", NOBODY, "--regid", NOBODY, "--clear-groups", "--");

    private static final SizeLimit OUTPUT_LIMIT = SizeLimit.mebibytes(1);

    private final Path folder;
    private final Path logs;
    private final Map<String, String> environment;

    /**
     * @param logs another folder, for what they say
     */
    Background(Path folder, Path logs, Map<String, String> environment) {
        this.folder = folder;
        this.logs = logs;
        this.environment = Map.copyOf(environment);
    }

    static boolean isRoot() {
        return "root".equals(System.getProperty("user.name"));
    }

    /** Starts one; whoever starts it ends it. */
    Process start(List<String> argv) throws IOException {
        return builder(argv)
                .redirectErrorStream(true)
                .redirectOutput(log(argv.getFirst()).toFile())
                .start();
    }

    private Path log(String program) {
        return logs.resolve(program + ".log");
    }

    /**
     * What one answers.
     *
     * @throws IOException with the last thing that it said, if it fails or takes longer
     */
    String run(Duration deadline, List<String> argv) throws IOException, InterruptedException {
        Path answer = logs.resolve("answer");
        Process process =
                builder(argv)
                        .redirectOutput(answer.toFile())
                        .redirectError(log(argv.getFirst()).toFile())
                        .start();
        try {
            if (!process.waitFor(deadline.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new IOException(
                        "%s timed out after %d s".formatted(argv.getFirst(), deadline.toSeconds()));
            }
            if (process.exitValue() != 0) {
                throw new IOException(argv.getFirst() + ": " + lastWord(argv.getFirst()));
            }
            try (var in = Files.newInputStream(answer)) {
                return OUTPUT_LIMIT.readText(in, "the output of " + argv.getFirst());
            }
        } finally {
            end(process);
        }
    }

    /** Returns when it has ended. */
    static void end(Process process) {
        process.destroyForcibly();
        process.onExit().join();
    }

    private ProcessBuilder builder(List<String> argv) {
        var all = new ArrayList<>(LAST);
        if (isRoot()) {
            all.addAll(AS_NOBODY);
        }
        all.add("./" + argv.getFirst());
        all.addAll(argv.subList(1, argv.size()));
        var builder = new ProcessBuilder(all).directory(folder.toFile());
        String path = builder.environment().getOrDefault("PATH", "/usr/bin:/bin");
        builder.environment().clear();
        builder.environment().put("PATH", path);
        builder.environment().putAll(environment);
        return builder.redirectInput(Path.of("/dev/null").toFile());
    }

    /** Why a program ended, as it says: Go's stack traces come behind that, all else before. */
    String lastWord(String program) throws IOException {
        try (var lines = Files.lines(log(program), StandardCharsets.ISO_8859_1)) {
            var said = lines.filter(line -> !line.isBlank()).toList();
            String why =
                    said.stream()
                            .filter(line ->
                                    line.startsWith("panic: ") || line.startsWith("Error: "))
                            .findFirst()
                            .orElse(said.isEmpty() ? "no output" : said.getLast());
            return Names.printable(why);
        }
    }
}
