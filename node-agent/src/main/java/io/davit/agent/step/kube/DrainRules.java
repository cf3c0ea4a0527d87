package io.davit.agent.step.kube;

import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * What a drain does about Pods that do not leave.
 *
 * @param timeout after which they count as blocked
 * @param graceSeconds that each Pod gets to end; empty: its own
 * @param patient somebody has set the timeout: it counts also for a budget that has no room, which
 *     an operator may lift
 */
record DrainRules(
        Duration timeout, Optional<Integer> graceSeconds, OnBlocked onBlocked, boolean patient) {

    private static final Duration UNTIL_FORCE = Duration.ofSeconds(30);

    enum OnBlocked {
        /** The drain fails, and names them. */
        STOP,
        /** They stay. */
        SKIP,
        /** They are deleted. */
        FORCE
    }

    /** Of the action node-drain. */
    static DrainRules usual(Map<String, String> arguments, Duration deadline) {
        return "true".equals(arguments.get("force"))
                ? new DrainRules(UNTIL_FORCE, Optional.empty(), OnBlocked.FORCE, false)
                : new DrainRules(deadline, Optional.empty(), OnBlocked.STOP, false);
    }

    /** Of the action node-evict, whose arguments are held to their grammars. */
    static DrainRules given(Map<String, String> arguments) {
        return new DrainRules(
                Duration.ofSeconds(Long.parseLong(arguments.getOrDefault("timeout", ""))),
                Optional.of(arguments.getOrDefault("grace", ""))
                        .filter(it -> !it.isEmpty())
                        .map(Integer::valueOf),
                OnBlocked.valueOf(
                        arguments.getOrDefault("on-blocked", "").toUpperCase(Locale.ROOT)),
                true);
    }

    boolean stops() {
        return onBlocked == OnBlocked.STOP;
    }

    boolean skips() {
        return onBlocked == OnBlocked.SKIP;
    }

    boolean forces() {
        return onBlocked == OnBlocked.FORCE;
    }
}
