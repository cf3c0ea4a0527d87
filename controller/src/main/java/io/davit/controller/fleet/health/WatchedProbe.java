package io.davit.controller.fleet.health;

import io.davit.common.ProbeDetails;
import java.time.Duration;

/**
 * A probe that an agent reads again and again.
 *
 * @param name as in the agent's profile; {@link Watched} has those that matter here
 * @param since how long it had been so when it was reported
 * @param failures in a row, up to then
 * @param lastError of the last reading that failed; empty if none did since the agent started
 * @param lastErrorAge how old that was
 * @param details of the last reading
 */
public record WatchedProbe(
        String name,
        ProbeState state,
        Duration since,
        int failures,
        String lastError,
        Duration lastErrorAge,
        ProbeDetails details) {

    public boolean failed() {
        return state == ProbeState.FAILED;
    }
}
