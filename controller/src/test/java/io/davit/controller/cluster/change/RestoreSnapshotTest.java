package io.davit.controller.cluster.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.HostId;
import io.davit.common.NodeState;
import io.davit.common.Secret;
import io.davit.controller.Specs;
import io.davit.controller.cluster.credentials.ClusterMaterial;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.fleet.session.StepOutcome;
import io.davit.controller.model.spec.ValidSpec;
import io.davit.controller.model.version.Versions;
import io.davit.controller.plan.context.StepIds;
import io.davit.controller.plan.material.AgentToken;
import io.davit.controller.plan.material.CredentialRotation;
import io.davit.controller.plan.material.ServerCredentials;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.plan.step.Plan;
import io.davit.controller.plan.step.Step;
import io.davit.controller.security.audit.AuditRow;
import io.davit.controller.security.audit.AuditTrail;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** From the question of an operator to the end of the operation. */
class RestoreSnapshotTest {

    private ClusterBench bench;
    private String snapshot;
    private Map<String, String> addresses = Map.of();

    @BeforeEach
    void takeOne() throws Exception {
        bench = new ClusterBench();
        assertThat(bench.apply(Specs.SMALL, bench.planned(Specs.SMALL)))
                .isInstanceOf(ClusterLifecycle.Started.class);
        bench.idle();
        bench.fleet().write("as in the snapshot");
        snapshot =
                ((ClusterLifecycle.Started)
                                bench.lifecycle.run(ClusterBench.ANN, new TakeSnapshot("small")))
                        .operationId();
        bench.idle();
        bench.fleet().write("written later");
    }

    @AfterEach
    void stop() {
        bench.close();
    }

    private ClusterLifecycle.Answer ask(String name, String planDigest, String... replaced)
            throws InterruptedException {
        return ask(name, planDigest, Optional.empty(), replaced);
    }

    private ClusterLifecycle.Answer ask(
            String name, String planDigest, Optional<Versions> versions, String... replaced)
            throws InterruptedException {
        return bench.lifecycle.run(
                ClusterBench.ANN,
                new RestoreSnapshot(
                        "small",
                        name,
                        Set.of(replaced),
                        addresses,
                        Set.of(),
                        versions,
                        planDigest));
    }

    private Plan seen(String... replaced) throws InterruptedException {
        var answer = ask(snapshot, "", replaced);
        assertThat(answer).isInstanceOf(ClusterLifecycle.AsksFirst.class);
        return ((ClusterLifecycle.AsksFirst) answer).plan();
    }

    private HostId id(String host) {
        return bench.clusters.load("small").bindings().host(host).orElseThrow();
    }

    private void ends(ClusterLifecycle.Answer answer) {
        var started = (ClusterLifecycle.Started) answer;
        bench.idle();
        var operation = bench.stored.find(started.operationId()).orElseThrow();
        assertThat(operation.causes()).isEmpty();
        assertThat(operation.outsideEnvelope()).isEmpty();
        assertThat(operation.state()).isEqualTo(OperationState.DONE);
        assertThat(bench.fleet().violations()).isEmpty();
        assertThat(bench.fleet().written()).isEqualTo("as in the snapshot");
    }

    @Test
    void nothingIsTouchedBeforeAPersonHasSeenThePlan() throws Exception {
        var plan = seen();
        assertThat(bench.clusters.running("small")).isEmpty();
        assertThat(bench.fleet().written()).isEqualTo("written later");
        assertThat(seen().digest()).isEqualTo(plan.digest());

        ends(ask(snapshot, plan.digest()));
        assertThat(bench.planned(Specs.SMALL).plan().converged()).isTrue();
        assertThat(new AuditTrail(bench.records).newest(200).stream().map(AuditRow::method))
                .contains("davit.operator.v1.EtcdSnapshots/Restore");
    }

    @Test
    void anotherPlanThanTheOneThatWasSeenIsLookedAtAgain() throws Exception {
        assertThat(((ClusterLifecycle.Refused) ask(snapshot, "ab")).why())
                .extracting(Blocker::cause)
                .containsExactly("the plan has changed and no longer has the digest ab");
        assertThat(((ClusterLifecycle.Refused) ask("another", "")).why())
                .extracting(Blocker::cause)
                .containsExactly("this controller has no snapshot another of cluster small");
    }

    @Test
    void revisionsGoOnAboveAllThatWasEverSeen() throws Exception {
        long before = 0;
        for (int i = 0; i < 3; i++) {
            ends(ask(snapshot, seen().digest()));
            var restored = bench.clusters.load("small").record().restored();
            assertThat(restored.times()).isEqualTo(i + 1);
            assertThat(restored.revision()).isGreaterThanOrEqualTo(before + 1_000_000_000);
            before = restored.revision();
        }
    }

    /** A member whose machine burnt with the data of the others. */
    @Test
    void anotherMachineTakesThePlaceOfAMemberOnTheWay() throws Exception {
        var gone = id("e2");
        bench.fleet().connected(gone, false);
        bench.fleet().vanish(gone);
        assertThat(((ClusterLifecycle.Refused) ask(snapshot, "")).why())
                .extracting(Blocker::host)
                .containsExactly("e2");
        var next = bench.fleet().add(new Random(5), "198.18.0.12").id();

        var plan = seen("e2");
        assertThat(plan.removals()).extracting(Plan.Removal::hostId).containsExactly(gone);
        ends(ask(snapshot, plan.digest(), "e2"));
        assertThat(id("e2")).isEqualTo(next);
    }

    @Test
    void machinesAtOtherAddressesTakeThePlacesOfMostMembers() throws Exception {
        addresses = Map.of("e1", "198.18.0.151", "e2", "198.18.0.152");
        var random = new Random(5);
        for (String host : List.of("e1", "e2")) {
            bench.fleet().connected(id(host), false);
            bench.fleet().vanish(id(host));
            bench.fleet().add(random, addresses.getOrDefault(host, ""));
        }

        ends(ask(snapshot, seen("e1", "e2").digest(), "e1", "e2"));

        String file = Specs.SMALL.replace("0.11,", "0.151,").replace("0.12,", "0.152,");
        assertThat(bench.planned(file).plan().converged()).isTrue();
    }

    @Test
    void noSnapshotIsTakenOfDataThatAreHalfBack() throws Exception {
        bench.fleet()
                .fault(
                        "s1/control-plane/service.k3s",
                        new StepOutcome.Blocked("it hangs", "end it"));
        ask(snapshot, seen().digest());
        bench.idle();

        assertThat(bench.lifecycle.run(ClusterBench.ANN, new TakeSnapshot("small")))
                .asString()
                .contains("a restore is in progress");
    }

    @Test
    void whatAnEvictedMachineKnewChangesWithTheNextApply() throws Exception {
        var material =
                new ClusterMaterial(
                        bench.changes,
                        bench.records,
                        bench.secrets,
                        _ -> Secret.ofText("k"),
                        bench.clock,
                        new SecureRandom());
        material.make("small");
        var stolen = id("e2");
        ClusterBench.ban(bench.changes, stolen, "e2");
        bench.fleet().evict(stolen);
        bench.fleet().connected(stolen, false);
        bench.fleet().vanish(stolen);
        bench.fleet().add(new Random(5), "198.18.0.12");

        ends(ask(snapshot, seen("e2").digest(), "e2"));

        assertThat(bench.planned(Specs.SMALL).plan().steps())
                .extracting(Step::id)
                .contains("cluster/agent-token", StepIds.SERVER_CREDENTIALS);
        bench.fleet().connected(id("e3"), false);
        var waiting = bench.planned(Specs.SMALL).plan();
        assertThat(waiting.refusals()).isEmpty();
        assertThat(waiting.warnings())
                .anyMatch(it ->
                        it.startsWith("a machine that was revoked with `davit hosts evict` still"));
        bench.fleet().connected(id("e3"), true);
        material.rotateAgentToken("small", new AgentToken(2, Map.of()));
        material.serverCredentials("small", ServerCredentials.FIRST.next(Map.of()));
        assertThat(bench.planned(Specs.SMALL).plan().converged()).isTrue();
    }

    /** Once a server has run the next version nothing else leads back. */
    @Test
    void anUpgradeIsTakenBackWithTheDataFromBefore() throws Exception {
        var then = ValidSpec.versions(bench.clusters.load("small").spec().cluster());
        String next = Specs.SMALL.replace("v1.34.1", "v1.35.0");
        var upgrade =
                new ApplySpec(
                        next.getBytes(StandardCharsets.UTF_8),
                        new Approval(new Intent.Apply(), true, false, Set.of()),
                        Set.of(),
                        CredentialRotation.NONE,
                        Set.of(),
                        "",
                        "");
        assertThat(bench.lifecycle.run(ClusterBench.ANN, upgrade))
                .isInstanceOf(ClusterLifecycle.Started.class);
        bench.idle();
        assertThat(versions()).containsOnly("v1.35.0+k3s1");

        var asked = ask(snapshot, "", Optional.of(then));
        var plan = ((ClusterLifecycle.AsksFirst) asked).plan();
        assertThat(plan.warnings())
                .contains("K3s is rolled back from v1.35.0+k3s1 to v1.34.1+k3s1 on all hosts");
        ends(ask(snapshot, plan.digest(), Optional.of(then)));

        assertThat(versions()).containsOnly("v1.34.1+k3s1");
        assertThat(bench.planned(Specs.SMALL).plan().converged()).isTrue();
    }

    private List<String> versions() {
        return bench.fleet().nodes().stream().map(NodeState::kubeletVersion).toList();
    }

    @Test
    void whereMostMembersHaveLostTheirDataThePlanNamesARestore() throws Exception {
        for (String host : List.of("e1", "e2")) {
            bench.fleet().kill(id(host), "etcd", "etcd");
            bench.fleet().deleteDataDirectories(id(host));
        }

        assertThat(bench.planned(Specs.SMALL).plan().blockers())
                .extracting(Blocker::remedy)
                .anyMatch(it ->
                        it.endsWith(
                                "`davit etcd restore SNAPSHOT`, because too few members still have"
                                        + " their data"));
        ends(ask(snapshot, seen().digest()));
    }
}
