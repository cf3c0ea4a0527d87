package io.davit.agent.system;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Selects the few lines of a service's log that explain its current state. */
final class LogExcerpt {

    /** The number of lines to read; a Go stack trace can have hundreds. */
    static final int SOURCE_LINES = 1000;

    /** Errors before a successful start or a requested stop are no longer relevant. */
    private static final Pattern NEW_STATE = Pattern.compile("(Started|Stopping) .+\\.");

    private static final Pattern NOISE =
            Pattern.compile(
                    "\\s*|goroutine \\d+ .*|created by .*|\\S+\\(.*\\)|\\s*\\S+\\.(go|s):\\d+( .*)?"
                            + "|Starting .+\\.{3}|\\S+\\.service: (Consumed|Scheduled restart) .*");

    private static final Pattern FATAL =
            Pattern.compile(
                    "^(panic|fatal error|Error): |^F\\d{4}"
                            + " |level=fatal|\"level\":\"(fatal|panic)\"|Failed at step");

    private LogExcerpt() {}

    /** Returns the newest lines without stack frames, always including the newest fatal error. */
    static List<String> of(List<String> log, int limit) {
        var lines = new ArrayList<String>();
        for (String line : log) {
            if (NEW_STATE.matcher(line).matches()) {
                lines.clear();
            }
            if (!NOISE.matcher(line).matches()) {
                lines.add(line);
            }
        }
        var excerpt =
                new ArrayList<>(lines.subList(Math.max(0, lines.size() - limit), lines.size()));
        lines.reversed().stream()
                .filter(FATAL.asPredicate())
                .findFirst()
                .filter(it -> !excerpt.isEmpty() && !excerpt.contains(it))
                .ifPresent(it -> excerpt.set(0, it));
        return excerpt;
    }
}
