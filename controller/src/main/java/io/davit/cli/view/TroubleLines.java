package io.davit.cli.view;

import io.davit.proto.operator.v1.OperationStep;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reports failures and retries between the milestones. The first few hosts with a problem get a
 * line at once. Further hosts with the same problem are collected into one line.
 */
final class TroubleLines {

    private static final int HOSTS_WITH_OWN_LINE = 3;

    private final Map<String, Set<String>> reported = new HashMap<>();
    private final Map<String, Set<String>> collected = new LinkedHashMap<>();

    /** Returns the line for a step that has entered a new state, if that state is a problem. */
    Optional<String> take(OperationStep step, Instant start, Instant now) {
        String state =
                switch (step.getState()) {
                    case STEP_STATE_FAILED -> "FAILED";
                    case STEP_STATE_BLOCKED -> "BLOCKED";
                    case STEP_STATE_RETRYING -> "retrying";
                    case STEP_STATE_UNKNOWN -> "connection lost";
                    default -> "";
                };
        if (state.isEmpty()) {
            return Optional.empty();
        }
        String host = Steps.host(step);
        String what = Steps.title(step) + Steps.detail(step);
        String problem = state + ": " + Words.withoutHost(what, host);
        var hosts = reported.computeIfAbsent(problem, _ -> new LinkedHashSet<>());
        if (hosts.size() == HOSTS_WITH_OWN_LINE && !hosts.contains(host)) {
            collected.computeIfAbsent(problem, _ -> new LinkedHashSet<>()).add(host);
            return Optional.empty();
        }
        hosts.add(host);
        String remedy = step.getRemedy().isEmpty() ? "" : "\n          → " + step.getRemedy();
        return Optional.of(
                PlainLines.timed(
                        start,
                        Steps.over(step) ? Steps.changedAt(step) : now,
                        "%s: %s: %s%s".formatted(host, state, what, remedy)));
    }

    /** Returns one line per problem for the hosts that were collected since the last call. */
    List<String> flush(Instant start, Instant now) {
        var lines = new ArrayList<String>();
        collected.forEach((problem, hosts) ->
                lines.add(
                        PlainLines.timed(
                                start, now, "also " + Words.names(hosts) + ": " + problem)));
        collected.clear();
        return lines;
    }
}
