package io.davit.agent.health;

import io.davit.common.ProbeDetails;

/** A probe's answer is no. The message is the reason in one line. */
final class ProbeFailedException extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient ProbeDetails details;

    ProbeFailedException(String why) {
        this(why, ProbeDetails.NONE);
    }

    ProbeFailedException(String why, ProbeDetails details) {
        super(why);
        this.details = details;
    }

    ProbeDetails details() {
        return details;
    }
}
