package io.davit.controller.cluster.credentials;

import io.davit.controller.plan.material.MaterialNames;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.security.audit.Actor;
import io.davit.controller.security.audit.Change;
import io.davit.controller.security.audit.Changes;
import io.davit.controller.state.store.Records;
import io.davit.controller.state.store.SealedSecrets;
import java.time.Clock;
import java.util.Optional;

/**
 * Lets a cluster go on with what another controller had of it: whatever is brought up under its
 * name from then on has its authorities, keys and tokens.
 */
public final class MaterialImport {

    private final Changes changes;
    private final Records records;
    private final SealedSecrets secrets;
    private final Clock clock;

    public MaterialImport(Changes changes, Records records, SealedSecrets secrets, Clock clock) {
        this.changes = changes;
        this.records = records;
        this.secrets = secrets;
        this.clock = clock;
    }

    /** Why a cluster cannot have it; empty if it can, or has it. */
    public Optional<Blocker> against(String cluster, MaterialCopy copy) {
        return StoredMaterial.find(records, secrets, cluster)
                .flatMap(stored -> against(stored, copy));
    }

    private static Optional<Blocker> against(StoredMaterial stored, MaterialCopy copy) {
        if (!stored.open(MaterialNames.K3S_SERVER_CA_HASH).equals(copy.cluster())) {
            return Optional.of(
                    Blocker.of(
                            "this controller already has a different cluster named "
                                    + stored.cluster(),
                            "if you no longer need that cluster, remove it first with `davit"
                                    + " clusters remove "
                                    + stored.cluster()
                                    + "`"));
        }
        return copy.open().serverCredentials().version() > stored.serverCredentials().version()
                ? Optional.of(
                        Blocker.of(
                                "the snapshot has newer K3s server credentials than this controller"
                                        + " stores for the cluster",
                                "restore the snapshot manually; see docs/etcd-snapshots.md"))
                : Optional.empty();
    }

    /**
     * Stores it, unless the cluster has it already.
     *
     * @throws IllegalStateException if the cluster has other material
     */
    public void take(Actor actor, String cluster, MaterialCopy copy) {
        if (records.find(StoredMaterial.MADE, cluster).isPresent()
                && against(cluster, copy).isEmpty()) {
            return;
        }
        changes.make(
                new Change(
                        actor, "cluster.material-imported", "cluster/" + cluster, copy.cluster()),
                transaction -> {
                    if (transaction.find(StoredMaterial.MADE, cluster).isPresent()) {
                        throw new IllegalStateException(
                                "cluster %s already has its own keys".formatted(cluster));
                    }
                    var open = copy.open();
                    transaction.put(
                            StoredMaterial.MADE,
                            cluster,
                            new StoredMaterial.Made(clock.instant(), open.values()));
                    transaction.put(StoredMaterial.TOKENS, cluster, open.agentToken());
                    transaction.put(
                            StoredMaterial.SERVER_CREDENTIALS, cluster, open.serverCredentials());
                    copy.secrets()
                            .forEach((name, secret) ->
                                    secrets.add(
                                            transaction,
                                            StoredMaterial.secretName(cluster, name),
                                            secret));
                    return copy.cluster();
                });
    }
}
