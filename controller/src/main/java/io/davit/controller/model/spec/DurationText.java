package io.davit.controller.model.spec;

import io.davit.common.Names;
import io.davit.controller.model.spec.FieldReader.Found;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads and writes durations as Go does (90s, 1h30m, 1.5h), with days and weeks as well. */
public final class DurationText {

    /** What to write instead of an invalid duration. */
    public static final String EXPECTED =
            "a number and a unit (s, m, h, d or w), such as 90s or 1h30m";

    private static final String ONE =
            "([0-9]{1,9}(?:\\.[0-9]{1,6})?)"
                    + " ?(seconds?|secs?|s|minutes?|mins?|m|hours?|hrs?|h|days?|d|weeks?|w)";
    private static final Pattern PART = Pattern.compile(ONE);
    private static final Pattern WHOLE = Pattern.compile("0|(?:" + ONE + " ?){1,5}");

    private DurationText() {}

    /** Returns the duration, or empty if the text is invalid or has a fraction of a second. */
    public static Optional<Duration> parse(String text) {
        if (!WHOLE.matcher(text).matches()) {
            return Optional.empty();
        }
        BigDecimal seconds =
                PART.matcher(text)
                        .results()
                        .map(part -> new BigDecimal(part.group(1)).multiply(seconds(part.group(2))))
                        .reduce(BigDecimal.ZERO, BigDecimal::add);
        return seconds.stripTrailingZeros().scale() > 0
                ? Optional.empty()
                : Optional.of(Duration.ofSeconds(seconds.longValue()));
    }

    private static BigDecimal seconds(String unit) {
        return BigDecimal.valueOf(
                switch (unit.charAt(0)) {
                    case 's' -> 1;
                    case 'm' -> 60;
                    case 'h' -> 3_600;
                    case 'd' -> 86_400;
                    default -> 604_800;
                });
    }

    /** Returns whole minutes as "5m" and anything else as seconds, such as "90s". */
    public static String of(Duration length) {
        return length.toSecondsPart() == 0 ? length.toMinutes() + "m" : length.toSeconds() + "s";
    }

    /** Returns "5 minutes" or "90 seconds". */
    public static String inWords(Duration length) {
        return length.toSecondsPart() == 0
                ? length.toMinutes() + " minutes"
                : length.toSeconds() + " seconds";
    }

    /** Reads a field, or reports that its value is invalid or outside the inclusive bounds. */
    static Optional<Duration> read(
            Found<String> field,
            String shortest,
            String longest,
            String code,
            ProblemList problems) {
        String shown = "\"" + Names.printable(field.value()) + "\"";
        Optional<Duration> length = parse(field.value());
        if (length.isEmpty()) {
            problems.add(field, code, "invalid duration " + shown, "write " + EXPECTED);
        } else if (length.get().compareTo(parse(shortest).orElseThrow()) < 0
                || length.get().compareTo(parse(longest).orElseThrow()) > 0) {
            problems.add(
                    field,
                    code,
                    "duration " + shown + " is out of range",
                    "write a duration from %s to %s".formatted(shortest, longest));
            return Optional.empty();
        }
        return length;
    }
}
