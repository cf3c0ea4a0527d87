package io.davit.agent.link;

import io.davit.common.Backoff;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Counts failed connection attempts, and picks a random delay below the exponential backoff (full
 * jitter), so that agents that lost their controller together do not reconnect together.
 */
public final class JitteredBackoff {

    private static final Backoff LIMIT = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(1));
    private static final long MIN_MILLIS = 100;

    private final RandomGenerator random;
    private int failures;

    public JitteredBackoff(RandomGenerator random) {
        this.random = random;
    }

    /** Counts a failure and returns the delay before the next attempt. */
    public Duration next() {
        failures++;
        return Duration.ofMillis(random.nextLong(MIN_MILLIS, LIMIT.delay(failures).toMillis() + 1));
    }

    /** Returns the number of failures since the last success. */
    public int failures() {
        return failures;
    }

    /** Records a success. */
    public void reset() {
        failures = 0;
    }
}
