package io.davit.controller.artifact.http;

import io.davit.common.Names;
import java.security.InvalidAlgorithmParameterException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/**
 * The reason why a TLS connection failed.
 *
 * @param message the cause and its remedy
 * @param permanent whether the server's certificate was rejected, so that a retry cannot help
 */
public record TlsFailure(String message, boolean permanent) {

    private static final int DEEPEST_CAUSE = 20;

    /** Returns the TLS failure behind this exception, or empty if it has another cause. */
    static Optional<TlsFailure> of(Throwable failure, Optional<CaBundle> trusted) {
        List<Throwable> causes =
                Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                        .limit(DEEPEST_CAUSE)
                        .toList();
        if (has(causes, CertificateExpiredException.class)
                || has(causes, CertificateNotYetValidException.class)) {
            return rejected(
                    "has expired or is not valid yet; check this machine's clock, or renew the"
                            + " certificate");
        }
        // An empty trust store is reported as an invalid parameter.
        if (has(causes, CertPathBuilderException.class)
                || has(causes, CertPathValidatorException.class)
                || (trusted.isEmpty() && has(causes, InvalidAlgorithmParameterException.class))) {
            return rejected(
                    trusted.map(it -> "is not signed by a CA in " + it.file() + "; " + it.remedy())
                            .orElse(
                                    "cannot be verified, because this machine has no CA bundle;"
                                            + " install ca-certificates, or set SSL_CERT_FILE"));
        }
        String detail = Names.printable(String.valueOf(causes.getLast().getMessage()));
        if (has(causes, CertificateException.class)) {
            return rejected(
                    "was rejected (%s); use a host name that the certificate contains"
                            .formatted(detail));
        }
        return has(causes, SSLException.class)
                ? Optional.of(
                        new TlsFailure(
                                "TLS failed (%s); check that the server offers TLS 1.2 or newer on this port"
                                        .formatted(detail),
                                false))
                : Optional.empty();
    }

    private static boolean has(List<Throwable> causes, Class<? extends Exception> kind) {
        return causes.stream().anyMatch(kind::isInstance);
    }

    private static Optional<TlsFailure> rejected(String why) {
        return Optional.of(new TlsFailure("the server's TLS certificate " + why, true));
    }
}
