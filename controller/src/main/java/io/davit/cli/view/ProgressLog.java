package io.davit.cli.view;

import io.davit.proto.operator.v1.Operation;
import io.davit.proto.operator.v1.OperationEvent;
import io.davit.proto.operator.v1.OperationStep;
import io.davit.proto.operator.v1.StepState;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Prints an operation line by line: milestones and problems, or every step if verbose. After 30
 * seconds without a line, it prints what the operation is waiting for.
 */
final class ProgressLog {

    private static final Duration SILENCE = Duration.ofSeconds(30);
    private static final Duration FLUSH_INTERVAL = Duration.ofSeconds(10);

    private final Consumer<String> out;
    private final InstantSource clock;
    private final boolean verbose;
    private final Milestones milestones = new Milestones();
    private final TroubleLines trouble = new TroubleLines();
    private final Map<String, StepState> states = new HashMap<>();
    private Operation operation = Operation.getDefaultInstance();
    private Instant lastLine;
    private Instant lastFlush;

    ProgressLog(Consumer<String> out, InstantSource clock, boolean verbose) {
        this.out = out;
        this.clock = clock;
        this.verbose = verbose;
        this.lastLine = clock.instant();
        this.lastFlush = lastLine;
    }

    void take(OperationEvent event) {
        switch (event.getKindCase()) {
            case SNAPSHOT -> snapshot(event.getSnapshot());
            case STEP -> {
                if (!verbose) {
                    milestones.take(event.getStep()).forEach(this::line);
                }
                step(event.getStep());
            }
            case ENDED -> {
                nextVersion(event.getEnded());
                flush();
            }
            case KIND_NOT_SET -> {}
        }
    }

    private void snapshot(Operation now) {
        if (operation.getId().isEmpty()) {
            line("Operation %s on cluster %s".formatted(now.getId(), now.getCluster()));
        }
        nextVersion(now);
        if (!List.of("", operation.getWayBack()).contains(now.getWayBack())) {
            line("rollback: " + now.getWayBack());
        }
        operation = now;
        if (!verbose) {
            milestones.take(now).forEach(this::line);
        }
        now.getStepsList().forEach(this::step);
    }

    private void nextVersion(Operation now) {
        if (now.getNextVersionsCount() < operation.getNextVersionsCount()) {
            line("all hosts are healthy; continuing with " + operation.getNextVersions(0));
        }
    }

    private void step(OperationStep step) {
        if (states.put(Steps.id(step), step.getState()) != step.getState()) {
            var text =
                    verbose
                            ? PlainLines.of(step, start())
                            : trouble.take(step, start(), clock.instant());
            text.ifPresent(this::line);
        }
    }

    /** Prints what is due by now. */
    void tick(Progress progress) {
        Instant now = clock.instant();
        if (!now.isBefore(lastFlush.plus(FLUSH_INTERVAL))) {
            flush();
        }
        if (!now.isBefore(lastLine.plus(SILENCE))) {
            line(PlainLines.waiting(progress, now));
        }
    }

    /** Prints the problems that were held back to be printed together. */
    void flush() {
        lastFlush = clock.instant();
        trouble.flush(start(), lastFlush).forEach(this::line);
    }

    private Instant start() {
        return OperationTimes.instant(operation.getStartedAt());
    }

    private void line(String text) {
        out.accept(text);
        lastLine = clock.instant();
    }
}
