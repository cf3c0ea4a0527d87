package io.davit.controller.security.audit;

import java.time.Instant;

/**
 * One row of the chain.
 *
 * @param sequence counts from 1 without a gap
 * @param at when, by the controller's clock
 * @param argumentsSha256 SHA-256 of the arguments, lower-case hex
 * @param result "ok", or why it was denied; "denied (12 times)" where several were folded into one
 * @param previousMac mac of the row before; 64 zeros in the first
 * @param mac HMAC-SHA-256 over prev and all fields above, lower-case hex
 */
public record AuditRow(
        long sequence,
        Instant at,
        String actor,
        String access,
        String address,
        String method,
        String target,
        String argumentsSha256,
        String result,
        String previousMac,
        String mac) {

    static final String FIRST_PREV = "0".repeat(64);

    /** What the mac covers; each field with its length, so that no two rows read alike. */
    String covered() {
        var text = new StringBuilder();
        for (String field :
                new String[] {
                    previousMac,
                    Long.toString(sequence),
                    at.toString(),
                    actor,
                    access,
                    address,
                    method,
                    target,
                    argumentsSha256,
                    result
                }) {
            text.append(field.length()).append(':').append(field).append('\n');
        }
        return text.toString();
    }

    AuditRow withMac(String value) {
        return new AuditRow(
                sequence,
                at,
                actor,
                access,
                address,
                method,
                target,
                argumentsSha256,
                result,
                previousMac,
                value);
    }
}
