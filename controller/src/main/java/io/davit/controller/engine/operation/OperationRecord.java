package io.davit.controller.engine.operation;

import io.davit.common.Digests;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.Step;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * An operation as it is stored. Its steps are stored beside it, one by one.
 *
 * @param cluster empty if the operation does not belong to one cluster
 * @param round how often it has planned; stored before a step of that plan is sent, so that a step
 *     and its round name one sending and agents can tell it from an earlier one
 * @param operator who asked for it
 * @param envelope what was approved
 * @param approval of the person who asked for it
 * @param outsideEnvelope the steps that parked it
 * @param causes all of them, when it did not end well
 * @param next the files that it goes on to, in order; empty for most
 */
public record OperationRecord(
        String id,
        String cluster,
        long generation,
        OperationState state,
        Envelope envelope,
        Approval approval,
        int round,
        String operator,
        Instant startedAt,
        Optional<Instant> endedAt,
        List<Blocker> causes,
        List<Step> outsideEnvelope,
        List<NextSpec> next) {

    /** How ids begin. */
    public static final DateTimeFormatter SECOND =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);

    public OperationRecord {
        causes = List.copyOf(causes);
        outsideEnvelope = List.copyOf(outsideEnvelope);
        next = List.copyOf(next);
    }

    /** A new one, approved with a plan. */
    public static OperationRecord start(
            String id,
            String cluster,
            long generation,
            Envelope envelope,
            Approval approval,
            String operator,
            Instant now) {
        return new OperationRecord(
                id,
                cluster,
                generation,
                OperationState.RUNNING,
                envelope,
                approval,
                0,
                operator,
                now,
                Optional.empty(),
                List.of(),
                List.of(),
                List.of());
    }

    /** The same that goes on to these files. */
    public OperationRecord goingOnTo(List<NextSpec> files) {
        return with(generation, envelope, files);
    }

    /**
     * The first of the next files is the accepted one now.
     *
     * @param approved for it
     */
    public OperationRecord wentOn(Envelope approved) {
        return with(approved.generation(), approved, next.subList(1, next.size()));
    }

    private OperationRecord with(long accepted, Envelope approved, List<NextSpec> files) {
        return new OperationRecord(
                id,
                cluster,
                accepted,
                state,
                approved,
                approval,
                round,
                operator,
                startedAt,
                endedAt,
                causes,
                outsideEnvelope,
                files);
    }

    /**
     * Of the snapshot that its present plan takes: at first its own. A later plan may be days
     * later, and snapshots are told apart, kept and copied by names that begin with their time.
     */
    public String snapshotName(Instant now) {
        if (round <= 1) {
            return id;
        }
        var earliest = startedAt.plusSeconds(round);
        return SECOND.format(now.isAfter(earliest) ? now : earliest)
                + "-"
                + Digests.sha256Hex(id + "/" + round).substring(0, 4);
    }

    /** Returns whether the operation belongs to one of these clusters. */
    public boolean isOn(Predicate<String> clusters) {
        return !cluster.isEmpty() && clusters.test(cluster);
    }

    /** When it ended or paused; after all others while it runs. */
    public Instant lastAtWork() {
        return endedAt.orElse(Instant.MAX);
    }

    /** It plans once more. */
    public OperationRecord nextRound() {
        return new OperationRecord(
                id,
                cluster,
                generation,
                state,
                envelope,
                approval,
                round + 1,
                operator,
                startedAt,
                endedAt,
                causes,
                outsideEnvelope,
                next);
    }

    /** It ended, or parked. */
    public OperationRecord ended(
            OperationState end, List<Blocker> why, List<Step> outside, Instant now) {
        return with(end, envelope, Optional.of(now), why, outside);
    }

    /** It stands until somebody resumes it. */
    public OperationRecord pausedBy(String who, Instant now) {
        var why =
                Blocker.of(
                        "paused by " + who,
                        "to continue, run `davit operations resume " + id + "`");
        return ended(OperationState.PAUSED, List.of(why), List.of(), now);
    }

    /** It runs again, with this envelope. */
    public OperationRecord running(Envelope approved) {
        return with(OperationState.RUNNING, approved, Optional.empty(), List.of(), List.of());
    }

    private OperationRecord with(
            OperationState now,
            Envelope approved,
            Optional<Instant> end,
            List<Blocker> why,
            List<Step> outside) {
        return new OperationRecord(
                id,
                cluster,
                generation,
                now,
                approved,
                approval,
                round,
                operator,
                startedAt,
                end,
                why,
                outside,
                next);
    }
}
