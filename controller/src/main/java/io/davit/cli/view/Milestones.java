package io.davit.cli.view;

import io.davit.cli.view.Milestone.Goal;
import io.davit.proto.operator.v1.Operation;
import io.davit.proto.operator.v1.OperationStep;
import io.davit.proto.operator.v1.PlannedStep;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Turns the steps of an operation into a few lines, whose number does not grow with the hosts. */
final class Milestones {

    private record Line(Instant at, String text) {}

    private final Map<String, List<Milestone>> byStep = new HashMap<>();

    /** The controller sends all steps again after a reconnect and after each new plan. */
    private final Set<Line> printed = new HashSet<>();

    private Instant start = Instant.EPOCH;

    /** Starts over with the operation's current plan, and returns the lines not yet printed. */
    List<String> take(Operation operation) {
        start = OperationTimes.instant(operation.getStartedAt());
        byStep.clear();
        var steps = operation.getStepsList().stream().map(OperationStep::getStep).toList();
        var milestones = new HashMap<Goal, Milestone>();
        var byRole = Steps.byHostAndRole(steps);
        for (PlannedStep step : steps) {
            MilestoneGoals.ofStep(step).ifPresent(goal -> track(milestones, goal, step));
        }
        for (List<PlannedStep> group : byRole) {
            MilestoneGoals.ofRole(group)
                    .ifPresent(goal ->
                            untilVerified(group).forEach(step -> track(milestones, goal, step)));
        }
        var lines = new ArrayList<Line>();
        operation.getStepsList().stream()
                .sorted(Comparator.comparing(Steps::changedAt))
                .forEach(step -> lines.addAll(reached(step)));
        lines.sort(Comparator.comparing(Line::at));
        return unprinted(lines);
    }

    /** Returns the lines that the new state of a step causes. */
    List<String> take(OperationStep step) {
        return unprinted(reached(step));
    }

    /**
     * Returns a role's steps up to the health check after its last restart. Later steps may wait
     * for other hosts, although this host is ready again.
     */
    private static List<PlannedStep> untilVerified(List<PlannedStep> steps) {
        int end = steps.size();
        boolean restarted = false;
        for (int i = 0; i < steps.size(); i++) {
            PlannedStep step = steps.get(i);
            if (step.getEffect().equals("restart")) {
                restarted = true;
                end = steps.size();
            } else if (restarted && Set.of("AwaitHealthy", "AwaitProbe").contains(step.getKind())) {
                restarted = false;
                end = i + 1;
            }
        }
        return steps.subList(0, end);
    }

    private void track(Map<Goal, Milestone> milestones, Goal goal, PlannedStep step) {
        var milestone = milestones.computeIfAbsent(goal, Milestone::new);
        milestone.add(step);
        byStep.computeIfAbsent(step.getId(), _ -> new ArrayList<>()).add(milestone);
    }

    private List<Line> reached(OperationStep step) {
        var lines = new ArrayList<Line>();
        for (Milestone milestone : byStep.getOrDefault(Steps.id(step), List.of())) {
            var at = milestone.announces() ? step.getStartedAt() : step.getEndedAt();
            milestone
                    .take(step)
                    .ifPresent(text -> lines.add(new Line(OperationTimes.instant(at), text)));
        }
        return lines;
    }

    private List<String> unprinted(List<Line> lines) {
        var texts = new ArrayList<String>();
        for (Line line : lines) {
            if (printed.add(line)) {
                texts.add(PlainLines.timed(start, line.at(), line.text()));
            }
        }
        return texts;
    }
}
