package io.davit.controller.cluster.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.ProbeDetails.RequestedApi;
import io.davit.controller.Facts;
import io.davit.controller.Specs;
import io.davit.controller.cluster.change.ClusterLifecycle.Answer;
import io.davit.controller.cluster.change.ClusterLifecycle.AsksFirst;
import io.davit.controller.cluster.change.ClusterLifecycle.Invalid;
import io.davit.controller.cluster.change.ClusterLifecycle.NothingToDo;
import io.davit.controller.cluster.change.ClusterLifecycle.Refused;
import io.davit.controller.cluster.change.ClusterLifecycle.Started;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.plan.material.CredentialRotation;
import io.davit.controller.plan.step.AgentWork.Disposal;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.Effect;
import io.davit.controller.plan.step.Plan;
import io.davit.controller.plan.step.Step;
import io.davit.controller.security.audit.Actor;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the product answers, and when. */
class ClusterLifecycleTest {

    private static final String WITHOUT_W2 = Specs.SMALL.replaceAll("(?m)^.*name: w2.*\n", "");

    private ClusterBench bench;

    @BeforeEach
    void enrolHosts() throws Exception {
        bench = new ClusterBench();
    }

    @AfterEach
    void stop() {
        bench.close();
    }

    private static ApplySpec apply(String yaml, Set<String> removals, String digest, String key) {
        return new ApplySpec(
                yaml.getBytes(StandardCharsets.UTF_8),
                Approval.of(false),
                removals,
                CredentialRotation.NONE,
                Set.of(),
                digest,
                key);
    }

    private static ApplySpec apply(String yaml) {
        return apply(yaml, Set.of(), "", "");
    }

    private Answer ask(Request request) throws InterruptedException {
        return bench.lifecycle.run(ClusterBench.ANN, request);
    }

    private void bringUp() throws InterruptedException {
        assertThat(bench.apply(Specs.SMALL, bench.planned(Specs.SMALL)))
                .isInstanceOf(Started.class);
        bench.idle();
    }

    @Test
    void rotatingTheAgentTokenRestartsK3sButNotEtcd() throws Exception {
        bringUp();
        var request =
                new ApplySpec(
                        Specs.SMALL.getBytes(StandardCharsets.UTF_8),
                        Approval.of(true),
                        Set.of(),
                        CredentialRotation.of(false, true),
                        Set.of(),
                        "",
                        "");

        var planned = (ClusterLifecycle.Planned) bench.lifecycle.preview(ClusterBench.ANN, request);

        assertThat(planned.plan().steps())
                .filteredOn(step -> step.effect() == Effect.RESTART)
                .extracting(Step::host)
                .containsExactlyInAnyOrder("s1", "w1", "w2");
    }

    /** The version before knew no such rule, and accepted it. */
    @Test
    void aRuleThatIsNewerThanAClusterWarnsAndRefusesOnlyWhatIsNew() throws Exception {
        bringUp();
        String clash = ", taints: [\"a=1:NoSchedule\", \"a=2:NoSchedule\"]}";
        String broken = Specs.SMALL.replaceFirst("roles: \\[worker]}", "roles: [worker]" + clash);
        assertThat(ask(apply(broken))).isInstanceOf(Invalid.class);
        StoredSpecs.replace(bench.changes, "small", broken);

        assertThat(bench.planned(broken).notes().warnings())
                .anySatisfy(it -> assertThat(it).contains("a=2:NoSchedule"));
        String more = broken.replace("{disk: ssd}}", "{disk: ssd}" + clash.replace("a=", "b="));
        assertThat(ask(apply(more))).isInstanceOf(Invalid.class);
    }

    /** Judged by what runs: what was accepted may be older, after a restore of the controller. */
    @Test
    void aLeapOverAMinorVersionNamesWhatToWriteFirst() throws Exception {
        String old = Specs.SMALL.replace("v1.34.1+k3s1", "v1.32.1+k3s1");
        assertThat(ask(apply(old))).isInstanceOf(Started.class);
        bench.idle();

        assertThat(((Refused) ask(apply(Specs.SMALL))).why())
                .extracting(Blocker::remedy)
                .contains(
                        "first set k3s.version: v1.33.x+k3s1 in the spec, using the newest patch"
                                + " that `davit versions` lists, and apply");
    }

    /** The snapshot is of what ran, whatever the next file says. */
    @Test
    void anUpgradeTakesASnapshotAndKeepsItsName() throws Exception {
        String old = Specs.SMALL.replace("v1.34.1+k3s1", "v1.33.1+k3s1");
        assertThat(ask(apply(old))).isInstanceOf(Started.class);
        bench.idle();
        var next = apply(Specs.SMALL);
        assertThat(ask(next).toString()).contains("--allow-downtime");

        var started =
                (Started)
                        ask(
                                new ApplySpec(
                                        next.yaml(),
                                        Approval.of(true),
                                        Set.of(),
                                        CredentialRotation.NONE,
                                        Set.of(),
                                        "",
                                        ""));
        bench.idle();

        assertThat(bench.stored.find(started.operationId()).orElseThrow().state())
                .isEqualTo(OperationState.DONE);
        assertThat(bench.snapshots.of("small"))
                .singleElement()
                .satisfies(held -> {
                    assertThat(held.name()).isEqualTo(started.operationId());
                    assertThat(held.origin().k3sVersion()).isEqualTo("v1.33.1+k3s1");
                });
    }

    /** Else a colleague's apply would go on with what somebody has stopped for a reason. */
    @Test
    void whileAnOperationIsPausedNobodyElseChangesTheClusterAndSnapshotsGoOn() throws Exception {
        bringUp();
        var operation = bench.stored.newest("small").orElseThrow();
        bench.stored.save(
                operation.ended(
                        OperationState.PAUSED,
                        List.of(
                                Blocker.of(
                                        "paused by ann",
                                        "davit operations resume " + operation.id())),
                        List.of(),
                        bench.clock.instant()));
        String paused = operation.id();

        var refused = (Refused) ask(apply(Specs.SMALL.replace("disk: ssd", "disk: hdd")));

        assertThat(refused.why())
                .singleElement()
                .satisfies(why -> {
                    assertThat(why.cause()).isEqualTo("operation " + paused + " is paused by ann");
                    assertThat(why.remedy()).startsWith("davit operations resume " + paused);
                });
        assertThat(ask(new TakeSnapshot("small"))).isInstanceOf(Started.class);
        bench.idle();

        bench.resume(paused);
        bench.idle();
        assertThat(bench.stored.find(paused).orElseThrow().state()).isEqualTo(OperationState.DONE);
        assertThat(ask(apply(Specs.SMALL))).isInstanceOf(NothingToDo.class);
    }

    private static Set<String> ids(Plan plan) {
        return plan.removals().stream().map(it -> it.hostId().value()).collect(Collectors.toSet());
    }

    @Test
    void aFileWithProblemsIsInvalidAndAllOfThemAreTold() throws Exception {
        String wrong = Specs.SMALL.replace("[worker]}", "[worke]}").replace("vxlan", "vxlam");
        assertThat(((Invalid) ask(apply(wrong))).problems()).hasSizeGreaterThan(1);
        assertThat(bench.clusters.find("small")).isEmpty();
    }

    @Test
    void anApprovedPlanIsStartedAndBringsTheClusterUp() throws Exception {
        var seen = bench.planned(Specs.SMALL);
        var started = (Started) bench.apply(Specs.SMALL, seen);
        bench.idle();
        assertThat(bench.stored.find(started.operationId()).orElseThrow().state())
                .isEqualTo(OperationState.DONE);
    }

    @Test
    void whatIsAsItIsWantedHasNothingToDo() throws Exception {
        bringUp();
        assertThat(ask(apply(Specs.SMALL))).isInstanceOf(NothingToDo.class);
    }

    @Test
    void whatIsInTheWayRefusesAllOfItBeforeAnythingIsTouched() throws Exception {
        String unknownMachine = Specs.SMALL.replace("198.18.0.16", "198.18.0.99");
        assertThat(((Refused) ask(apply(unknownMachine))).why())
                .extracting(Blocker::host)
                .containsExactly("w2");
        assertThat(bench.clusters.find("small")).isEmpty();
    }

    @Test
    void hostsLeaveOnlyWhenAPersonHasNamedEachById() throws Exception {
        bringUp();
        var asks = (AsksFirst) ask(apply(WITHOUT_W2));
        assertThat(asks.plan().removals()).extracting(Plan.Removal::host).containsExactly("w2");
        assertThat(bench.clusters.running("small")).isEmpty();

        assertThat(ask(apply(WITHOUT_W2, ids(asks.plan()), asks.plan().digest(), "")))
                .isInstanceOf(Started.class);
        bench.idle();
        assertThat(bench.clusters.load("small").bindings().host("w2")).isEmpty();
    }

    @Test
    void aPlanThatIsNoLongerTheOneThatWasSeenIsRefused() throws Exception {
        assertThat(((Refused) ask(apply(Specs.SMALL, Set.of(), "seen", ""))).why())
                .singleElement()
                .satisfies(it ->
                        assertThat(it.cause())
                                .isEqualTo(
                                        "the plan has changed and no longer has the digest seen"));
    }

    @Test
    void aSecondOperationIsRefusedAndTheFirstIsNamed() throws Exception {
        bringUp();
        var first = bench.stored.list("small", 1).getFirst();
        bench.stored.save(first.running(first.envelope())); // and no thread ends it
        assertThat(((Refused) ask(new TakeSnapshot("small"))).why())
                .singleElement()
                .satisfies(it -> assertThat(it.cause()).contains(first.id()));
    }

    @Test
    void theSameRequestSentTwiceStartsOneOperation() throws Exception {
        var request = apply(Specs.SMALL, Set.of(), "", "key-1");
        var first = ask(request);
        assertThat(first).isInstanceOf(Started.class);
        assertThat(ask(request)).isEqualTo(first);
    }

    @Test
    void whatCanGiveRootOnHostsNeedsAnAdminAndNothingElseDoes() throws Exception {
        var maintainer = new Actor("operator/max", "maintainer", "198.18.0.1");
        String passing =
                Specs.SMALL.replace(
                        "version: v1.34.1+k3s1",
                        "version: v1.34.1+k3s1\n    agent: {kubelet-arg: [max-pods=50]}");
        String mirrored =
                Specs.SMALL.replace(
                        "  network:",
                        "  registries: {mirrors: {\"*\": {endpoint:"
                                + " [\"https://m.example.test\"]}}}\n"
                                + "  network:");
        refused(maintainer, passing, "k3s.agent.kubelet-arg needs the access level admin");
        refused(maintainer, mirrored, "registries.mirrors.* needs the access level admin");
        assertThat(bench.lifecycle.run(maintainer, apply(Specs.SMALL))).isInstanceOf(Started.class);
        bench.idle();
        refused(maintainer, mirrored, "registries.mirrors.* needs the access level admin");
        assertThat(ask(apply(mirrored)).toString())
                .as("an admin has the right, and is told of something else")
                .contains("--allow-downtime")
                .doesNotContain("access level");
    }

    private void refused(Actor actor, String yaml, String why) throws InterruptedException {
        assertThat(bench.lifecycle.run(actor, apply(yaml)))
                .isInstanceOfSatisfying(
                        Refused.class,
                        refused ->
                                assertThat(refused.why())
                                        .singleElement()
                                        .satisfies(it -> assertThat(it.cause()).startsWith(why)));
    }

    private Answer upgrade(String planDigest) throws InterruptedException {
        return ask(
                new ApplySpec(
                        Specs.SMALL.getBytes(StandardCharsets.UTF_8),
                        Approval.of(true),
                        Set.of(),
                        CredentialRotation.NONE,
                        Set.of(),
                        planDigest,
                        ""));
    }

    @Test
    void whatMayBreakIsForAPersonToKnowBeforeItBegins() throws Exception {
        assertThat(ask(apply(Specs.SMALL.replace("v1.34.1+k3s1", "v1.33.1+k3s1"))))
                .isInstanceOf(Started.class);
        bench.idle();
        bench.fleet()
                .api()
                .requested
                .add(new RequestedApi("resource.k8s.io/v1beta1", "deviceclasses", "1.34"));

        var asks = (AsksFirst) upgrade("");

        assertThat(asks.plan().concerns()).extracting(Blocker::host).containsExactly("s1");
        assertThat(upgrade(asks.plan().digest())).isInstanceOf(Started.class);
        bench.idle();
        assertThat(upgrade("")).isInstanceOf(NothingToDo.class);
    }

    private Answer reboot(String digest) throws InterruptedException {
        return ask(new RebootHosts("small", Set.of(), true, false, digest));
    }

    @Test
    void hostsThatNeedItBootAnewOnceAPersonHasSeenThePlan() throws Exception {
        bringUp();
        assertThat(reboot("")).isInstanceOf(NothingToDo.class);
        for (String host : Set.of("e1", "w1")) {
            bench.fleet()
                    .facts(
                            bench.clusters.load("small").bindings().host(host).orElseThrow(),
                            it -> Facts.with(it, Map.of("rebootBecause", List.of("libc6"))));
        }
        var asks = (AsksFirst) reboot("");
        assertThat(asks.plan().outline())
                .contains("1. etcd members, one at a time: e1", "2. worker w1");
        assertThat(((Refused) reboot("another")).why())
                .extracting(Blocker::cause)
                .containsExactly("the plan has changed and no longer has the digest another");

        var started = (Started) reboot(asks.plan().digest());
        bench.idle();
        assertThat(bench.stored.find(started.operationId()).orElseThrow().state())
                .isEqualTo(OperationState.DONE);
        assertThat(reboot("")).isInstanceOf(NothingToDo.class);
        assertThat(ask(apply(Specs.SMALL))).isInstanceOf(NothingToDo.class);
    }

    @Test
    void aClusterEndsWhenAPersonHasNamedAllItsHosts() throws Exception {
        bringUp();
        var asks =
                (AsksFirst) ask(new TakeDownCluster("small", Disposal.DESTROY, Set.of(), Set.of()));
        assertThat(asks.plan().removals()).hasSize(6);

        var approved = new TakeDownCluster("small", Disposal.DESTROY, Set.of(), ids(asks.plan()));
        assertThat(ask(approved)).isInstanceOf(Started.class);
        bench.idle();
        assertThat(bench.clusters.find("small")).isEmpty();
    }
}
