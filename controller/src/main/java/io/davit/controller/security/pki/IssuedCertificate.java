package io.davit.controller.security.pki;

import io.davit.common.Digests;
import io.davit.common.Pem;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Locale;

/**
 * A certificate that was just signed.
 *
 * @param chain leaf first, then its issuers
 * @param trust which of the controller's own authorities counted then ({@link Generations}); 0 of a
 *     cluster's
 */
public record IssuedCertificate(List<X509Certificate> chain, long trust) {

    /** By an authority of a cluster. */
    public IssuedCertificate(List<X509Certificate> chain) {
        this(chain, 0);
    }

    /** Copies the chain. */
    public IssuedCertificate {
        chain = List.copyOf(chain);
    }

    /** The certificate itself. */
    public X509Certificate leaf() {
        return chain.getFirst();
    }

    /** Its serial number. */
    public String serial() {
        return serialOf(leaf());
    }

    /** When it ends. */
    public Instant notAfter() {
        return leaf().getNotAfter().toInstant();
    }

    /** Leaf first. */
    public String pem() {
        return Pem.ofCertificates(chain);
    }

    /** A certificate's serial number as it is stored and compared: lower-case hex. */
    public static String serialOf(X509Certificate certificate) {
        return certificate.getSerialNumber().toString(16).toLowerCase(Locale.ROOT);
    }

    /** By which the very certificate is known, and not only its number. */
    public static String sha256Of(X509Certificate certificate) {
        return Digests.sha256Hex(Pem.der(certificate));
    }
}
