package io.davit.agent.step.engine;

import com.google.protobuf.InvalidProtocolBufferException;
import io.davit.agent.journal.Journal;
import io.davit.agent.journal.JournalRecord;
import io.davit.agent.journal.StepKey;
import io.davit.agent.observe.SlotDigests;
import io.davit.agent.step.context.BatchQueue;
import io.davit.agent.step.context.EngineParts;
import io.davit.agent.step.context.StepContext;
import io.davit.agent.step.context.StepEnded;
import io.davit.agent.system.Command;
import io.davit.agent.system.TransientUnits;
import io.davit.proto.agent.v1.ExecuteBatch;
import io.davit.proto.agent.v1.Outcome;
import io.davit.proto.agent.v1.Step;
import io.davit.proto.agent.v1.StepResult;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the engine's thread does: first what was left unfinished, then batch after batch, with the
 * journal before and after each step.
 */
final class StepLoop implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(StepLoop.class);
    private static final Duration TRANSIENT_UNIT = Duration.ofMinutes(15);
    private static final Duration JOURNAL_PAUSE = Duration.ofSeconds(10);

    /** Only where it runs as that unit. */
    private static final String[] RESTART = {
        "systemctl", "--no-block", "try-restart", "davit-agent.service"
    };

    private final EngineParts parts;
    private final Journal journal;
    private final HostReader reader;
    private final BatchQueue queue;
    private final StepRunner runner;
    private volatile Optional<RunningStep> inHand = Optional.empty();
    private long lastTry;

    StepLoop(EngineParts parts, HostReader reader, BatchQueue queue, StepRunner runner) {
        this.parts = parts;
        this.journal = parts.state().journal();
        this.reader = reader;
        this.queue = queue;
        this.runner = runner;
    }

    Optional<RunningStep> inHand() {
        return inHand;
    }

    @Override
    public void run() {
        try {
            work();
            if (journal.isBroken()) {
                startAnewOnceItCanBeWritten();
            }
        } catch (InterruptedException e) {
            LOG.info("stopped: {}", e.getMessage());
        } catch (RuntimeException | Error e) {
            // without this the host would take batches for ever and do none of them
            queue.stopForGood("internal error in the agent (%s)".formatted(e), e);
        }
    }

    private void work() throws InterruptedException {
        try {
            for (JournalRecord.Intent intent : journal.unfinished()) {
                recover(intent);
            }
            while (!queue.isStopped()) {
                var batch = queue.take();
                if (batch.isPresent()) {
                    execute(batch.get());
                } else {
                    mendWhileIdle();
                }
            }
        } catch (StepRunner.JournalFailedException e) {
            queue.journalFailed(e);
        }
    }

    /**
     * A full disk is emptied some time. What was in the middle of something then is looked at as
     * after any other end of the agent: by the one that is started next.
     */
    private void startAnewOnceItCanBeWritten() throws InterruptedException {
        var system = parts.system();
        while (!queue.isClosed()) {
            system.clock().sleep(JOURNAL_PAUSE);
            if (journal.mend()) {
                LOG.warn(
                        "the agent's journal file (its own record of steps) is writable again;"
                                + " restarting the agent");
                try {
                    system.processes().run(Command.of(JOURNAL_PAUSE, RESTART));
                } catch (IOException e) {
                    LOG.error("the agent cannot restart itself and will retry", e);
                }
            }
        }
    }

    /** A disk was full when the agent began, and nobody has needed it since. */
    private void mendWhileIdle() {
        long now = parts.system().clock().nanoTime();
        if (journal.isBroken() && now - lastTry > JOURNAL_PAUSE.toNanos()) {
            lastTry = now;
            journal.mend();
        }
    }

    /** Looks at what was begun before a crash, and reports it. */
    private void recover(JournalRecord.Intent intent)
            throws InterruptedException, StepRunner.JournalFailedException {
        StepKey key = intent.key();
        inHand = Optional.of(new RunningStep(key.operationId(), key.stepId(), key.attempt()));
        LOG.info("checking step {}, which was running when the agent last stopped", key);
        Outcome outcome;
        var step = JournaledStep.read(intent);
        if (step.isEmpty()) {
            outcome =
                    StepEnded.failed("cannot read the step from the agent's journal file")
                            .outcome();
        } else {
            awaitTransientUnit(key);
            outcome = runner.recover(step.get(), reader.journaledHost());
        }
        end(key, intent.epoch(), outcome, Duration.ZERO);
        inHand = Optional.empty();
    }

    private void awaitTransientUnit(StepKey key) throws InterruptedException {
        String name = TransientUnits.name(key.operationId(), key.stepId(), "");
        try {
            if (!parts.system().transientUnits().await(name, TRANSIENT_UNIT)) {
                LOG.warn("unit {} is still running after {}", name, TRANSIENT_UNIT);
            }
        } catch (IOException e) {
            LOG.warn("cannot list the units {}: {}", name, e.getMessage());
        }
    }

    /** Does a batch, as far as it goes. */
    private void execute(ExecuteBatch batch)
            throws InterruptedException, StepRunner.JournalFailedException {
        boolean dropped = queue.wasDropped(batch);
        for (Step step : batch.getStepsList()) {
            if (!queue.goesOn(batch)) {
                return;
            }
            Outcome outcome =
                    once(batch, step, dropped || queue.isCancelled(batch.getOperationId()));
            if (!outcome.hasChanged() && !outcome.hasUnchanged()) {
                return;
            }
        }
    }

    /**
     * @param cancelled it is answered and not begun: unanswered, a pause would wait for its
     *     deadline
     */
    private Outcome once(ExecuteBatch batch, Step step, boolean cancelled)
            throws InterruptedException, StepRunner.JournalFailedException {
        var key = new StepKey(batch.getOperationId(), step.getStepId(), step.getAttempt());
        var known = journal.result(key).flatMap(StepLoop::result);
        if (known.isPresent()) {
            parts.ports().listener().result(known.get());
            return known.get().getOutcome();
        }
        inHand = Optional.of(new RunningStep(key.operationId(), key.stepId(), key.attempt()));
        var clock = parts.system().clock();
        long began = clock.nanoTime();
        try {
            Outcome outcome =
                    cancelled
                            ? StepEnded.retry(Duration.ZERO, "cancelled: the step had not started")
                                    .outcome()
                            : run(batch, step, key);
            end(key, batch.getEpoch(), outcome, Duration.ofNanos(clock.nanoTime() - began));
            return outcome;
        } finally {
            inHand = Optional.empty();
        }
    }

    private Outcome run(ExecuteBatch batch, Step step, StepKey key)
            throws InterruptedException, StepRunner.JournalFailedException {
        var progress = new ProgressReport(key, parts.ports().listener());
        var work = new StepContext(key.operationId(), step, parts, reader.host(), queue, progress);
        return runner.run(
                step,
                work,
                progress::enter,
                () -> {
                    reader.noteUnits(work.host());
                    begin(key, batch.getEpoch(), step);
                });
    }

    private void begin(StepKey key, long epoch, Step step)
            throws StepRunner.JournalFailedException {
        var digests = new SlotDigests(Optional.of(parts.state().journalKey()));
        try {
            journal.begin(JournaledStep.intent(key, epoch, step, parts.catalogue(), digests));
        } catch (IOException e) {
            throw new StepRunner.JournalFailedException(e);
        }
    }

    private void end(StepKey key, long epoch, Outcome outcome, Duration took)
            throws StepRunner.JournalFailedException {
        var result =
                StepResult.newBuilder()
                        .setOperationId(key.operationId())
                        .setStepId(key.stepId())
                        .setAttempt(key.attempt())
                        .setOutcome(outcome)
                        .setDurationMs(took.toMillis())
                        .build();
        try {
            journal.end(
                    new JournalRecord.Done(
                            key, epoch, outcome.getKindCase().name(), result.toByteArray()));
        } catch (IOException e) {
            throw new StepRunner.JournalFailedException(e);
        }
        LOG.info("{}: {}", key, ProgressReport.oneLine(outcome));
        parts.ports().listener().result(result);
        if (!outcome.hasUnchanged()) {
            parts.ports().listener().changed();
        }
    }

    /** The result that the journal keeps; empty if it cannot be read. */
    static Optional<StepResult> result(JournalRecord.Done done) {
        try {
            return Optional.of(StepResult.parseFrom(done.result()));
        } catch (InvalidProtocolBufferException e) {
            LOG.error("cannot read the result of {} from the agent's journal file", done.key());
            return Optional.empty();
        }
    }
}
