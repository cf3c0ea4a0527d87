package io.davit.controller.model.spec;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/**
 * How the Pods of a node leave before its turn.
 *
 * @param timeout after which those that are still there count as blocked
 * @param grace that each gets to end, in place of its own; empty: its own
 * @param rebootsOnly they stay where only k3s restarts
 */
public record DrainSettings(
        Duration timeout, Optional<Duration> grace, OnBlocked onBlocked, boolean rebootsOnly) {

    /** What becomes of Pods that do not leave. */
    public enum OnBlocked {
        /** The operation ends, and names them. */
        STOP,
        /** They stay, and run on while k3s restarts. A reboot would end them, so it stops. */
        SKIP,
        /** They are deleted, whatever their PodDisruptionBudgets say. */
        FORCE;

        /** As written in the spec, and said to agents. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The same where no Pod can stay. */
    public DrainSettings beforeReboot() {
        return onBlocked == OnBlocked.SKIP
                ? new DrainSettings(timeout, grace, OnBlocked.STOP, rebootsOnly)
                : this;
    }
}
