package io.davit.cli.change;

import io.davit.cli.client.CliException;
import io.davit.cli.client.Connection;
import io.davit.cli.client.ExitCode;
import io.davit.cli.client.Refusals;
import io.davit.cli.common.Output;
import io.davit.cli.view.LivePicture;
import io.davit.cli.view.Progress;
import io.davit.cli.view.ProgressSummary;
import io.davit.cli.view.ResultText;
import io.davit.cli.view.Screen;
import io.davit.controller.model.spec.DurationText;
import io.davit.proto.operator.v1.Operation;
import io.davit.proto.operator.v1.OperationEvent;
import io.davit.proto.operator.v1.OperationState;
import io.davit.proto.operator.v1.WatchOperationRequest;
import io.grpc.Deadline;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Follows an operation until it ends or the timeout expires. If the connection to the controller
 * breaks, it reconnects for up to a minute; the operation continues meanwhile.
 */
public final class OperationFollower {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Output out;
    private final Connection controller;
    private final Display display;

    /**
     * How to show an operation.
     *
     * @param timeout how long to wait for the end; empty for no limit
     */
    record Display(Screen screen, boolean verbose, Optional<Duration> timeout) {}

    public OperationFollower(Output out, Connection controller, Display display) {
        this.out = out;
        this.controller = controller;
        this.display = display;
    }

    /** Shows how it goes, and how it ended. */
    public int until(String operationId) {
        return until(
                operationId, (ended, progress) -> out.show(ended, () -> tell(ended, progress)));
    }

    /** Shows how it goes, and on success nothing of its end: the caller has more to say. */
    public int untilWell(String operationId) {
        return until(
                operationId,
                (ended, progress) -> {
                    if (ended.getState() != OperationState.OPERATION_STATE_DONE) {
                        out.show(ended, () -> tell(ended, progress));
                    }
                });
    }

    private interface Ending {
        void tell(Operation ended, Progress progress);
    }

    /** The exit code by how it ended. */
    private int until(String operationId, Ending ending) {
        var live =
                LivePicture.on(
                        out.json() ? silent() : System.out, display.screen(), display.verbose());
        var detached =
                new Thread(() -> {
                    live.close();
                    out.line(
                            "\nDetached. The operation continues. To reattach: davit operations watch %s"
                                    .formatted(operationId));
                });
        Runtime.getRuntime().addShutdownHook(detached);
        try (live) {
            Operation ended = follow(operationId, live);
            live.finish();
            Runtime.getRuntime().removeShutdownHook(detached);
            ending.tell(ended, live.progress());
            return ended.getState() == OperationState.OPERATION_STATE_DONE
                    ? ExitCode.OK
                    : ExitCode.FAILED;
        } catch (CliException e) {
            Runtime.getRuntime().removeShutdownHook(detached);
            throw e;
        }
    }

    private static PrintStream silent() {
        return new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
    }

    private void tell(Operation ended, Progress progress) {
        if (display.verbose() || display.screen().size().isPresent()) {
            ProgressSummary.of(progress).forEach(out::line);
        }
        Operation withSteps = ended.toBuilder().clearSteps().addAllSteps(progress.steps()).build();
        out.line(ResultText.of(withSteps, display.verbose()));
        boolean asTheSpecWants =
                ended.getState() == OperationState.OPERATION_STATE_DONE
                        && ended.getSnapshot().isEmpty()
                        && ended.getDefragmentsCount() == 0
                        && ended.getRebootsCount() == 0;
        if (asTheSpecWants) {
            NextSteps.tellOnceSettled(out, controller, ended.getCluster());
        }
        ResultText.nextCommand(withSteps).ifPresent(out::line);
    }

    private Operation follow(String operationId, LivePicture live) {
        long brokenSince = 0;
        Optional<Deadline> deadline =
                display.timeout().map(it -> Deadline.after(it.toMillis(), TimeUnit.MILLISECONDS));
        while (true) {
            boolean heard = false;
            try {
                Iterator<OperationEvent> events =
                        controller
                                .operations()
                                .withDeadline(deadline.orElse(null))
                                .watch(
                                        WatchOperationRequest.newBuilder()
                                                .setOperationId(operationId)
                                                .build());
                while (events.hasNext()) {
                    OperationEvent event = events.next();
                    heard = true;
                    live.take(event);
                    if (event.hasEnded()) {
                        return event.getEnded();
                    }
                }
            } catch (StatusRuntimeException e) {
                if (deadline.filter(Deadline::isExpired).isPresent()) {
                    throw timedOut(operationId, live.progress());
                }
                boolean away =
                        e.getStatus().getCode() == Status.Code.UNAVAILABLE
                                || e.getStatus().getCode() == Status.Code.CANCELLED;
                if (!away) {
                    throw Refusals.explain(e, "the controller");
                }
            }
            long now = System.nanoTime();
            brokenSince = heard || brokenSince == 0 ? now : brokenSince;
            if (now - brokenSince > PATIENCE.toNanos()) {
                throw new CliException(
                        ExitCode.UNREACHABLE,
                        "cannot watch operation %s: the controller has been unreachable for %d s"
                                .formatted(operationId, PATIENCE.toSeconds()),
                        "steps that have started continue on the hosts; when the controller is reachable, run `davit operations watch %s`"
                                .formatted(operationId));
            }
            LockSupport.parkNanos(PAUSE_NANOS);
            controller.again();
        }
    }

    private CliException timedOut(String requestedId, Progress progress) {
        String id = requestedId.isEmpty() ? progress.operation().getId() : requestedId;
        return new CliException(
                ExitCode.FAILED,
                "timed out after %s; operation %s continues on the controller"
                        .formatted(DurationText.of(display.timeout().orElseThrow()), id),
                "to reattach, run `davit operations watch %1$s`; to cancel it, run `davit operations cancel %1$s`"
                        .formatted(id));
    }
}
