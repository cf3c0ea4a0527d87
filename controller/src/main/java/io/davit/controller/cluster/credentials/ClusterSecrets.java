package io.davit.controller.cluster.credentials;

import io.davit.common.Secret;
import io.davit.controller.engine.ports.SecretResolver;
import io.davit.controller.plan.material.Content;
import io.davit.controller.state.store.Records;
import io.davit.controller.state.store.SealedSecrets;

/** Opens what the files of a cluster's hosts refer to. */
public final class ClusterSecrets implements SecretResolver {

    private final Records records;
    private final SealedSecrets secrets;

    public ClusterSecrets(Records records, SealedSecrets secrets) {
        this.records = records;
        this.secrets = secrets;
    }

    @Override
    public Secret resolve(String cluster, Content.SecretRef reference) {
        return StoredMaterial.find(records, secrets, cluster)
                .flatMap(material -> material.find(reference))
                .or(() -> new UserSecrets(records, secrets).resolve(cluster, reference))
                .orElseThrow(() ->
                        new IllegalStateException(
                                "cannot resolve %s version %d: cluster %s has no such secret"
                                        .formatted(
                                                reference.name(), reference.version(), cluster)));
    }
}
