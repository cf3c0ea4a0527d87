package io.davit.controller.cluster.credentials;

import io.davit.common.Digests;
import io.davit.common.Keys;
import io.davit.common.Pem;
import io.davit.common.Secret;
import io.davit.controller.plan.material.MaterialNames;
import io.davit.controller.security.pki.Authority;
import io.davit.controller.security.pki.CertificateTemplate;
import io.davit.controller.security.pki.CertificateTemplate.Usage;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;

/**
 * Everything a new cluster gets: its etcd and etcd peer CAs (whose keys never leave the
 * controller), the k3s CAs that are placed before first boot (one self-signed P-256 certificate
 * each, used by k3s as they are), the service account key, and the tokens' passwords.
 */
record NewMaterial(Map<String, String> openValues, Map<String, Secret> secrets) {

    private static final String K3S_CLIENT_CA = "client-ca";

    private static final Duration LIFE = Duration.ofDays(3650);
    private static final Duration BACKDATE = Duration.ofHours(24);
    private static final int PASSWORD_BYTES = 32;
    private static final String SIGNING = "signing/";

    /** As openssl makes them for k3s; kubelets and the apiserver accept them. */
    private static final Set<Usage> K3S_USAGES =
            Set.of(Usage.DIGITAL_SIGNATURE, Usage.KEY_ENCIPHERMENT, Usage.SIGN_CERTIFICATES);

    private static final Set<Usage> ETCD_USAGES =
            Set.of(Usage.SIGN_CERTIFICATES, Usage.SIGN_REVOCATIONS);

    NewMaterial {
        openValues = Map.copyOf(openValues);
        secrets = Map.copyOf(secrets);
    }

    /** The name of a value that there is in several versions. */
    static String versioned(String name, int version) {
        return version == 1 ? name : name + "." + version;
    }

    /** Where an issuer's key is kept; no content may refer to one of our own. */
    static String signingKey(String issuer, int version) {
        return issuer.equals(MaterialNames.K3S_CLIENT_ISSUER)
                ? MaterialNames.k3sKey(K3S_CLIENT_CA)
                : versioned(SIGNING + issuer, version);
    }

    /** Where the certificate is that the version before has made for an issuer of etcd's. */
    static String bridge(String issuer, int version) {
        return versioned(SIGNING + issuer + ".crt", version);
    }

    /** Where an issuer's certificate is kept; empty if there is no such issuer. */
    static Optional<String> certificate(String issuer) {
        return switch (issuer) {
            case MaterialNames.ETCD_ISSUER -> Optional.of(MaterialNames.ETCD_CA);
            case MaterialNames.ETCD_PEER_ISSUER -> Optional.of(MaterialNames.ETCD_PEER_CA);
            case MaterialNames.K3S_CLIENT_ISSUER ->
                    Optional.of(MaterialNames.k3sCertificate(K3S_CLIENT_CA));
            default -> Optional.empty();
        };
    }

    static boolean isSigningKey(String name) {
        return name.startsWith(SIGNING);
    }

    static NewMaterial of(String cluster, Instant now, SecureRandom random) {
        Map<String, String> open = new HashMap<>();
        Map<String, Secret> secret = new HashMap<>();
        Authority etcd = authority(cluster + " etcd CA", ETCD_USAGES, now, random);
        open.put(MaterialNames.ETCD_CA, Pem.ofCertificate(etcd.certificate()));
        secret.put(signingKey(MaterialNames.ETCD_ISSUER, 1), Pem.ofPrivateKey(etcd.key()));
        Authority peer = authority(cluster + " etcd peer CA", ETCD_USAGES, now, random);
        open.put(MaterialNames.ETCD_PEER_CA, Pem.ofCertificate(peer.certificate()));
        secret.put(signingKey(MaterialNames.ETCD_PEER_ISSUER, 1), Pem.ofPrivateKey(peer.key()));
        for (String name : MaterialNames.K3S_CAS) {
            Authority k3s = authority(cluster + " k3s " + name, K3S_USAGES, now, random);
            String pem = Pem.ofCertificate(k3s.certificate());
            open.put(MaterialNames.k3sCertificate(name), pem);
            secret.put(MaterialNames.k3sKey(name), Pem.ofPrivateKey(k3s.key()));
            if (name.equals("server-ca")) {
                // a K10 token carries the SHA-256 of exactly these bytes
                open.put(MaterialNames.K3S_SERVER_CA_HASH, Digests.sha256Hex(pem));
            }
        }
        secret.put(MaterialNames.K3S_SERVICE_KEY, serviceKey(random));
        secret.put(MaterialNames.K3S_SERVER_PASSWORD, password(random));
        secret.put(MaterialNames.K3S_AGENT_PASSWORD, password(random));
        return new NewMaterial(open, secret);
    }

    /**
     * The next version of what only servers and members know.
     *
     * @param version that it is
     * @param before the authorities of the version before, by issuer; each signs the one that
     *     follows it, so that who trusts only the one before trusts both
     */
    static NewMaterial ofServers(
            String cluster,
            int version,
            Map<String, Authority> before,
            Instant now,
            SecureRandom random) {
        Map<String, String> open = new HashMap<>();
        Map<String, Secret> secret = new HashMap<>();
        before.forEach((issuer, signer) -> {
            String name = "%s %s CA %d".formatted(cluster, issuer.replace('-', ' '), version);
            Authority next = authority(name, ETCD_USAGES, now, random);
            var bridge =
                    signer.sign(
                            CertificateTemplate.authority(
                                    name, ETCD_USAGES, now.minus(BACKDATE), now.plus(LIFE)),
                            next.certificate().getPublicKey());
            open.put(
                    versioned(certificate(issuer).orElseThrow(), version),
                    Pem.ofCertificate(next.certificate()));
            open.put(bridge(issuer, version), Pem.ofCertificate(bridge));
            secret.put(signingKey(issuer, version), Pem.ofPrivateKey(next.key()));
        });
        secret.put(versioned(MaterialNames.K3S_SERVER_PASSWORD, version), password(random));
        return new NewMaterial(open, secret);
    }

    private static Authority authority(
            String commonName, Set<Usage> usages, Instant now, SecureRandom random) {
        return Authority.selfSigned(
                CertificateTemplate.authority(
                        commonName, usages, now.minus(BACKDATE), now.plus(LIFE)),
                Keys.newP256(random),
                random);
    }

    /** PKCS#1, the only form that k3s is known to take for this file. */
    private static Secret serviceKey(SecureRandom random) {
        try {
            var generator = KeyPairGenerator.getInstance("RSA");
            generator.initialize(2048, random);
            KeyPair pair = generator.generateKeyPair();
            byte[] pkcs1 =
                    PrivateKeyInfo.getInstance(pair.getPrivate().getEncoded())
                            .parsePrivateKey()
                            .toASN1Primitive()
                            .getEncoded();
            return Secret.ofText(Pem.encode("RSA PRIVATE KEY", pkcs1));
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("cannot generate an RSA key", e);
        }
    }

    /** Of a token: 256 bits in hex. */
    static Secret password(SecureRandom random) {
        return Secret.ofText(
                HexFormat.of().formatHex(Secret.random(random, PASSWORD_BYTES).reveal()));
    }
}
