package io.davit.cli.view;

import io.davit.proto.operator.v1.OperationStep;
import io.davit.proto.operator.v1.PlannedStep;
import io.davit.proto.operator.v1.StepState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;

/** What the states of an operation's steps mean, and how steps are called. */
final class Steps {

    private static final Set<StepState> WELL =
            EnumSet.of(StepState.STEP_STATE_UNCHANGED, StepState.STEP_STATE_CHANGED);
    private static final Set<StepState> BADLY =
            EnumSet.of(StepState.STEP_STATE_BLOCKED, StepState.STEP_STATE_FAILED);
    private static final Set<StepState> IN_HAND =
            EnumSet.of(
                    StepState.STEP_STATE_RUNNING,
                    StepState.STEP_STATE_RETRYING,
                    StepState.STEP_STATE_UNKNOWN);

    private Steps() {}

    static boolean well(OperationStep step) {
        return WELL.contains(step.getState());
    }

    /** It is the cause of trouble, not its victim. */
    static boolean badly(OperationStep step) {
        return BADLY.contains(step.getState());
    }

    static boolean skipped(OperationStep step) {
        return step.getState() == StepState.STEP_STATE_SKIPPED;
    }

    static boolean inHand(OperationStep step) {
        return IN_HAND.contains(step.getState());
    }

    /** Nothing more happens to it in this round. */
    static boolean over(OperationStep step) {
        return well(step) || badly(step) || skipped(step);
    }

    static String id(OperationStep step) {
        return step.getStep().getId();
    }

    static String host(OperationStep step) {
        return step.getStep().getHost().isEmpty() ? "controller" : step.getStep().getHost();
    }

    /** Returns when the step entered its current state, as far as the controller reports it. */
    static Instant changedAt(OperationStep step) {
        return OperationTimes.instant(
                over(step) && step.hasEndedAt() ? step.getEndedAt() : step.getStartedAt());
    }

    /** Returns the step's role, or "node" for a change that a server makes to a Node object. */
    static String role(PlannedStep step) {
        return step.getKind().equals("RunAction") && step.getWhat().startsWith("node-")
                ? "node"
                : step.getRole();
    }

    /** Groups the steps by host and role, in the order of the plan. */
    static Collection<List<PlannedStep>> byHostAndRole(List<PlannedStep> steps) {
        var groups = new LinkedHashMap<List<String>, List<PlannedStep>>();
        for (PlannedStep step : steps) {
            groups.computeIfAbsent(List.of(step.getHost(), role(step)), _ -> new ArrayList<>())
                    .add(step);
        }
        return groups.values();
    }

    static String title(OperationStep step) {
        return title(step.getStep());
    }

    /** Returns the step's name, such as "start k3s". Older controllers do not send one. */
    static String title(PlannedStep step) {
        return step.getTitle().isEmpty() ? step.getKind() + " " + step.getWhat() : step.getTitle();
    }

    /** Returns the step's latest message after a colon; empty if it has none. */
    static String detail(OperationStep step) {
        return step.getDetail().isEmpty() ? "" : ": " + step.getDetail();
    }

    /** Returns the host and the name: "s1: start k3s". */
    static String placed(OperationStep step) {
        return host(step) + ": " + title(step);
    }
}
