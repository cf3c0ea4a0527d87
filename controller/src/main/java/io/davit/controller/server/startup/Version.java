package io.davit.controller.server.startup;

import io.davit.common.Resources;

/** The version that was built. */
public final class Version {

    private Version() {}

    /** Such as {@code 0.1.0}. */
    public static String current() {
        return Resources.text(Version.class, "version.txt").strip();
    }
}
