package io.davit.cli.common;

import com.google.protobuf.Timestamp;
import io.davit.cli.client.CliException;
import io.davit.cli.client.ExitCode;
import io.davit.cli.view.Lengths;
import io.davit.controller.model.spec.DurationText;
import java.time.Duration;
import java.time.Instant;

/** Durations as people type them, points in time as they read them. */
public final class Times {

    private Times() {}

    /** Reads a duration as specs have it, such as {@code 90s}, {@code 1h30m} or {@code 7d}. */
    public static Duration parse(String text) {
        return DurationText.parse(text)
                .orElseThrow(() ->
                        new CliException(
                                ExitCode.USAGE,
                                "invalid duration \"" + text + "\"",
                                "expected " + DurationText.EXPECTED));
    }

    /** "in 59m", "3m ago", or "-" for never. */
    public static String relative(Timestamp at, Instant now) {
        if (at.getSeconds() == 0) {
            return "-";
        }
        long seconds = at.getSeconds() - now.getEpochSecond();
        String length = Lengths.of(seconds);
        return seconds >= 0 ? "in " + length : length + " ago";
    }

    /** Formats a past time, such as "3m ago". A time that is ahead of this clock is "0s ago". */
    public static String ago(Timestamp at, Instant now) {
        return at.getSeconds() >= now.getEpochSecond() ? "0s ago" : relative(at, now);
    }
}
