package io.davit.cli.view;

import io.davit.proto.operator.v1.Blocker;
import io.davit.proto.operator.v1.Plan;
import io.davit.proto.operator.v1.PlannedStep;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Renders warnings and blockers. None is omitted, but a problem that several hosts share is printed
 * once.
 *
 * @param allHosts whether long host lists keep all their names
 */
record PlanProblems(boolean allHosts) {

    /** How {@code PlannedStep.check} starts if the agent's dry run of the step failed. */
    private static final String WOULD_FAIL = "would fail: ";

    private static final int LONGEST_ONE_LINE_WARNING = 100;

    private static final Pattern HOST_PREFIX = Pattern.compile("([a-z0-9.-]+): (.*)");

    /** Returns all sections, each after an empty line. */
    String of(Plan plan) {
        String offline =
                plan.getAwayCount() == 0
                        ? ""
                        : "\nOffline, so not checked or changed: %s\n"
                                .formatted(names(plan.getAwayList()));
        return offline
                + warnings(plan)
                + section("These steps would fail now:", failingSteps(plan))
                + concerns(plan)
                + section("Apply is blocked:", plan.getBlockersList());
    }

    String concerns(Plan plan) {
        return section("This change may break workloads or clients:", plan.getConcernsList());
    }

    String warnings(Plan plan) {
        var hostsByText = new LinkedHashMap<String, Set<String>>();
        for (String warning : plan.getWarningsList()) {
            var prefixed = HOST_PREFIX.matcher(warning);
            if (prefixed.matches()) {
                hostsByText
                        .computeIfAbsent(": " + prefixed.group(2), _ -> new LinkedHashSet<>())
                        .add(prefixed.group(1));
            } else {
                hostsByText.putIfAbsent(warning, new LinkedHashSet<>());
            }
        }
        var text = new StringBuilder(hostsByText.isEmpty() ? "" : "\n");
        hostsByText.forEach(
                (rest, hosts) -> text.append("warning: " + names(hosts) + wrapped(rest) + "\n"));
        return text.toString();
    }

    /** Puts each sentence of a long warning on its own indented line. */
    private static String wrapped(String warning) {
        return warning.length() <= LONGEST_ONE_LINE_WARNING
                ? warning
                : warning.replaceAll("\\. (?=[A-Z])", ".\n  ");
    }

    private static List<Blocker> failingSteps(Plan plan) {
        var failing = new ArrayList<Blocker>();
        for (PlannedStep step : plan.getStepsList()) {
            if (step.getCheck().startsWith(WOULD_FAIL)) {
                String cause = step.getCheck().substring(WOULD_FAIL.length());
                failing.add(
                        Blocker.newBuilder()
                                .setHost(step.getHost())
                                .setCause(Steps.title(step) + ": " + cause)
                                .build());
            }
        }
        return failing;
    }

    private String section(String heading, List<Blocker> blockers) {
        return blockers.isEmpty() ? "" : "\n" + heading + "\n" + blockers(blockers);
    }

    /** Returns a line with the hosts and the cause, and a line with the remedy, per problem. */
    String blockers(List<Blocker> blockers) {
        var alike = new LinkedHashMap<Blocker, List<Blocker>>();
        for (Blocker blocker : blockers) {
            var problem = blocker.toBuilder().clearHost().clearRole().clearStep().build();
            alike.computeIfAbsent(problem, _ -> new ArrayList<>()).add(blocker);
        }
        var text = new StringBuilder();
        alike.forEach((problem, places) -> {
            String place = place(places);
            text.append("  ").append(place);
            text.append(place.isEmpty() ? "" : ": ").append(problem.getCause()).append('\n');
            if (!problem.getRemedy().isEmpty()) {
                text.append("    → ").append(problem.getRemedy()).append('\n');
            }
        });
        return text.toString();
    }

    /**
     * Returns "e1, e2, e3 etcd": the hosts, their common role, and the step of a single blocker.
     */
    private String place(List<Blocker> blockers) {
        var hosts = blockers.stream().map(Blocker::getHost).filter(it -> !it.isEmpty()).distinct();
        var roles = blockers.stream().map(Blocker::getRole).distinct().toList();
        return Stream.of(
                        names(hosts.toList()),
                        roles.size() == 1 ? roles.getFirst() : "",
                        blockers.size() == 1 ? blockers.getFirst().getStep() : "")
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining(" "));
    }

    private String names(Collection<String> hosts) {
        return allHosts ? String.join(", ", hosts) : Words.names(hosts);
    }
}
