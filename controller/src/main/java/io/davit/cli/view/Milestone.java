package io.davit.cli.view;

import io.davit.proto.operator.v1.OperationStep;
import io.davit.proto.operator.v1.PlannedStep;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Tracks one goal of an operation, such as "the workers are ready", across its hosts. */
final class Milestone {

    /** Up to this many hosts get a line each. */
    private static final int FEW_HOSTS = 5;

    /** When a milestone prints a line. */
    enum Report {
        /** When the first host begins. */
        FIRST_BEGINS,
        /** When each host begins; with many hosts, only when the first begins. */
        EACH_BEGINS,
        /** When the last host is done. */
        ALL_DONE,
        /** When each host is done; with many hosts, after each fifth of them. */
        EACH_DONE,
        /** Like {@link #EACH_DONE}, but always as a count. */
        COUNT_DONE
    }

    /**
     * Steps with the same goal form one milestone.
     *
     * @param text the line; {@code HOSTS} stands for the host names
     * @param countText the line for a count; {@code COUNT} stands for "3 of 10"
     */
    record Goal(Report report, String text, String countText) {
        Goal(Report report, String text) {
            this(report, text, "");
        }
    }

    private final Goal goal;
    private final Set<String> hosts = new LinkedHashSet<>();
    private final Set<String> begun = new HashSet<>();
    private final Map<String, Set<String>> pendingSteps = new HashMap<>();

    Milestone(Goal goal) {
        this.goal = goal;
    }

    void add(PlannedStep step) {
        hosts.add(step.getHost());
        pendingSteps.computeIfAbsent(step.getHost(), _ -> new HashSet<>()).add(step.getId());
    }

    /** Returns whether lines are about the start of a step, not about its end. */
    boolean announces() {
        return goal.report() == Report.FIRST_BEGINS || goal.report() == Report.EACH_BEGINS;
    }

    /** Returns the line that the new state of a step causes. A repeated state causes none. */
    Optional<String> take(OperationStep step) {
        return announces() ? begin(step) : finish(step);
    }

    private Optional<String> begin(OperationStep step) {
        String host = step.getStep().getHost();
        if (!(Steps.inHand(step) || Steps.well(step)) || !begun.add(host)) {
            return Optional.empty();
        }
        if (goal.report() == Report.EACH_BEGINS && hosts.size() <= FEW_HOSTS) {
            return line(host);
        }
        return begun.size() == 1 ? line(Words.names(hosts)) : Optional.empty();
    }

    private Optional<String> finish(OperationStep step) {
        String host = step.getStep().getHost();
        Set<String> pending = pendingSteps.get(host);
        if (pending == null
                || !Steps.well(step)
                || !pending.remove(Steps.id(step))
                || !pending.isEmpty()) {
            return Optional.empty();
        }
        pendingSteps.remove(host);
        int all = hosts.size();
        int done = all - pendingSteps.size();
        if (goal.report() == Report.ALL_DONE) {
            return done == all ? line(Words.names(hosts)) : Optional.empty();
        }
        if (goal.report() == Report.EACH_DONE && all <= FEW_HOSTS) {
            return line(host);
        }
        return done * FEW_HOSTS / all > (done - 1) * FEW_HOSTS / all
                ? Optional.of(goal.countText().replace("COUNT", done + " of " + all))
                : Optional.empty();
    }

    private Optional<String> line(String names) {
        return Optional.of(goal.text().replace("HOSTS", names));
    }
}
