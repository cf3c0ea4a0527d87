package io.davit.agent.step.context;

import io.davit.agent.journal.Journal;
import io.davit.agent.journal.JournalRecord.Epoch;
import io.davit.agent.step.engine.Engine;
import io.davit.proto.agent.v1.ExecuteBatch;
import io.davit.proto.agent.v1.Step;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The batches that wait for the engine's thread, and who may send one.
 *
 * <ol>
 *   <li>Only the controller of the highest epoch that was ever obeyed is. A higher one takes over,
 *       and what waits of the older is dropped; one that is far higher is no successor but a
 *       mistake, and refused.
 *   <li>Epoch 0 is that of a controller which only looks: it is never obeyed nor remembered, also
 *       where none was obeyed before.
 *   <li>None is taken while the agent is about to be replaced or on trial, or the journal cannot be
 *       written, and none ever again once the engine itself failed.
 * </ol>
 */
public final class BatchQueue {

    private static final Logger LOG = LoggerFactory.getLogger(BatchQueue.class);
    private static final long LARGEST_EPOCH_JUMP = 1_000;
    private static final int MOST_BATCHES = 64;

    /** Whoever waits for work looks after the journal meanwhile; most hosts never have any. */
    private static final long LONGEST_IDLE_MILLIS = 2_000;

    private final Journal journal;
    private final Queue<ExecuteBatch> waiting = new ArrayDeque<>();

    /** Those of them that were cancelled: they wait only to be answered. */
    private final Set<ExecuteBatch> dropped = new HashSet<>();

    private volatile boolean closed;

    /** Why nothing is done any more; empty while all is well. */
    private volatile String broken = "";

    /** The operation that was cancelled last. */
    private volatile String cancelled = "";

    /** Why no batch is taken for now; empty while they are. */
    private String resting = "";

    /** From the start, since something may have been left unfinished. */
    private boolean atWork = true;

    public BatchQueue(Journal journal) {
        this.journal = journal;
    }

    public synchronized BatchAnswer submit(ExecuteBatch batch) {
        var problem = Batches.problem(batch);
        if (problem.isPresent()) {
            return refused(batch, "malformed", problem.get());
        }
        var obeyed = journal.epoch();
        if (onlyLooks(batch.getEpoch())) {
            return refused(
                    batch,
                    "stale_epoch",
                    "the controller was restored from a backup and is in read-only adopt mode"
                            + " (epoch 0) until an admin runs `davit adopt --confirm`");
        }
        if (obeyed.excludes(batch.getEpoch(), batch.getEpochId())) {
            return refused(batch, "other_controller", otherController(batch.getEpoch()));
        }
        if (isOlder(batch, obeyed)) {
            return refused(
                    batch,
                    "stale_epoch",
                    "the request is outdated (epoch %d, operation %d): this agent has already accepted epoch %d, operation %d; the epoch increases each time the controller starts"
                            .formatted(
                                    batch.getEpoch(),
                                    batch.getOperationSequence(),
                                    obeyed.number(),
                                    obeyed.operationSequence()));
        }
        if (isJump(batch.getEpoch())) {
            return refused(
                    batch,
                    "epoch_jump",
                    "the controller's epoch %d is more than %d above the agent's epoch %d; the epoch counts controller starts, so this jump is implausible"
                            .formatted(batch.getEpoch(), LARGEST_EPOCH_JUMP, obeyed.number()));
        }
        if (!broken.isEmpty()) {
            return refused(batch, "busy", broken);
        }
        if (!resting.isEmpty()) {
            return refused(batch, "busy", resting);
        }
        if (waiting.size() >= MOST_BATCHES) {
            return refused(batch, "busy", MOST_BATCHES + " batches are already queued");
        }
        if (!obey(new Epoch(batch.getEpoch(), batch.getOperationSequence(), batch.getEpochId()))) {
            return refused(batch, "busy", broken);
        }
        if (cancelled.equals(batch.getOperationId())) {
            cancelled = "";
        }
        waiting.add(batch);
        notifyAll();
        return new BatchAnswer.Accepted();
    }

    private static BatchAnswer refused(ExecuteBatch batch, String code, String why) {
        return new BatchAnswer.Refused(
                code, why, batch.getStepsList().stream().map(Step::getStepId).toList());
    }

    private static boolean onlyLooks(long epoch) {
        return epoch == 0;
    }

    private static boolean isOlder(ExecuteBatch batch, Epoch obeyed) {
        return batch.getEpoch() < obeyed.number()
                || batch.getEpoch() == obeyed.number()
                        && batch.getOperationSequence() < obeyed.operationSequence();
    }

    private boolean isJump(long epoch) {
        long highest = journal.epoch().number();
        return highest != 0 && epoch > highest + LARGEST_EPOCH_JUMP;
    }

    /** False if it cannot be persisted. */
    private boolean obey(Epoch obeyed) {
        try {
            journal.epoch(obeyed);
            waiting.removeIf(batch -> batch.getEpoch() < obeyed.number());
            dropped.removeIf(batch -> batch.getEpoch() < obeyed.number());
            return true;
        } catch (IOException e) {
            journalFailed(e);
            return false;
        }
    }

    private static String otherController(long epoch) {
        return "another controller has already used epoch %d (the counter of controller starts), so two controllers may be running from copies of one state; stop one of them and restart the other"
                .formatted(epoch);
    }

    /** As {@link Engine#epoch}. */
    public synchronized Optional<String> epoch(long epoch, String epochId) {
        if (onlyLooks(epoch)) {
            return Optional.empty();
        }
        var obeyed = journal.epoch();
        if (obeyed.excludes(epoch, epochId)) {
            return Optional.of(otherController(epoch));
        }
        if (epoch >= obeyed.number() && !isJump(epoch)) {
            obey(new Epoch(epoch, 0, epochId));
        }
        return Optional.empty();
    }

    public synchronized void cancel(String operationId) {
        cancelled = operationId;
        waiting.stream()
                .filter(batch -> batch.getOperationId().equals(operationId))
                .forEach(dropped::add);
    }

    public boolean isCancelled(String operationId) {
        return cancelled.equals(operationId);
    }

    /** As {@link Engine#rest}. */
    public synchronized boolean rest(String why) {
        if (atWork || !waiting.isEmpty()) {
            return false;
        }
        resting = why;
        return true;
    }

    public synchronized void holdBack(String why) {
        resting = why;
    }

    public synchronized void goOn() {
        resting = "";
    }

    /** The next batch, if one is there soon; whoever asks whether there is work knows of it. */
    public synchronized Optional<ExecuteBatch> take() throws InterruptedException {
        atWork = false;
        if (waiting.isEmpty()) {
            wait(LONGEST_IDLE_MILLIS);
        }
        var batch = Optional.ofNullable(waiting.poll());
        atWork = batch.isPresent();
        return batch;
    }

    /** Whether one that was just taken had been cancelled while it waited; asked once. */
    public synchronized boolean wasDropped(ExecuteBatch batch) {
        return dropped.remove(batch);
    }

    /** Is this agent still there for whoever sent this batch? */
    public boolean goesOn(ExecuteBatch batch) {
        return !closed && batch.getEpoch() >= journal.epoch().number();
    }

    /** Nothing more is done until it can be written; the agent starts itself anew then. */
    public synchronized void journalFailed(Exception cause) {
        broken =
                "%s; the agent restarts when it can write its journal file (its own record of steps) again"
                        .formatted(cause.getMessage());
        notifyAll();
        LOG.error(
                "the agent runs no more steps until it can write its journal file, in which it"
                        + " records each step",
                cause);
    }

    /** Nothing more is done until the agent is started again. */
    public void stopForGood(String why, Throwable cause) {
        broken = why + "; restart the agent";
        LOG.error("the agent runs no more steps until it is restarted: {}", why, cause);
    }

    public boolean isStopped() {
        return closed || !broken.isEmpty();
    }

    /** The agent is stopping: no step begins any more, and one that only waits gives up. */
    public synchronized void close() {
        closed = true;
        notifyAll();
    }

    public boolean isClosed() {
        return closed;
    }
}
