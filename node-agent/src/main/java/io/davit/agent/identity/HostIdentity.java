package io.davit.agent.identity;

import io.davit.common.HostId;
import io.davit.common.Identities;
import io.davit.common.Pem;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What makes this host itself to the controller.
 *
 * @param chain leaf first, then the issuing CA
 * @param bundle the roots that controllers are trusted by
 * @param tokenId public part of the token it was won with
 * @param machine where it was won; it is good there only
 */
public record HostIdentity(
        HostId hostId,
        PrivateKey key,
        List<X509Certificate> chain,
        List<X509Certificate> bundle,
        String tokenId,
        Machine machine) {

    public HostIdentity {
        chain = List.copyOf(chain);
        bundle = List.copyOf(bundle);
        if (chain.isEmpty() || bundle.isEmpty()) {
            throw new IllegalArgumentException(
                    "cannot use the stored identity of host "
                            + hostId
                            + ": its certificate chain or CA bundle is empty");
        }
    }

    /**
     * What a controller gave out for our key.
     *
     * @throws IllegalArgumentException if it is for another key or another host
     */
    public static HostIdentity issued(
            HostId hostId,
            KeyPair pair,
            String chainPem,
            String bundlePem,
            String tokenId,
            Machine machine) {
        List<X509Certificate> chain = Pem.certificates(chainPem);
        var leaf = chain.getFirst();
        if (!leaf.getPublicKey().equals(pair.getPublic())) {
            throw new IllegalArgumentException(
                    "the certificate received is not for this host's key");
        }
        if (!Identities.onlyUri(leaf).equals(Optional.of(Identities.ofHost(hostId)))) {
            throw new IllegalArgumentException(
                    "the certificate received does not name host " + hostId);
        }
        return new HostIdentity(
                hostId, pair.getPrivate(), chain, Pem.certificates(bundlePem), tokenId, machine);
    }

    /** The same host with another key and certificate. */
    public HostIdentity next(KeyPair pair, String chainPem, String bundlePem) {
        return issued(hostId, pair, chainPem, bundlePem, tokenId, machine);
    }

    /** When its certificate ends. */
    public Instant end() {
        return chain.getFirst().getNotAfter().toInstant();
    }

    /** Why the certificate cannot be shown at this time, with both times, if that is so. */
    public Optional<String> whyNotValid(Instant now) {
        Instant from = chain.getFirst().getNotBefore().toInstant();
        if (now.isBefore(from)) {
            return Optional.of(
                    "this host's certificate is not valid before %s, but the host's clock says %s; set the clock"
                            .formatted(from, now));
        }
        if (now.isAfter(end())) {
            return Optional.of(
                    "this host's certificate expired at %s, and the host's clock says %s; requesting a new certificate; if the clock is wrong, set it"
                            .formatted(end(), now));
        }
        return Optional.empty();
    }

    @Override
    public String toString() {
        return "host " + hostId;
    }
}
