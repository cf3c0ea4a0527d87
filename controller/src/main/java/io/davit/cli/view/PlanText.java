package io.davit.cli.view;

import io.davit.controller.engine.ports.HealthCheck;
import io.davit.proto.operator.v1.Blocker;
import io.davit.proto.operator.v1.Plan;
import io.davit.proto.operator.v1.PlannedStep;
import io.davit.proto.operator.v1.Problem;
import java.util.List;

/** Renders a plan: a summary that fits one screen, and then the steps if they are wanted. */
public final class PlanText {

    private static final int MOST_STEPS_OF_SMALL_PLAN = 20;
    private static final int MOST_LINES_OF_SMALL_PLAN = 60;

    private PlanText() {}

    /** Returns the summary and all steps. */
    public static String of(Plan plan) {
        return of(plan, true);
    }

    /** Returns the summary. The steps follow if {@code verbose} is set or the plan is small. */
    public static String of(Plan plan, boolean verbose) {
        var text =
                new StringBuilder(
                        "Cluster %s, generation %d\n"
                                .formatted(plan.getCluster(), plan.getGeneration()));
        versions(plan, text);
        if (plan.getStepsCount() > 0) {
            text.append('\n').append(impact(plan));
        } else if (plan.getNewBindingsCount()
                        + plan.getBlockersCount()
                        + plan.getAwayCount()
                        + plan.getRemovalsCount()
                == 0) {
            text.append("Nothing to do: the cluster matches the spec.\n");
        }
        String actions = PlanActions.of(plan);
        text.append(actions.isEmpty() ? "" : "\n" + actions);
        var tables = new PlanTables(plan, verbose);
        text.append(tables.specChanges());
        outline(plan, text);
        text.append(tables.bindings()).append(tables.removals()).append(tables.volumes());
        text.append(new PlanProblems(verbose).of(plan));
        if (plan.getStepsCount() > 0) {
            steps(plan, verbose, text);
        }
        return text.toString();
    }

    /** Returns the lines that state the downtime and the data loss. */
    private static String impact(Plan plan) {
        return PlanImpact.of(plan);
    }

    /** Returns what a user must see even if the approval was given on the command line. */
    public static String notices(Plan plan, boolean verbose) {
        var tables = new PlanTables(plan, verbose);
        var problems = new PlanProblems(verbose);
        return (impact(plan)
                        + tables.bindings()
                        + tables.volumes()
                        + problems.warnings(plan)
                        + problems.concerns(plan))
                .strip();
    }

    /** Returns whether these blockers describe a cluster that matches its spec and is unhealthy. */
    static boolean isHealthCheck(List<Blocker> blockers) {
        return !blockers.isEmpty()
                && blockers.stream().allMatch(it -> it.getStep().equals(HealthCheck.STEP));
    }

    /** Returns the hosts and nodes that the plan removes. */
    public static String removals(Plan plan) {
        return new PlanTables(plan, true).removals().stripLeading();
    }

    private static void outline(Plan plan, StringBuilder text) {
        if (plan.getOutlineCount() > 0) {
            boolean reboots =
                    plan.getStepsList().stream().anyMatch(step -> step.getKind().equals("Reboot"));
            text.append(reboots ? "\nReboot\n" : "\nUpgrade\n");
            plan.getOutlineList().forEach(line -> text.append("  ").append(line).append('\n'));
        }
    }

    private static void steps(Plan plan, boolean verbose, StringBuilder text) {
        long hosts =
                plan.getStepsList().stream()
                        .map(PlannedStep::getHost)
                        .filter(host -> !host.isEmpty())
                        .distinct()
                        .count();
        text.append(
                "\n%s on %s"
                        .formatted(
                                Words.count(plan.getStepsCount(), "step"),
                                Words.count(hosts, "host")));
        if (!verbose && !isSmall(plan)) {
            text.append(". Add --verbose to see every step and diff.\n");
            return;
        }
        text.append(":\n").append(PlanSteps.of(plan));
        if (plan.getBlockersCount() > 0) {
            text.append("\nApply is blocked; the reasons are listed above the steps.\n");
        }
    }

    private static boolean isSmall(Plan plan) {
        return plan.getStepsCount() <= MOST_STEPS_OF_SMALL_PLAN
                && PlanSteps.of(plan).lines().count() <= MOST_LINES_OF_SMALL_PLAN;
    }

    private static void versions(Plan plan, StringBuilder text) {
        if (!plan.getK3SVersion().isEmpty()) {
            text.append("K3s ")
                    .append(plan.getK3SVersion())
                    .append(inBrackets(plan.getK3SVersionNote()))
                    .append(", etcd ")
                    .append(plan.getEtcdVersion())
                    .append(inBrackets(plan.getEtcdVersionNote()))
                    .append('\n');
        }
    }

    private static String inBrackets(String note) {
        return note.isEmpty() ? "" : " (" + note + ")";
    }

    /** Returns the reasons for a refusal, without a final line break. */
    public static String refused(List<Blocker> blockers) {
        return (isHealthCheck(blockers)
                        ? "The cluster matches the spec, but it is not healthy, and apply cannot"
                                + " repair this:\n"
                        : "Refused; nothing was changed:\n")
                + blockers(blockers).stripTrailing();
    }

    /** Returns each cause with its remedy. A cause that several hosts share is printed once. */
    public static String blockers(List<Blocker> blockers) {
        return blockers(blockers, false);
    }

    /** Like {@link #blockers(List)}; with {@code allHosts}, host lists are never shortened. */
    public static String blockers(List<Blocker> blockers, boolean allHosts) {
        return new PlanProblems(allHosts).blockers(blockers);
    }

    /** Problems of a spec: {@code file:line:column path: message}, and the remedy below. */
    public static String problems(List<Problem> problems) {
        var text = new StringBuilder();
        for (Problem problem : problems) {
            text.append(problem.getFile());
            if (problem.getLine() > 0) {
                text.append(':').append(problem.getLine()).append(':').append(problem.getColumn());
            }
            text.append("  ").append(problem.getPath().isEmpty() ? "" : problem.getPath() + ": ");
            text.append(problem.getMessage()).append('\n');
            if (!problem.getRemedy().isEmpty()) {
                text.append("    → ").append(problem.getRemedy()).append('\n');
            }
        }
        return text.toString();
    }
}
