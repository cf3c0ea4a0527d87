package io.davit.controller.plan.material;

import java.util.List;
import java.util.Set;

/**
 * The names of what a cluster's material holds. Values of names that end in ".crt" or ".sha256" are
 * no secrets; all others are.
 */
public final class MaterialNames {

    /** PEM of the CA that signs etcd's server certificates and all its clients'. */
    public static final String ETCD_CA = "etcd/ca.crt";

    /** PEM of the CA that signs certificates for etcd's peer port, and nothing else. */
    public static final String ETCD_PEER_CA = "etcd/peer-ca.crt";

    /**
     * The k3s certificate authorities: "k3s/NAME.crt" is the certificate's PEM, "k3s/NAME.key" the
     * key's.
     */
    public static final List<String> K3S_CAS =
            List.of(
                    "server-ca",
                    "client-ca",
                    "request-header-ca",
                    "etcd-peer-ca",
                    "etcd-server-ca");

    /** PEM (PKCS#1 RSA) of the key that signs service account tokens. */
    public static final String K3S_SERVICE_KEY = "k3s/service.key";

    /** SHA-256, lower-case hex, of the exact bytes of "k3s/server-ca.crt". */
    public static final String K3S_SERVER_CA_HASH = "k3s/server-ca.sha256";

    /** Password in the servers' token. */
    public static final String K3S_SERVER_PASSWORD = "k3s/server-password";

    /** Password in the workers' token; the servers know it as agent-token. */
    public static final String K3S_AGENT_PASSWORD = "k3s/agent-password";

    /** What has a version of its own for each of {@link ServerCredentials}. */
    public static final Set<String> SERVER_CREDENTIALS =
            Set.of(ETCD_CA, ETCD_PEER_CA, K3S_SERVER_PASSWORD);

    /** The issuer of etcd's server certificates and of all its clients'. */
    public static final String ETCD_ISSUER = "etcd";

    /** The issuer for etcd's peer port only. */
    public static final String ETCD_PEER_ISSUER = "etcd-peer";

    /** The issuer for users of the Kubernetes API; the servers hold its key too. */
    public static final String K3S_CLIENT_ISSUER = "k3s-client";

    /** Those that change with {@link ServerCredentials}. */
    public static final Set<String> ETCD_ISSUERS = Set.of(ETCD_ISSUER, ETCD_PEER_ISSUER);

    private MaterialNames() {}

    public static String k3sCertificate(String authority) {
        return "k3s/" + authority + ".crt";
    }

    public static String k3sKey(String authority) {
        return "k3s/" + authority + ".key";
    }
}
