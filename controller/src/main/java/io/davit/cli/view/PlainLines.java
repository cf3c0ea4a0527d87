package io.davit.cli.view;

import io.davit.proto.operator.v1.OperationStep;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/** An operation as lines, for output that is no terminal, or one that can do nothing but lines. */
public final class PlainLines {

    private PlainLines() {}

    /** A step whose state changed; empty where there is nothing to say. */
    public static Optional<String> of(OperationStep step, Instant operationStart) {
        String word =
                switch (step.getState()) {
                    case STEP_STATE_RUNNING -> step.getDetail().isEmpty() ? "started" : "running";
                    case STEP_STATE_CHANGED -> "done";
                    case STEP_STATE_UNCHANGED -> "unchanged";
                    case STEP_STATE_RETRYING -> "retrying";
                    case STEP_STATE_BLOCKED -> "BLOCKED";
                    case STEP_STATE_FAILED -> "FAILED";
                    case STEP_STATE_UNKNOWN -> "unknown";
                    case STEP_STATE_SKIPPED, // the step that it waited for has said why
                            STEP_STATE_WAITING,
                            STEP_STATE_UNSPECIFIED,
                            UNRECOGNIZED ->
                            "";
                };
        if (word.isEmpty()) {
            return Optional.empty();
        }
        String line =
                timed(
                        operationStart,
                        Steps.changedAt(step),
                        "%-10s  %-9s  %s%s"
                                .formatted(
                                        Steps.host(step),
                                        word,
                                        Steps.title(step),
                                        Steps.detail(step)));
        return Optional.of(
                step.getRemedy().isEmpty() ? line : line + "\n          → " + step.getRemedy());
    }

    /** Returns a line that says what the operation is waiting for. */
    static String waiting(Progress progress, Instant now) {
        Instant start = OperationTimes.instant(progress.operation().getStartedAt());
        var steps = progress.steps();
        String done =
                "%d of %d steps done"
                        .formatted(steps.stream().filter(Steps::well).count(), steps.size());
        var ahead = new CriticalPath(steps).ahead(now);
        if (ahead.isEmpty()) {
            return timed(start, now, "waiting for the controller to continue (" + done + ")");
        }
        // An AwaitTurn step only waits for other steps, so name one of those if it is running.
        var step =
                Stream.concat(Stream.of(ahead.getFirst()), steps.stream().filter(Steps::inHand))
                        .filter(it -> !it.getStep().getKind().equals("AwaitTurn"))
                        .findFirst()
                        .orElse(ahead.getFirst());
        return timed(
                start,
                now,
                "still running after %s: %s%s (%s)"
                        .formatted(
                                OperationTimes.age(step.getStartedAt(), now),
                                Steps.placed(step),
                                Steps.detail(step),
                                done));
    }

    /** Puts the time since the start of the operation before a text. */
    static String timed(Instant start, Instant at, String text) {
        double seconds = Duration.between(start, at).toMillis() / 1000.0;
        return "%7.1fs  %s".formatted(Math.max(0, seconds), text);
    }
}
