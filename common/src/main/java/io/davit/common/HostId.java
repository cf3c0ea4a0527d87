package io.davit.common;

import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * The identity of a host: 128 random bits, given by the controller at enrolment and never used
 * again. A host's name and address may change hands, its HostId may not.
 *
 * @param value 32 lower-case hex digits
 */
public record HostId(String value) implements Comparable<HostId> {

    private static final Pattern GRAMMAR = Pattern.compile("[0-9a-f]{32}");

    public HostId {
        if (!GRAMMAR.matcher(value).matches()) {
            throw new IllegalArgumentException(
                    "invalid host ID \"%s\"; expected 32 lower-case hex digits"
                            .formatted(Names.printable(value)));
        }
    }

    /** A new identity. */
    public static HostId random(SecureRandom random) {
        byte[] bits = new byte[16];
        random.nextBytes(bits);
        return new HostId(HexFormat.of().formatHex(bits));
    }

    @Override
    public int compareTo(HostId other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
