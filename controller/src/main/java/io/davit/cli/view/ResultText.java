package io.davit.cli.view;

import io.davit.proto.operator.v1.Operation;
import io.davit.proto.operator.v1.OperationState;
import java.util.Optional;

/** Renders how an operation ended, and the command to run next. */
public final class ResultText {

    private static final int MOST_STEPS = 10;

    private ResultText() {}

    /** Returns the result with its causes, without a final line break. */
    public static String of(Operation ended, boolean verbose) {
        var text = new StringBuilder(result(ended));
        if (ended.getCausesCount() > 0) {
            text.append(":\n")
                    .append(PlanText.blockers(ended.getCausesList(), verbose).stripTrailing());
        }
        if (ended.getOutsideEnvelopeCount() > 0) {
            var steps =
                    ended.getOutsideEnvelopeList().stream()
                            .map(it ->
                                    (it.getHost().isEmpty() ? "controller" : it.getHost())
                                            + ": "
                                            + Steps.title(it))
                            .toList();
            text.append("\nSteps that need approval: ")
                    .append(Words.first(steps, verbose ? steps.size() : MOST_STEPS));
        }
        if (ended.getNextVersionsCount() > 0) {
            text.append(
                    "\nNot started: %s. Apply the same spec again to continue the upgrade."
                            .formatted(String.join(", then ", ended.getNextVersionsList())));
        }
        if (!ended.getWayBack().isEmpty()) {
            text.append("\nRollback: ").append(ended.getWayBack());
        }
        return text.toString();
    }

    private static String result(Operation ended) {
        long seconds = ended.getEndedAt().getSeconds() - ended.getStartedAt().getSeconds();
        String after = ended.hasEndedAt() ? " after %d s".formatted(Math.max(0, seconds)) : "";
        String operation = "Operation " + ended.getId();
        return switch (ended.getState()) {
            case OPERATION_STATE_DONE -> "Done%s: %s".formatted(after, achieved(ended));
            case OPERATION_STATE_NEEDS_APPROVAL ->
                    operation
                            + " needs approval, because its plan now has changes that were not in"
                            + " the approved plan";
            case OPERATION_STATE_INCOMPLETE -> "Incomplete" + after + afterIncomplete(ended);
            case OPERATION_STATE_NEEDS_ATTENTION -> operation + " needs attention" + after;
            case OPERATION_STATE_CANCELLED -> "Cancelled" + after;
            case OPERATION_STATE_PAUSED -> "Paused" + after;
            case OPERATION_STATE_FAILED -> "Failed" + after;
            case OPERATION_STATE_RUNNING, OPERATION_STATE_UNSPECIFIED, UNRECOGNIZED ->
                    operation + " is still running";
        };
    }

    private static String afterIncomplete(Operation ended) {
        if (PlanText.isHealthCheck(ended.getCausesList())) {
            return "; the changes were applied, but the cluster is not healthy";
        }
        if (ended.getDefragmentsCount() > 0) {
            return "; run davit etcd defrag again when the offline hosts are back";
        }
        return ended.getSnapshot().isEmpty()
                ? "; apply again when the offline hosts are back"
                : "; no snapshot was taken";
    }

    private static String achieved(Operation done) {
        if (done.getDefragmentsCount() > 0) {
            return "defragmented etcd on %s in cluster %s."
                    .formatted(Words.names(done.getDefragmentsList()), done.getCluster());
        }
        if (done.getRebootsCount() > 0) {
            return "rebooted %s in cluster %s."
                    .formatted(Words.names(done.getRebootsList()), done.getCluster());
        }
        if (!done.getRepairs().isEmpty()) {
            return "repaired %s in cluster %s.".formatted(done.getRepairs(), done.getCluster());
        }
        if (!done.getSnapshot().isEmpty()) {
            return "snapshot %s of cluster %s is stored on the controller."
                    .formatted(done.getSnapshot(), done.getCluster());
        }
        return "cluster %s %s."
                .formatted(
                        done.getCluster(),
                        hasStep(done, "EndCluster") ? "was removed" : "matches the spec");
    }

    /** Returns the line that names the next command; empty if the cluster no longer exists. */
    public static Optional<String> nextCommand(Operation ended) {
        if (ended.getState() == OperationState.OPERATION_STATE_DONE
                && hasStep(ended, "EndCluster")) {
            return Optional.empty();
        }
        String id = ended.getId();
        String next =
                switch (ended.getState()) {
                    case OPERATION_STATE_DONE ->
                            (hasStep(ended, "MarkFirstServerStarted")
                                            ? "davit kubeconfig "
                                            : "davit status ")
                                    + ended.getCluster();
                    case OPERATION_STATE_NEEDS_APPROVAL -> "davit operations approve " + id;
                    case OPERATION_STATE_NEEDS_ATTENTION ->
                            "fix the cause, then run davit operations resume " + id;
                    case OPERATION_STATE_PAUSED -> "davit operations resume " + id;
                    case OPERATION_STATE_FAILED -> "davit why " + id;
                    case OPERATION_STATE_INCOMPLETE, OPERATION_STATE_CANCELLED ->
                            "davit status " + ended.getCluster();
                    case OPERATION_STATE_RUNNING, OPERATION_STATE_UNSPECIFIED, UNRECOGNIZED ->
                            "davit operations watch " + id;
                };
        return Optional.of("Next: " + next);
    }

    private static boolean hasStep(Operation operation, String kind) {
        return operation.getStepsList().stream()
                .anyMatch(it -> it.getStep().getKind().equals(kind));
    }
}
