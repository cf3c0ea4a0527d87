package io.davit.controller.cluster.accepted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.davit.common.HostId;
import io.davit.common.K3sKeys;
import io.davit.common.Secret;
import io.davit.controller.cluster.change.ClusterBench;
import io.davit.controller.cluster.change.StoredSpecs;
import io.davit.controller.cluster.credentials.ClusterMaterial;
import io.davit.controller.engine.operation.Envelope;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.fleet.enroll.HostBinding;
import io.davit.controller.fleet.enroll.PoolMember;
import io.davit.controller.fleet.enroll.PoolRecord;
import io.davit.controller.fleet.enroll.Pools;
import io.davit.controller.model.spec.SpecReader;
import io.davit.controller.plan.material.AgentToken;
import io.davit.controller.plan.material.ServerCredentials;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Bindings;
import io.davit.controller.plan.step.ControllerWork.Parting;
import io.davit.controller.plan.step.FirstServer;
import io.davit.controller.security.audit.Actor;
import io.davit.controller.security.audit.Change;
import io.davit.controller.security.audit.Changes;
import io.davit.controller.state.store.InMemoryStore;
import io.davit.controller.state.store.Records;
import io.davit.controller.state.store.SealedSecrets;
import io.davit.controller.state.store.Sealer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class AcceptedClustersTest {

    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final Actor ANN = new Actor("operator/ann", "admin", "198.18.0.1");
    private static final HostId E1 = new HostId("1".repeat(32));
    private static final HostId S1 = new HostId("2".repeat(32));
    private static final HostId LEFT = new HostId("3".repeat(32));

    private final InMemoryStore store = new InMemoryStore();
    private final Changes changes =
            new Changes(store, Secret.ofText("k"), Clock.fixed(NOW, ZoneOffset.UTC));
    private final Records records = new Records(store);
    private final SpecReader reader = new SpecReader(K3sKeys.standard());
    private final AcceptedClusters clusters =
            new AcceptedClusters(changes, records, reader, ClusterEnd.NONE);
    private final Acceptance acceptance = new Acceptance(changes, records);
    private final StoredOperations operations = new StoredOperations(changes, store);

    private static byte[] yaml(String name) {
        return """
        apiVersion: davit/v1
        kind: Cluster
        metadata: {name: %s}
        spec:
          k3s: {version: v1.34.1+k3s1}
          etcd: {version: 3.5.16}
          hosts:
            - {name: e1, address: 198.18.0.11, roles: [etcd]}
            - {name: s1, address: 198.18.0.14, roles: [control-plane]}
        """
                .formatted(name)
                .getBytes(StandardCharsets.UTF_8);
    }

    private static OperationRecord operation(String id, String cluster) {
        return OperationRecord.start(
                id,
                cluster,
                1,
                new Envelope(1, Map.of(), Set.of(), Set.of()),
                Approval.of(false),
                "ann",
                NOW);
    }

    private Acceptance.Answer accept(
            String cluster, String key, String operation, Map<String, HostId> bindings) {
        return accept(cluster, key, clusters.find(cluster), operation, bindings);
    }

    private Acceptance.Answer accept(
            String cluster,
            Optional<AcceptedCluster> seen,
            String operation,
            Map<String, HostId> bindings) {
        return accept(cluster, "", seen, operation, bindings);
    }

    private Acceptance.Answer accept(
            String cluster,
            String key,
            Optional<AcceptedCluster> seen,
            String operation,
            Map<String, HostId> bindings) {
        var spec = reader.read(yaml(cluster)).spec().orElseThrow();
        return acceptance.apply(
                ANN,
                key,
                seen,
                yaml(cluster),
                spec,
                new Bindings(bindings),
                operation(operation, cluster));
    }

    @Test
    void acceptingStoresSpecBindingsAndOperationTogether() {
        assertThat(accept("small", "key1", "op-1", Map.of("e1", E1)))
                .isEqualTo(new Acceptance.Accepted());
        var accepted = clusters.load("small");
        assertThat(accepted.bindings().host("e1")).contains(E1);
        assertThat(accepted.spec().cluster().hosts()).hasSize(2);
        assertThat(clusters.running("small")).contains("op-1");
        assertThat(operations.find("op-1")).contains(operation("op-1", "small"));
        assertThat(records.find(HostBinding.TABLE, E1.value()))
                .contains(new HostBinding("small", "e1"));
        assertThat(records.find(HostBinding.TABLE, S1.value())).isEmpty();
    }

    /** The older version knew no such rule; the newer one tells it at the next apply. */
    @Test
    void aRuleThatIsNewerThanAnAcceptedSpecTakesNoClusterAway() {
        String broken =
                new String(yaml("small"), StandardCharsets.UTF_8)
                        .replace(
                                "roles: [control-plane]",
                                "roles: [control-plane], taints: [a=1:NoSchedule, a=2:NoSchedule]");
        assertThat(reader.read(broken.getBytes(StandardCharsets.UTF_8)).spec()).isEmpty();
        accept("small", "key1", "op-1", Map.of("e1", E1));
        StoredSpecs.replace(changes, "small", broken);
        assertThat(clusters.all()).hasSize(1);
        assertThat(clusters.load("small").spec().cluster().hosts()).hasSize(2);
    }

    @Test
    void theSameRequestIsTheSameOperation() {
        accept("small", "key1", "op-1", Map.of());
        assertThat(accept("small", "key1", "op-2", Map.of()))
                .isEqualTo(new Acceptance.AlreadyAccepted("op-1"));
        assertThat(operations.find("op-2")).isEmpty();
    }

    private void over(String operation) {
        operations.save(
                operations
                        .find(operation)
                        .orElseThrow()
                        .ended(OperationState.DONE, List.of(), List.of(), NOW));
    }

    @Test
    void aSecondOperationIsRefusedUntilTheFirstEnds() {
        accept("small", "", "op-1", Map.of());
        assertThat(accept("small", "", "op-2", Map.of())).isEqualTo(new Acceptance.Busy("op-1"));
        over("op-1");
        assertThat(clusters.running("small")).isEqualTo(Optional.empty());
        assertThat(accept("small", "", "op-2", Map.of())).isEqualTo(new Acceptance.Accepted());
    }

    @Test
    void aHostBelongsToOnePlace() {
        accept("small", "", "op-1", Map.of("e1", E1));
        assertThat(accept("other", "", "op-2", Map.of("e1", E1)))
                .isEqualTo(new Acceptance.HostTaken("e1", E1, "small"));
        assertThat(clusters.find("other")).isEmpty();
        assertThat(accept("other", "", "op-2", Map.of("a1", S1, "e1", E1)))
                .isInstanceOf(Acceptance.HostTaken.class);
        assertThat(records.find(HostBinding.TABLE, S1.value()))
                .as("a host that was free")
                .isEmpty();
    }

    @Test
    void marksChangeByThemselves() {
        accept("small", "", "op-1", Map.of());
        clusters.update(
                "small", record -> record.withFirstServer(new FirstServer.Starting("s1", S1)));
        assertThat(clusters.load("small").record().firstServer())
                .isEqualTo(new FirstServer.Starting("s1", S1));
        assertThatThrownBy(() -> clusters.update("none", record -> record))
                .hasMessageContaining("there is no such cluster");
    }

    @Test
    void aPlanOfWhatIsNoLongerSoIsNotAccepted() {
        accept("small", "", "op-1", Map.of("e1", E1));
        over("op-1");
        var seen = clusters.find("small");
        clusters.unbind("small", "e1", E1, Parting.FREE);

        assertThat(accept("small", seen, "op-2", Map.of("e1", E1)))
                .as("it would bind again what was freed meanwhile")
                .isEqualTo(new Acceptance.Moved(Acceptance.CHANGED));
        assertThat(accept("small", Optional.empty(), "op-2", Map.of()))
                .as("planned when there was no such cluster")
                .isEqualTo(new Acceptance.Moved(Acceptance.CHANGED));
        assertThat(clusters.load("small").bindings().host("e1")).isEmpty();
        assertThat(accept("small", clusters.find("small"), "op-2", Map.of("e1", E1)))
                .isEqualTo(new Acceptance.Accepted());
    }

    /** Each of them gets what there is now; only who was evicted never does. */
    @Test
    void whoIsBackInTheSpecAfterItWasGivenUpMayKnowWhatTheClusterHas() {
        var material = givenUp(E1, S1, LEFT);
        ClusterBench.ban(changes, E1, "e1");

        accept("small", "", "op-1", Map.of("e1", E1, "s1", S1, "s2", LEFT));

        var now = material.material("small");
        assertThat(now.agentToken().excludedHosts()).containsOnlyKeys(E1, LEFT);
        assertThat(now.serverCredentials().excludedHosts()).containsOnlyKeys(E1, LEFT);
        assertThat(now.serverCredentials().version()).isEqualTo(2);
    }

    @Test
    void aMemberThatIsBackInItsPoolMayKnowWhatTheClusterHas() {
        accept("small", "", "op-1", Map.of("e1", E1, "s1", S1));
        over("op-1");
        var material = givenUp(LEFT);
        changes.make(
                new Change(ANN, "test", "host/" + LEFT, ""),
                transaction -> {
                    var member =
                            new PoolMember(
                                    LEFT, "small", "web", "w1", "198.18.0.21", "token", false);
                    transaction.put(PoolMember.TABLE, member.id(), member);
                    return member;
                });
        var join =
                OperationRecord.start(
                        "op-2",
                        "small",
                        1,
                        new Envelope(1, Map.of(), Set.of(), Set.of()),
                        Approval.of(false).only(Set.of("w1")),
                        "ann",
                        NOW);

        assertThat(acceptance.joinPool(join, NOW)).isEqualTo(new Acceptance.Accepted());

        assertThat(material.material("small").agentToken().excludedHosts()).isEmpty();
    }

    /** The cluster's second token and credentials, made without these hosts. */
    private ClusterMaterial givenUp(HostId... hosts) {
        var random = new SecureRandom();
        var material =
                new ClusterMaterial(
                        changes,
                        records,
                        new SealedSecrets(new Sealer("k1", Secret.of(new byte[32]), random)),
                        _ -> Secret.ofText("k"),
                        Clock.fixed(NOW, ZoneOffset.UTC),
                        random);
        material.make("small");
        var excluded = new TreeMap<HostId, String>();
        List.of(hosts).forEach(host -> excluded.put(host, "was given up"));
        material.rotateAgentToken("small", new AgentToken(2, excluded));
        material.serverCredentials("small", ServerCredentials.FIRST.next(excluded));
        return material;
    }

    @Test
    void aTakeDownThatIsRefusedLeavesThePoolsOpen() {
        accept("small", "", "op-1", Map.of("e1", E1));
        changes.make(
                new Change(ANN, "test", "cluster/small", ""),
                transaction -> {
                    Pools.accept(transaction, "small", Map.of("web", 3));
                    return "";
                });

        assertThat(acceptance.takeDown(ANN, operation("op-2", "small")))
                .isEqualTo(new Acceptance.Busy("op-1"));
        assertThat(records.find(PoolRecord.TABLE, "small/web")).isPresent();

        over("op-1");
        assertThat(acceptance.takeDown(ANN, operation("op-2", "small")))
                .isEqualTo(new Acceptance.Accepted());
        assertThat(records.find(PoolRecord.TABLE, "small/web")).isEmpty();
    }
}
