package io.davit.agent.health;

import io.davit.common.ProbeDetails;

/**
 * One reading of a probe.
 *
 * @param error why it is not ok, in one line; empty if it is
 * @param details may be there either way
 */
public record ProbeReading(boolean ok, String error, ProbeDetails details) {

    /** It is ok. */
    public static ProbeReading ok(ProbeDetails details) {
        return new ProbeReading(true, "", details);
    }

    /** It is not, and nothing else is known. */
    public static ProbeReading failed(String error) {
        return new ProbeReading(false, error, ProbeDetails.NONE);
    }
}
