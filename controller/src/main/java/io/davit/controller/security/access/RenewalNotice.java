package io.davit.controller.security.access;

import io.grpc.Metadata;

/**
 * Tells an operator's command, beside any answer, that its credential is of authorities that are to
 * end: it is to renew it before it ends itself.
 */
public final class RenewalNotice {

    private static final Metadata.Key<String> KEY =
            Metadata.Key.of("davit-credential", Metadata.ASCII_STRING_MARSHALLER);

    private RenewalNotice() {}

    static void addTo(Metadata trailers) {
        trailers.put(KEY, "renew");
    }

    /** Whether an answer came with it. */
    public static boolean isIn(Metadata trailers) {
        return trailers.containsKey(KEY);
    }
}
