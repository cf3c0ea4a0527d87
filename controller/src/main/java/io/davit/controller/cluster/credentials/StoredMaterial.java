package io.davit.controller.cluster.credentials;

import io.davit.common.Digests;
import io.davit.common.Pem;
import io.davit.common.Secret;
import io.davit.controller.plan.material.AgentToken;
import io.davit.controller.plan.material.Content;
import io.davit.controller.plan.material.MaterialNames;
import io.davit.controller.plan.material.ServerCredentials;
import io.davit.controller.plan.step.LeastVersions;
import io.davit.controller.security.pki.Authority;
import io.davit.controller.state.store.Reads;
import io.davit.controller.state.store.SealedSecrets;
import io.davit.controller.state.store.Table;
import java.security.SecureRandom;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The material of one cluster as it is stored: open values in a document, secrets sealed beside it,
 * and the versions that are in force. What was rotated stays: snapshots and backups may need it.
 */
record StoredMaterial(Reads reads, SealedSecrets secrets, String cluster, Made made) {

    /** By cluster. */
    static final Table<Made> MADE = new Table<>("cluster-material", Made.class);

    /** Of clusters that have another agent token than the first. */
    static final Table<AgentToken> TOKENS = new Table<>("k3s-agent-token", AgentToken.class);

    /**
     * By cluster: the first versions that evicted machines, whose places others took, do not know.
     */
    static final Table<LeastVersions> OWED =
            new Table<>("cluster-credentials-owed", LeastVersions.class);

    /** Of clusters that have other server credentials than the first. */
    static final Table<ServerCredentials> SERVER_CREDENTIALS =
            new Table<>("server-credentials", ServerCredentials.class);

    /**
     * What a cluster has.
     *
     * @param publicValues values that are no secrets, by material name
     */
    record Made(Instant createdAt, Map<String, String> publicValues) {
        Made {
            publicValues = Map.copyOf(publicValues);
        }

        Made with(Map<String, String> more) {
            var all = new HashMap<>(publicValues);
            all.putAll(more);
            return new Made(createdAt, all);
        }
    }

    /** Empty while the cluster has none. */
    static Optional<StoredMaterial> find(Reads reads, SealedSecrets secrets, String cluster) {
        return reads.find(MADE, cluster)
                .map(made -> new StoredMaterial(reads, secrets, cluster, made));
    }

    /** The name by which a cluster's secret is sealed. */
    static String secretName(String cluster, String name) {
        return "cluster/" + cluster + "/" + name;
    }

    /** The material name of an agent token's password. */
    static String agentPassword(int version) {
        return NewMaterial.versioned(MaterialNames.K3S_AGENT_PASSWORD, version);
    }

    static AgentToken agentToken(Reads reads, String cluster) {
        return reads.find(TOKENS, cluster).orElse(AgentToken.FIRST);
    }

    AgentToken agentToken() {
        return agentToken(reads, cluster);
    }

    static ServerCredentials serverCredentials(Reads reads, String cluster) {
        return reads.find(SERVER_CREDENTIALS, cluster).orElse(ServerCredentials.FIRST);
    }

    ServerCredentials serverCredentials() {
        return serverCredentials(reads, cluster);
    }

    String open(String name) {
        return findOpen(name)
                .orElseThrow(
                        () -> new IllegalStateException("cluster " + cluster + " has no " + name));
    }

    private Optional<String> findOpen(String name) {
        return Optional.ofNullable(made.publicValues().get(name));
    }

    Secret secret(String name) {
        return secrets.require(reads, secretName(cluster, name));
    }

    /** What a reference stands for; the keys that only the controller signs with have none. */
    Optional<Secret> find(Content.SecretRef reference) {
        String name = reference.name();
        if (NewMaterial.isSigningKey(name)) {
            return Optional.empty();
        }
        if (name.equals(MaterialNames.K3S_AGENT_PASSWORD)) {
            return findSecret(agentPassword(reference.version()));
        }
        if (reference.version() > 1 && !MaterialNames.SERVER_CREDENTIALS.contains(name)) {
            return Optional.empty();
        }
        String versioned = NewMaterial.versioned(name, reference.version());
        return findOpen(versioned).map(Secret::ofText).or(() -> findSecret(versioned));
    }

    private Optional<Secret> findSecret(String name) {
        return secrets.find(reads, secretName(cluster, name));
    }

    /** SHA-256 of the first certificate behind those that an issuer signs. */
    Optional<String> issuerSha256(String issuer) {
        return chain(issuer).stream().findFirst().map(StoredMaterial::sha256);
    }

    /** An issuer of etcd's, of any version, has or had this SHA-256. */
    boolean isEtcdIssuer(String sha256) {
        return MaterialNames.ETCD_ISSUERS.stream()
                .flatMap(issuer ->
                        IntStream.rangeClosed(1, serverCredentials().version())
                                .mapToObj(version -> behind(issuer, version)))
                .anyMatch(certificate -> sha256(certificate).equals(sha256));
    }

    /**
     * What stands behind each certificate that an issuer signs, so that everybody trusts it who
     * trusts one of its versions that still count; empty if there is no such issuer.
     */
    List<X509Certificate> chain(String issuer) {
        if (!MaterialNames.ETCD_ISSUERS.contains(issuer)) {
            return certificate(issuer, 1).stream().toList();
        }
        var now = serverCredentials();
        var chain = new ArrayList<X509Certificate>();
        chain.add(behind(issuer, now.version()));
        for (int version = now.version() - 1; version > now.oldest(); version--) {
            chain.add(behind(issuer, version));
        }
        return chain;
    }

    /** The first is self-signed; each later one is signed by the one before. */
    private X509Certificate behind(String issuer, int version) {
        return version == 1
                ? certificate(issuer, 1).orElseThrow()
                : Pem.certificates(open(NewMaterial.bridge(issuer, version))).getFirst();
    }

    /** What signs for an issuer; empty if there is no such issuer. */
    Optional<Authority> authority(String issuer, SecureRandom random) {
        int version =
                MaterialNames.ETCD_ISSUERS.contains(issuer) ? serverCredentials().version() : 1;
        return certificate(issuer, version)
                .map(certificate ->
                        new Authority(
                                certificate,
                                Pem.ecPrivateKey(secret(NewMaterial.signingKey(issuer, version))),
                                random));
    }

    private Optional<X509Certificate> certificate(String issuer, int version) {
        return NewMaterial.certificate(issuer)
                .flatMap(name -> findOpen(NewMaterial.versioned(name, version)))
                .map(pem -> Pem.certificates(pem).getFirst());
    }

    private static String sha256(X509Certificate certificate) {
        try {
            return Digests.sha256Hex(certificate.getEncoded());
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("cannot encode a certificate", e);
        }
    }
}
