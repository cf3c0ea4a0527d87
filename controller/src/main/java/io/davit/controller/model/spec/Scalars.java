package io.davit.controller.model.spec;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Converts the text of a YAML scalar to the type that its field expects. */
final class Scalars {

    private static final Pattern WHOLE = Pattern.compile("-?[0-9]{1,18}");
    private static final Pattern SIZE =
            Pattern.compile("([0-9]{1,6}(?:\\.[0-9]{1,6})?) ?([KMGT])(i?)B?");

    private Scalars() {}

    static Optional<Long> wholeNumber(String text) {
        return WHOLE.matcher(text).matches() ? Optional.of(Long.valueOf(text)) : Optional.empty();
    }

    /** Accepts the booleans of YAML 1.1 too, which Ansible and Kubernetes users are used to. */
    static Optional<Boolean> truth(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "yes", "y", "on" -> Optional.of(true);
            case "false", "no", "n", "off" -> Optional.of(false);
            default -> Optional.empty();
        };
    }

    /**
     * Accepts a number of bytes, or a size as Kubernetes writes it: 8Gi is 2^33, 8G is 8 × 10^9.
     */
    static Optional<Long> bytes(String text) {
        var size = SIZE.matcher(text);
        if (!size.matches()) {
            return wholeNumber(text);
        }
        var unit =
                BigDecimal.valueOf(size.group(3).isEmpty() ? 1_000 : 1_024)
                        .pow("KMGT".indexOf(size.group(2)) + 1);
        return Optional.of(new BigDecimal(size.group(1)).multiply(unit).longValue());
    }
}
