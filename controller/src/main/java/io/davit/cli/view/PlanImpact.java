package io.davit.cli.view;

import io.davit.proto.operator.v1.LocalVolume;
import io.davit.proto.operator.v1.Plan;
import io.davit.proto.operator.v1.PlannedStep;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** Renders the downtime and the data loss of a plan, with the affected hosts. */
final class PlanImpact {

    private PlanImpact() {}

    static String of(Plan plan) {
        var losses = new ArrayList<String>();
        var erased = plan.getVolumesList().stream().filter(it -> it.getFate().equals("erased"));
        var hosts = erased.map(LocalVolume::getHost).toList();
        if (!hosts.isEmpty()) {
            losses.add(
                    "%s ERASED (%s)"
                            .formatted(
                                    Words.count(hosts.size(), "local volume"),
                                    Words.names(new LinkedHashSet<>(hosts))));
        }
        losses.addAll(byText(plan, PlannedStep::getDataLoss));
        // The steps of a blocked plan are incomplete, so they do not prove that it is harmless.
        String none =
                plan.getBlockersCount() == 0
                        ? "none"
                        : "unknown until the problems that block the apply are fixed";
        var columns = new Columns("");
        rows(columns, "Downtime:", byText(plan, PlannedStep::getDowntime), none);
        rows(columns, "Data loss:", losses, none);
        return columns.toString();
    }

    private static List<String> byText(Plan plan, Function<PlannedStep, String> text) {
        var hosts = new LinkedHashMap<String, Set<String>>();
        for (PlannedStep step : plan.getStepsList()) {
            if (!text.apply(step).isEmpty()) {
                var names = hosts.computeIfAbsent(text.apply(step), _ -> new LinkedHashSet<>());
                if (!step.getHost().isEmpty()) {
                    names.add(step.getHost());
                }
            }
        }
        var lines = new ArrayList<String>();
        hosts.forEach((what, names) ->
                lines.add(names.isEmpty() ? what : what + " (" + Words.names(names) + ")"));
        return lines;
    }

    private static void rows(Columns columns, String label, List<String> lines, String none) {
        columns.row(label, lines.isEmpty() ? none : lines.getFirst());
        lines.stream().skip(1).forEach(line -> columns.row("", line));
    }
}
