package io.davit.controller.cluster.credentials;

import io.davit.common.Digests;
import io.davit.common.Secret;
import io.davit.controller.plan.material.AgentToken;
import io.davit.controller.plan.material.MaterialNames;
import io.davit.controller.plan.material.ServerCredentials;
import io.davit.controller.state.store.StoreException;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Rebuilds a cluster's material from the files that {@link Escrow} writes for a restore by hand.
 * Snapshots that release 6719f907 exported contain only those files.
 */
public final class EscrowImport {

    private final Map<String, Secret> files;
    private final SortedMap<String, String> values = new TreeMap<>();
    private final SortedMap<String, Secret> secrets = new TreeMap<>();

    private EscrowImport(Map<String, Secret> files) {
        this.files = files;
    }

    /**
     * Returns the material, with each credential as its first version.
     *
     * @param files by their paths below {@code escrow/}
     * @throws StoreException if a file is missing
     */
    public static MaterialCopy read(Map<String, Secret> files) {
        return new EscrowImport(files).read();
    }

    private MaterialCopy read() {
        addAuthority("etcd/ca", MaterialNames.ETCD_CA, etcdKey(MaterialNames.ETCD_ISSUER));
        addAuthority(
                "etcd/peer-ca",
                MaterialNames.ETCD_PEER_CA,
                etcdKey(MaterialNames.ETCD_PEER_ISSUER));
        for (String ca : MaterialNames.K3S_CAS) {
            addAuthority(
                    "k3s/tls/" + Escrow.tlsPlace(ca),
                    MaterialNames.k3sCertificate(ca),
                    MaterialNames.k3sKey(ca));
        }
        values.put(
                MaterialNames.K3S_SERVER_CA_HASH,
                Digests.sha256Hex(file("k3s/tls/server-ca.crt").revealText()));
        secrets.put(MaterialNames.K3S_SERVICE_KEY, file("k3s/tls/service.key"));
        secrets.put(MaterialNames.K3S_SERVER_PASSWORD, password("k3s/token"));
        secrets.put(MaterialNames.K3S_AGENT_PASSWORD, password("k3s/agent-token"));
        return new MaterialCopy(
                new MaterialCopy.Open(values, AgentToken.FIRST, ServerCredentials.FIRST), secrets);
    }

    private void addAuthority(String path, String certificate, String key) {
        values.put(certificate, file(path + ".crt").revealText());
        secrets.put(key, file(path + ".key"));
    }

    private static String etcdKey(String issuer) {
        return NewMaterial.signingKey(issuer, 1);
    }

    /** A token is {@code K10HASH::USER:PASSWORD}. */
    private Secret password(String path) {
        String token = file(path).revealText().strip();
        return Secret.ofText(token.substring(token.lastIndexOf(':') + 1));
    }

    private Secret file(String path) {
        Secret content = files.get(path);
        if (content == null) {
            throw new StoreException("the file escrow/" + path + " is missing");
        }
        return content;
    }
}
