package io.davit.controller.model.version;

/**
 * What speaks against going on with a version that runs.
 *
 * @param program "k3s" or "etcd"
 * @param text in one line for people
 * @param remedy what to do
 */
public record VersionConcern(String program, Kind kind, String text, String remedy) {

    /** How much it matters. */
    public enum Kind {
        /** Nobody mends this minor version any more. */
        UNSUPPORTED("unsupported"),
        /** Security holes are known, and mended in a newer patch. */
        KNOWN_HOLES("known-holes"),
        /** A newer patch is published. */
        NEWER_PATCH("newer-patch");

        private final String text;

        Kind(String text) {
            this.text = text;
        }

        /** As metrics have it. */
        public String text() {
            return text;
        }
    }
}
