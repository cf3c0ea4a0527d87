package io.davit.controller.security.access;

import io.davit.controller.security.audit.Actor;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** What an operator may do; each level includes the ones before it. */
public enum AccessLevel {
    /** Looks, sees no secret. */
    VIEWER,
    /** Applies and operates; no secret, no identity. */
    MAINTAINER,
    /** Tokens, hosts, kubeconfigs, destruction. */
    ADMIN;

    /** The level of this name, if there is one. */
    public static Optional<AccessLevel> of(String text) {
        return Arrays.stream(values()).filter(level -> level.text().equals(text)).findFirst();
    }

    /** Whether this level may do what {@code needed} may. */
    public boolean includes(AccessLevel needed) {
        return compareTo(needed) >= 0;
    }

    /** Whether somebody acts at exactly this level. */
    public boolean isThatOf(Actor actor) {
        return text().equals(actor.access());
    }

    /** As people read it. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
