package io.davit.common;

/**
 * Identifies the source code of the running program, so that two builds of one version can be told
 * apart. The ID is the first 12 digits of the Git tree hash of the sources. {@code install/package}
 * writes it into the launchers, because older agents reject an upgrade that contains a file they do
 * not know.
 */
public final class SourceId {

    private SourceId() {}

    /** Returns the ID, or "unknown" if no packaged launcher started this program. */
    public static String current() {
        return System.getProperty("davit.source", "unknown");
    }

    /**
     * Formats a version with its source ID: {@code 0.1.0 (source 0123456789ab)}.
     *
     * @param sourceId empty for an older controller that does not report one
     */
    public static String describe(String version, String sourceId) {
        return sourceId.isEmpty() ? version : "%s (source %s)".formatted(version, sourceId);
    }
}
