package io.davit.common;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** The URI names (SPIFFE form) that certificates of Davit's own PKI carry, one per certificate. */
public final class Identities {

    private static final int URI_NAME = 6;
    private static final String HOST = "spiffe://davit/host/";
    private static final String OPERATOR = "spiffe://davit/operator/";

    /** Every controller's name. */
    public static final String CONTROLLER = "spiffe://davit/controller";

    private Identities() {}

    public static String ofHost(HostId host) {
        return HOST + host.value();
    }

    public static String ofOperator(String name) {
        if (!Names.isOperatorName(name)) {
            throw new IllegalArgumentException(
                    "invalid operator name \"%s\"; expected at most 63 of the characters a-z, 0-9, '.', '_' and '-'"
                            .formatted(Names.printable(name)));
        }
        return OPERATOR + name;
    }

    /** The URI of a certificate that has exactly one, and no other alternative name at all. */
    public static Optional<String> onlyUri(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            if (names == null || names.size() != 1) {
                return Optional.empty();
            }
            List<?> name = names.iterator().next();
            return Integer.valueOf(URI_NAME).equals(name.get(0))
                            && name.get(1) instanceof String uri
                    ? Optional.of(uri)
                    : Optional.empty();
        } catch (CertificateParsingException e) {
            return Optional.empty();
        }
    }

    /** The host that this URI names, if it names one. */
    public static Optional<HostId> host(String uri) {
        if (!uri.startsWith(HOST)) {
            return Optional.empty();
        }
        try {
            return Optional.of(new HostId(uri.substring(HOST.length())));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** The operator that this URI names, if it names one. */
    public static Optional<String> operator(String uri) {
        if (!uri.startsWith(OPERATOR)) {
            return Optional.empty();
        }
        String name = uri.substring(OPERATOR.length());
        return Names.isOperatorName(name) ? Optional.of(name) : Optional.empty();
    }
}
