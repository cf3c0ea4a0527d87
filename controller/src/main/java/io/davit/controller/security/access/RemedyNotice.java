package io.davit.controller.security.access;

import io.grpc.Metadata;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Tells an operator's command, beside a refusal, what a person can do. */
public final class RemedyNotice {

    private static final Metadata.Key<byte[]> KEY =
            Metadata.Key.of("davit-remedy-bin", Metadata.BINARY_BYTE_MARSHALLER);

    private RemedyNotice() {}

    static Metadata of(String remedy) {
        var trailers = new Metadata();
        trailers.put(KEY, remedy.getBytes(StandardCharsets.UTF_8));
        return trailers;
    }

    /** What came with a refusal; empty where the controller knows nothing better than anybody. */
    public static Optional<String> in(Metadata trailers) {
        return Optional.ofNullable(trailers.get(KEY))
                .map(text -> new String(text, StandardCharsets.UTF_8));
    }
}
