package io.davit.controller.security.pki;

import java.time.Instant;
import java.util.List;
import java.util.Set;

/**
 * Everything a certificate says, but for its key and its issuer.
 *
 * @param organizations to Kubernetes, the groups of a user
 * @param uris at most one, by our own rule for identities
 * @param ipAddresses literals, IPv4 or IPv6
 * @param usages key usages, always critical
 * @param authority whether it may sign others
 */
public record CertificateTemplate(
        String commonName,
        List<String> organizations,
        List<String> uris,
        List<String> dnsNames,
        List<String> ipAddresses,
        Set<Purpose> purposes,
        Set<Usage> usages,
        boolean authority,
        Instant notBefore,
        Instant notAfter) {

    public CertificateTemplate {
        organizations = List.copyOf(organizations);
        uris = List.copyOf(uris);
        dnsNames = List.copyOf(dnsNames);
        ipAddresses = List.copyOf(ipAddresses);
        purposes = Set.copyOf(purposes);
        usages = Set.copyOf(usages);
    }

    /** Extended key usages. */
    public enum Purpose {
        SERVER,
        CLIENT
    }

    /** Key usages. */
    public enum Usage {
        DIGITAL_SIGNATURE,
        KEY_ENCIPHERMENT,
        SIGN_CERTIFICATES,
        SIGN_REVOCATIONS
    }

    public static CertificateTemplate authority(
            String commonName, Set<Usage> usages, Instant notBefore, Instant notAfter) {
        return authority(commonName, Set.of(), usages, notBefore, notAfter);
    }

    /**
     * @param purposes of what it may sign; empty: any
     */
    static CertificateTemplate authority(
            String commonName,
            Set<Purpose> purposes,
            Set<Usage> usages,
            Instant notBefore,
            Instant notAfter) {
        return new CertificateTemplate(
                commonName,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                purposes,
                usages,
                true,
                notBefore,
                notAfter);
    }
}
