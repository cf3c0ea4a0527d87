package io.davit.controller.fleet.session;

import com.google.protobuf.util.Durations;
import java.time.Duration;
import java.time.Instant;

/**
 * Times that a host says, none further away than a hundred years: so they can be added, shown and
 * stored like any other, and what is beyond is wrong by a hundred years as well.
 */
final class ForeignTime {

    private static final Duration LONGEST = Duration.ofDays(36_500);
    private static final long FIRST = Instant.parse("1926-01-01T00:00:00Z").toEpochMilli();
    private static final long LAST = Instant.parse("2126-01-01T00:00:00Z").toEpochMilli();

    private ForeignTime() {}

    static Instant instant(long epochMillis) {
        return Instant.ofEpochMilli(Math.clamp(epochMillis, FIRST, LAST));
    }

    /** Unsigned on the wire: what is too large comes as a negative one. */
    static Duration length(long millis) {
        return millis < 0 || millis > LONGEST.toMillis() ? LONGEST : Duration.ofMillis(millis);
    }

    static Duration length(com.google.protobuf.Duration said) {
        return Durations.isValid(said) ? length(Math.max(0, Durations.toMillis(said))) : LONGEST;
    }
}
