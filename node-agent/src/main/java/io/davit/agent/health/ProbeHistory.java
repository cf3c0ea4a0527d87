package io.davit.agent.health;

import io.davit.common.ProbeDetails;
import io.davit.proto.agent.v1.ProbeState;
import io.davit.proto.agent.v1.WatchedProbe;
import java.time.Duration;

/**
 * What a probe said up to now.
 *
 * <pre>
 *              success                  second failure in a row
 *   UNKNOWN ────────────▶ OK ─────────────────────────────────▶ FAILED
 *      │                   ▲──────────────── success ──────────────┘ ▲
 *      └──────────────────── second failure in a row ────────────────┘
 * </pre>
 *
 * One failure may be a hiccup: a garbage collection, an election, a packet lost. Two readings in a
 * row that fail are a few seconds apart. One success is proof, since nothing answers by chance.
 */
final class ProbeHistory {

    private static final int FAILURES_THAT_COUNT = 2;

    /** What is worth a report at once when it differs. */
    record Notable(ProbeState state, ProbeDetails details) {}

    private final String probe;
    private ProbeState state = ProbeState.PROBE_STATE_UNSPECIFIED;
    private long since;
    private int failures;
    private String lastError = "";
    private long lastErrorAt;
    private ProbeDetails details = ProbeDetails.NONE;

    /**
     * @param now of the monotonic clock, in nanoseconds, here and below
     */
    ProbeHistory(String probe, long now) {
        this.probe = probe;
        this.since = now;
    }

    void take(ProbeReading reading, long now) {
        details = reading.details();
        if (reading.ok()) {
            failures = 0;
            turn(ProbeState.PROBE_STATE_OK, now);
            return;
        }
        failures++;
        lastError = reading.error();
        lastErrorAt = now;
        if (failures >= FAILURES_THAT_COUNT) {
            turn(ProbeState.PROBE_STATE_FAILED, now);
        }
    }

    private void turn(ProbeState next, long now) {
        if (next != state) {
            state = next;
            since = now;
        }
    }

    /** It failed, and it takes another reading to tell whether that counts. */
    boolean inDoubt() {
        return failures > 0 && failures < FAILURES_THAT_COUNT;
    }

    WatchedProbe message(long now) {
        return WatchedProbe.newBuilder()
                .setProbe(probe)
                .setState(state)
                .setSinceMs(Duration.ofNanos(now - since).toMillis())
                .setFailures(failures)
                .setLastError(lastError)
                .setLastErrorMs(
                        lastError.isEmpty() ? 0 : Duration.ofNanos(now - lastErrorAt).toMillis())
                .setDetails(ProbeToWire.details(details))
                .build();
    }

    Notable notable() {
        // The database size changes all the time, so it waits for the next regular report.
        return new Notable(
                state,
                details instanceof ProbeDetails.EtcdNumbers it
                        ? new ProbeDetails.EtcdNumbers(
                                it.hasLeader(), it.isLeader(), it.isLearner(), 0, 0, 0)
                        : details);
    }
}
