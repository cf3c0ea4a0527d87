package io.davit.controller.cluster.credentials;

import io.davit.common.Secret;
import io.davit.controller.plan.material.AgentToken;
import io.davit.controller.plan.material.MaterialNames;
import io.davit.controller.plan.material.ServerCredentials;
import io.davit.controller.state.store.Json;
import io.davit.controller.state.store.Reads;
import io.davit.controller.state.store.SealedSecrets;
import io.davit.controller.state.store.StoreException;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * All of a cluster's material, every version of it, as one controller hands it to another that has
 * to go on with the cluster. It leaves a controller only in a file that is encrypted.
 *
 * @param secrets by material name
 */
public record MaterialCopy(Open open, SortedMap<String, Secret> secrets) {

    private static final String OPEN = "material.json";
    private static final String SECRETS = "secrets/";

    /** Keys of snapshots are sealed beside the material; each opens a file of this controller's. */
    private static final String SNAPSHOTS = "snapshot/";

    /**
     * What of it is no secret.
     *
     * @param values by material name
     */
    public record Open(
            Map<String, String> values,
            AgentToken agentToken,
            ServerCredentials serverCredentials) {

        public Open {
            values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
        }
    }

    public MaterialCopy {
        secrets = Collections.unmodifiableSortedMap(new TreeMap<>(secrets));
    }

    /** That of a cluster; empty if it has none. */
    public static Optional<MaterialCopy> of(Reads reads, SealedSecrets secrets, String cluster) {
        return StoredMaterial.find(reads, secrets, cluster)
                .map(stored -> {
                    var sealed = secrets.below(reads, "cluster/" + cluster);
                    sealed.keySet().removeIf(name -> name.startsWith(SNAPSHOTS));
                    return new MaterialCopy(
                            new Open(
                                    stored.made().publicValues(),
                                    stored.agentToken(),
                                    stored.serverCredentials()),
                            sealed);
                });
    }

    /**
     * By which a cluster is known from any other, also of the same name: the SHA-256 of k3s' server
     * CA, which each token begins with.
     */
    public String cluster() {
        return open.values().getOrDefault(MaterialNames.K3S_SERVER_CA_HASH, "");
    }

    /** As files, by name. */
    public SortedMap<String, Secret> files() {
        var files = new TreeMap<String, Secret>();
        files.put(OPEN, Secret.ofText(new Json().write(open)));
        secrets.forEach((name, secret) -> files.put(SECRETS + name, secret));
        return files;
    }

    /**
     * From its files, among others.
     *
     * @throws StoreException if they are no material
     */
    public static MaterialCopy read(Map<String, Secret> files) {
        var text = Optional.ofNullable(files.get(OPEN));
        if (text.isEmpty()) {
            throw new StoreException("the file " + OPEN + " is missing");
        }
        var secrets = new TreeMap<String, Secret>();
        files.forEach((name, secret) -> {
            if (name.startsWith(SECRETS)) {
                secrets.put(name.substring(SECRETS.length()), secret);
            }
        });
        return new MaterialCopy(
                new Json().read(text.get().revealText(), Open.class, OPEN), secrets);
    }
}
