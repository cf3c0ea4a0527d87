package io.davit.controller.cluster.credentials;

import io.davit.common.Digests;
import io.davit.common.Secret;
import io.davit.controller.plan.host.K3sToken;
import io.davit.controller.plan.material.Content.Literal;
import io.davit.controller.plan.material.MaterialNames;
import io.davit.controller.state.store.Reads;
import io.davit.controller.state.store.SealedSecrets;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Everything secret and open that a cluster is, for whoever has to restore it without this
 * controller. For root on this host alone: nothing that answers a call uses it.
 */
public final class Escrow {

    private Escrow() {}

    /**
     * By the file name that each would have: the cluster's etcd CAs with their keys, k3s' CAs and
     * keys below "k3s/tls", both tokens as they are in force. Servers' tokens of other versions are
     * below "k3s/tokens", each under the name of the datastore's key that it opens: a snapshot may
     * be older than the last rotation.
     *
     * @return empty if the cluster has no material
     */
    public static Optional<SortedMap<String, Secret>> files(
            Reads reads, SealedSecrets secrets, String cluster) {
        return StoredMaterial.find(reads, secrets, cluster).map(Escrow::files);
    }

    /** The keys in a cluster's etcd below which lies what one of its servers' tokens opens. */
    public static Set<String> bootstrapKeys(Reads reads, SealedSecrets secrets, String cluster) {
        var keys = new TreeSet<String>();
        StoredMaterial.find(reads, secrets, cluster)
                .ifPresent(material -> {
                    for (int it = 1; it <= material.serverCredentials().version(); it++) {
                        keys.add("/bootstrap/" + key(material, serverPassword(it)));
                    }
                });
        return keys;
    }

    private static String serverPassword(int version) {
        return NewMaterial.versioned(MaterialNames.K3S_SERVER_PASSWORD, version);
    }

    private static SortedMap<String, Secret> files(StoredMaterial material) {
        var files = new TreeMap<String, Secret>();
        authority(material, MaterialNames.ETCD_ISSUER, "etcd/ca", files);
        authority(material, MaterialNames.ETCD_PEER_ISSUER, "etcd/peer-ca", files);
        for (String ca : MaterialNames.K3S_CAS) {
            String place = "k3s/tls/" + tlsPlace(ca);
            files.put(place + ".crt", open(material, MaterialNames.k3sCertificate(ca)));
            files.put(place + ".key", material.secret(MaterialNames.k3sKey(ca)));
        }
        files.put("k3s/tls/service.key", material.secret(MaterialNames.K3S_SERVICE_KEY));
        var servers = material.serverCredentials();
        for (int version = 1; version <= servers.version(); version++) {
            String name = serverPassword(version);
            String place =
                    version == servers.given() ? "k3s/token" : "k3s/tokens/" + key(material, name);
            files.put(place, token(material, "server", name));
        }
        files.put(
                "k3s/agent-token",
                token(
                        material,
                        "node",
                        StoredMaterial.agentPassword(material.agentToken().version())));
        return files;
    }

    /** Of those that hosts trust now. */
    private static void authority(
            StoredMaterial material, String issuer, String place, Map<String, Secret> files) {
        int version = material.serverCredentials().given();
        String name = NewMaterial.certificate(issuer).orElseThrow();
        files.put(place + ".crt", open(material, NewMaterial.versioned(name, version)));
        files.put(place + ".key", material.secret(NewMaterial.signingKey(issuer, version)));
    }

    private static Secret open(StoredMaterial material, String name) {
        return Secret.ofText(material.open(name));
    }

    /** Below a server's {@code tls}, as k3s looks for it. */
    static String tlsPlace(String authority) {
        return authority.startsWith("etcd-")
                ? "etcd/" + authority.substring("etcd-".length())
                : authority;
    }

    /** As it stands in etcd below "/bootstrap/", where K3s keeps what this token opens. */
    private static String key(StoredMaterial material, String password) {
        return Digests.sha256Hex(material.secret(password).revealText()).substring(0, 12);
    }

    private static Secret token(StoredMaterial material, String user, String password) {
        var token =
                K3sToken.of(
                        user,
                        new Literal(material.open(MaterialNames.K3S_SERVER_CA_HASH)),
                        new Literal(material.secret(password).revealText()));
        return Secret.ofText(
                token.parts().stream()
                        .map(part -> ((Literal) part).text())
                        .collect(Collectors.joining()));
    }
}
