package io.davit.cli.view;

import io.davit.proto.operator.v1.Plan;
import io.davit.proto.operator.v1.PlannedStep;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/**
 * Renders the steps of a plan by host, with reasons and diffs. The mark before a step shows its
 * effect: {@code +} creates or starts, {@code ~} changes, {@code !} restarts or stops, {@code -}
 * deletes.
 */
final class PlanSteps {

    private static final String INDENT = "      ";

    private PlanSteps() {}

    static String of(Plan plan) {
        var byHost = new LinkedHashMap<String, List<PlannedStep>>();
        for (PlannedStep step : plan.getStepsList()) {
            String host = step.getHost().isEmpty() ? "controller" : step.getHost();
            byHost.computeIfAbsent(host, _ -> new ArrayList<>()).add(step);
        }
        var text = new StringBuilder();
        byHost.forEach((host, steps) -> {
            text.append('\n').append(host).append('\n');
            steps.forEach(step -> step(step, text));
        });
        return text.toString();
    }

    private static void step(PlannedStep step, StringBuilder text) {
        text.append("  %c %s  (%s)\n".formatted(mark(step), Steps.title(step), step.getReason()));
        detail("downtime: ", step.getDowntime(), text);
        detail("data loss: ", step.getDataLoss(), text);
        detail("", step.getCheck(), text);
        step.getKnownAfterList().forEach(known -> detail("", known, text));
        step.getDiff().lines().forEach(line -> text.append(INDENT + "| " + line + "\n"));
        detail("", step.getFaultTolerance(), text);
    }

    private static void detail(String label, String detail, StringBuilder text) {
        if (!detail.isEmpty()) {
            text.append(INDENT).append(label).append(detail).append('\n');
        }
    }

    private static char mark(PlannedStep step) {
        return switch (step.getEffect()) {
            case "restart", "stop" -> '!';
            case "destroy" -> '-';
            case "change", "reload" -> '~';
            default -> step.getDataLoss().isEmpty() ? '+' : '-';
        };
    }
}
