package io.davit.controller.engine.run;

import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.engine.operation.StepRecord;
import io.davit.controller.engine.operation.StepState;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.fleet.session.StepOutcome;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.ControllerWork;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * An operation outside its cluster's maintenance window. It is paused, and does not wait as one
 * that runs: that may take days, in which snapshots have to be taken and certificates renewed.
 */
final class ClosedWindow {

    private static final String CAUSE = "paused by upgrade.window in the spec";

    /** The cause that earlier releases stored for the same pause. */
    private static final String LEGACY_CAUSE = "paused by the file (upgrade.window)";

    private ClosedWindow() {}

    /** Does {@link ControllerWork.InWindow}. */
    static StepOutcome look(AcceptedCluster cluster, Instant now) {
        return cluster.spec()
                .cluster()
                .upgrade()
                .window()
                .filter(window -> !window.isOpen(now))
                .<StepOutcome>map(window ->
                        new StepOutcome.Retry(
                                Duration.ZERO,
                                "the operation resumes automatically on "
                                        + window.nextOpening(now)))
                .orElseGet(StepOutcome.Unchanged::new);
    }

    /**
     * Why it pauses after a round with these steps; empty while anything else is left to try again.
     */
    static Optional<Blocker> pause(OperationRecord operation, List<StepRecord> steps) {
        var open =
                steps.stream()
                        .filter(it ->
                                it.state() == StepState.RETRYING || it.state() == StepState.UNKNOWN)
                        .toList();
        if (open.isEmpty()
                || !open.stream()
                        .allMatch(it -> it.step().work() instanceof ControllerWork.InWindow)) {
            return Optional.empty();
        }
        return Optional.of(
                Blocker.of(
                        CAUSE,
                        "%s; to finish it now, run `davit operations resume %s`"
                                .formatted(open.getFirst().detail(), operation.id())));
    }

    /** It is paused for the window, and for nobody else. */
    static boolean holds(OperationRecord operation) {
        return operation.state() == OperationState.PAUSED
                && operation.causes().stream()
                        .map(Blocker::cause)
                        .anyMatch(it -> it.equals(CAUSE) || it.equals(LEGACY_CAUSE));
    }
}
