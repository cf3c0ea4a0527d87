package io.davit.controller.cluster.credentials;

import io.davit.common.HostId;
import io.davit.common.Secret;
import io.davit.controller.cluster.credentials.StoredMaterial.Made;
import io.davit.controller.engine.ports.MaterialSource;
import io.davit.controller.plan.material.AgentToken;
import io.davit.controller.plan.material.Content;
import io.davit.controller.plan.material.Material;
import io.davit.controller.plan.material.MaterialNames;
import io.davit.controller.plan.material.ServerCredentials;
import io.davit.controller.plan.step.LeastVersions;
import io.davit.controller.security.audit.Actor;
import io.davit.controller.security.audit.Change;
import io.davit.controller.security.audit.Changes;
import io.davit.controller.security.pki.Authority;
import io.davit.controller.state.store.Reads;
import io.davit.controller.state.store.Records;
import io.davit.controller.state.store.SealedSecrets;
import io.davit.controller.state.store.Transaction;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.HashMap;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Each cluster's own authorities, keys and passwords: made once, sealed, and ended with the
 * cluster. The controller's root signs none of them, and no two clusters share any.
 */
public final class ClusterMaterial implements MaterialSource {

    private final Changes changes;
    private final Records records;
    private final SealedSecrets secrets;
    private final Function<HostId, Secret> inventoryKeys;
    private final Clock clock;
    private final SecureRandom random;

    /**
     * The material of all clusters of this state.
     *
     * @param inventoryKeys a host's key for the digests of secret slots
     */
    public ClusterMaterial(
            Changes changes,
            Records records,
            SealedSecrets secrets,
            Function<HostId, Secret> inventoryKeys,
            Clock clock,
            SecureRandom random) {
        this.changes = changes;
        this.records = records;
        this.secrets = secrets;
        this.inventoryKeys = inventoryKeys;
        this.clock = clock;
        this.random = random;
    }

    @Override
    public void make(String cluster) {
        if (records.find(StoredMaterial.MADE, cluster).isPresent()) {
            return;
        }
        // outside of the transaction, which may run again: an RSA key takes its time
        NewMaterial material = NewMaterial.of(cluster, clock.instant(), random);
        var change =
                new Change(Actor.controller(), "cluster.material", "cluster/" + cluster, cluster);
        changes.make(
                change,
                transaction -> {
                    if (transaction.find(StoredMaterial.MADE, cluster).isEmpty()) {
                        transaction.put(
                                StoredMaterial.MADE,
                                cluster,
                                new Made(clock.instant(), material.openValues()));
                        material.secrets()
                                .forEach((name, value) -> add(transaction, cluster, name, value));
                    }
                    return material;
                });
    }

    private void add(Transaction transaction, String cluster, String name, Secret value) {
        secrets.add(transaction, StoredMaterial.secretName(cluster, name), value);
    }

    @Override
    public void rotateAgentToken(String cluster, AgentToken next) {
        Secret password = NewMaterial.password(random);
        var change =
                new Change(
                        Actor.controller(),
                        "cluster.agent-token",
                        "cluster/" + cluster,
                        "version %d, withheld from %s"
                                .formatted(next.version(), next.excludedHosts()));
        changes.make(
                change,
                transaction -> {
                    int now = StoredMaterial.agentToken(transaction, cluster).version();
                    if (transaction.find(StoredMaterial.MADE, cluster).isEmpty()
                            || next.version() > now + 1) {
                        throw new IllegalStateException(
                                "cannot create version %d of the agent token of cluster %s: the current version is %d"
                                        .formatted(next.version(), cluster, now));
                    }
                    if (next.version() == now + 1) {
                        transaction.put(StoredMaterial.TOKENS, cluster, next);
                        add(
                                transaction,
                                cluster,
                                StoredMaterial.agentPassword(next.version()),
                                password);
                    }
                    return next;
                });
    }

    @Override
    public void serverCredentials(String cluster, ServerCredentials next) {
        var change =
                new Change(
                        Actor.controller(),
                        "cluster.server-credentials",
                        "cluster/" + cluster,
                        "version %d, distributed version %d, oldest accepted version %d, withheld from %s"
                                .formatted(
                                        next.version(),
                                        next.given(),
                                        next.oldest(),
                                        next.excludedHosts()));
        changes.make(
                change,
                transaction -> {
                    var stored = StoredMaterial.find(transaction, secrets, cluster);
                    int now = stored.map(it -> it.serverCredentials().version()).orElse(0);
                    if (now == 0 || next.version() < now || next.version() > now + 1) {
                        throw new IllegalStateException(
                                "cannot create version %d of the server credentials of cluster %s: the current version is %d"
                                        .formatted(next.version(), cluster, now));
                    }
                    if (next.version() == now + 1) {
                        makeServerCredentials(transaction, stored.get(), next.version());
                    }
                    transaction.put(StoredMaterial.SERVER_CREDENTIALS, cluster, next);
                    return next;
                });
    }

    private void makeServerCredentials(
            Transaction transaction, StoredMaterial stored, int version) {
        var before = new HashMap<String, Authority>();
        for (String issuer : MaterialNames.ETCD_ISSUERS) {
            before.put(issuer, stored.authority(issuer, random).orElseThrow());
        }
        var material =
                NewMaterial.ofServers(stored.cluster(), version, before, clock.instant(), random);
        transaction.put(
                StoredMaterial.MADE, stored.cluster(), stored.made().with(material.openValues()));
        material.secrets()
                .forEach((name, value) -> add(transaction, stored.cluster(), name, value));
    }

    /**
     * Accepts hosts into a cluster, in one change. One of them may have been given up before: it
     * gets what the cluster has now, so that this has to change if the host is lost again.
     */
    public static void accept(Transaction transaction, String cluster, Set<HostId> hosts) {
        transaction
                .find(StoredMaterial.TOKENS, cluster)
                .ifPresent(
                        now -> transaction.put(StoredMaterial.TOKENS, cluster, now.knownTo(hosts)));
        transaction
                .find(StoredMaterial.SERVER_CREDENTIALS, cluster)
                .ifPresent(now ->
                        transaction.put(
                                StoredMaterial.SERVER_CREDENTIALS, cluster, now.knownTo(hosts)));
    }

    /**
     * An evicted machine loses its place, so that no plan sees it any more: what it knows is still
     * to change.
     *
     * @param server it was one, or a member of etcd
     */
    public static void owe(
            Transaction transaction, String cluster, HostId evicted, boolean server) {
        if (transaction.find(StoredMaterial.MADE, cluster).isEmpty()) {
            return;
        }
        var owed = owed(transaction, cluster);
        var token = StoredMaterial.agentToken(transaction, cluster);
        var servers = StoredMaterial.serverCredentials(transaction, cluster);
        transaction.put(
                StoredMaterial.OWED,
                cluster,
                new LeastVersions(
                        token.isWithout(evicted) ? owed.agentToken() : token.version() + 1,
                        !server || servers.isWithout(evicted)
                                ? owed.serverCredentials()
                                : servers.version() + 1));
    }

    /** The versions that are {@linkplain #owe owed}, and not made yet. */
    public static LeastVersions owed(Reads reads, String cluster) {
        var owed = reads.find(StoredMaterial.OWED, cluster).orElse(LeastVersions.ANY);
        int token = StoredMaterial.agentToken(reads, cluster).version();
        int servers = StoredMaterial.serverCredentials(reads, cluster).version();
        return new LeastVersions(
                owed.agentToken() > token ? owed.agentToken() : 0,
                owed.serverCredentials() > servers ? owed.serverCredentials() : 0);
    }

    /**
     * Ends a cluster's material: destroyed, or kept under another name for whoever has its data.
     */
    public void end(Transaction transaction, String cluster, String archived, boolean destroy) {
        var made = transaction.find(StoredMaterial.MADE, cluster);
        if (made.isEmpty()) {
            return;
        }
        transaction.remove(StoredMaterial.MADE, cluster);
        transaction.remove(StoredMaterial.OWED, cluster);
        var token = transaction.find(StoredMaterial.TOKENS, cluster);
        transaction.remove(StoredMaterial.TOKENS, cluster);
        var servers = transaction.find(StoredMaterial.SERVER_CREDENTIALS, cluster);
        transaction.remove(StoredMaterial.SERVER_CREDENTIALS, cluster);
        if (destroy) {
            secrets.removeBelow(transaction, "cluster/" + cluster);
        } else {
            transaction.put(StoredMaterial.MADE, archived, made.get());
            token.ifPresent(it -> transaction.put(StoredMaterial.TOKENS, archived, it));
            servers.ifPresent(
                    it -> transaction.put(StoredMaterial.SERVER_CREDENTIALS, archived, it));
            secrets.renameBelow(transaction, "cluster/" + cluster, "cluster/" + archived);
        }
    }

    @Override
    public Material material(String cluster) {
        var user = new UserSecrets(records, secrets);
        return StoredMaterial.find(records, secrets, cluster)
                .<Material>map(stored -> new LookUp(stored, user, inventoryKeys))
                .orElseGet(() -> new Material.NotMade(user.names(cluster)));
    }

    /** Compares what hosts report with what is stored. */
    private record LookUp(
            StoredMaterial stored, UserSecrets user, Function<HostId, Secret> inventoryKeys)
            implements Material {

        @Override
        public boolean hasUserSecret(String name) {
            return user.names(stored.cluster()).contains(name);
        }

        @Override
        public boolean made() {
            return true;
        }

        @Override
        public AgentToken agentToken() {
            return stored.agentToken();
        }

        @Override
        public ServerCredentials serverCredentials() {
            return stored.serverCredentials();
        }

        @Override
        public Optional<SlotDigests> digests(
                HostId host, String slot, boolean secret, Content content) {
            Optional<Secret> key =
                    secret ? Optional.of(inventoryKeys.apply(host)) : Optional.empty();
            return filledIn(content).map(bytes -> Material.digestsOf(slot, bytes, key));
        }

        private Optional<byte[]> filledIn(Content content) {
            var bytes = new ByteArrayOutputStream();
            for (Content.Part part : content.parts()) {
                switch (part) {
                    case Content.Literal literal ->
                            bytes.writeBytes(literal.text().getBytes(StandardCharsets.UTF_8));
                    case Content.SecretRef reference -> {
                        Optional<Secret> value =
                                stored.find(reference)
                                        .or(() -> user.resolve(stored.cluster(), reference));
                        if (value.isEmpty()) {
                            return Optional.empty();
                        }
                        bytes.writeBytes(value.get().reveal());
                    }
                }
            }
            return Optional.of(bytes.toByteArray());
        }

        @Override
        public Optional<String> issuerSha256(String issuer) {
            return stored.issuerSha256(issuer);
        }

        @Override
        public boolean isEtcdIssuer(String sha256) {
            return stored.isEtcdIssuer(sha256);
        }
    }
}
