package io.davit.controller.cluster.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.NodeState;
import io.davit.common.ProbeDetails.HeldPod;
import io.davit.controller.Specs;
import io.davit.controller.cluster.change.ClusterLifecycle.AsksFirst;
import io.davit.controller.cluster.change.ClusterLifecycle.Refused;
import io.davit.controller.cluster.change.ClusterLifecycle.Started;
import io.davit.controller.cluster.reconcile.PoolJoinReconciler;
import io.davit.controller.cluster.reconcile.WindowReconciler;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.engine.run.WayBack;
import io.davit.controller.fleet.enroll.PoolMember;
import io.davit.controller.fleet.session.StepOutcome;
import io.davit.controller.model.spec.ValidSpec;
import io.davit.controller.model.version.EtcdVersion;
import io.davit.controller.model.version.Versions;
import io.davit.controller.plan.material.CredentialRotation;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.security.audit.Actor;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Window, checks and drain, from a request to the machines. It is Monday noon at first. */
class TurnSettingsTest {

    private static final String OLD = "v1.33.2+k3s1";
    private static final String NEW = "v1.34.1+k3s1";
    private static final String WINDOW =
            "window: {days: [tue], start: 11:00, end: 17:00, timeZone: UTC}";
    private static final String JOB = "checks: [{kind: CronJob, namespace: shop, name: smoke}]";

    private ClusterBench bench;
    private String operation = "";

    @BeforeEach
    void bringUp() throws Exception {
        bench = new ClusterBench();
        bench.server.releases(OLD, NEW);
        String yaml = Specs.SMALL.replace(NEW, OLD);
        ended(bench.apply(yaml, bench.planned(yaml)));
    }

    @AfterEach
    void stop() {
        bench.close();
        assertThat(bench.fleet().violations()).isEmpty();
        assertThat(bench.fleet().nodes()).noneMatch(NodeState::unschedulable);
    }

    private static Request file(String version, String settings, String digest) {
        String yaml =
                Specs.SMALL.replace(NEW, version)
                        + "  pools: [{name: web, role: worker, max: 4}]\n  upgrade: {"
                        + settings
                        + "}\n";
        return new ApplySpec(
                yaml.getBytes(StandardCharsets.UTF_8),
                Approval.of(true),
                Set.of(),
                CredentialRotation.NONE,
                Set.of(),
                digest,
                "");
    }

    private ClusterLifecycle.Answer ask(Request request) throws InterruptedException {
        return bench.lifecycle.run(ClusterBench.ANN, request);
    }

    /**
     * @param request by the digest of the plan that was seen
     */
    private OperationRecord approved(Function<String, Request> request)
            throws InterruptedException {
        var answer = ask(request.apply(""));
        return ended(
                answer instanceof AsksFirst(var plan) ? ask(request.apply(plan.digest())) : answer);
    }

    private OperationRecord upgrade(String settings) throws InterruptedException {
        return approved(digest -> file(NEW, settings, digest));
    }

    private OperationRecord goBack(String snapshot, Versions to) throws InterruptedException {
        return approved(digest ->
                new RestoreSnapshot(
                        "small", snapshot, Set.of(), Map.of(), Set.of(), Optional.of(to), digest));
    }

    private OperationRecord ended(ClusterLifecycle.Answer answer) {
        assertThat(answer).isInstanceOf(Started.class);
        operation = ((Started) answer).operationId();
        return ended();
    }

    private OperationRecord ended() {
        bench.idle();
        return bench.stored.find(operation).orElseThrow();
    }

    private OperationState afterDays(int days) {
        bench.bench.timer.set(Duration.ofDays(days));
        new WindowReconciler(bench.clusters, bench.operations, bench.bench.timer.clock())
                .reconcile(bench.clusters.load("small"));
        return ended().state();
    }

    private OperationState resumed() throws Exception {
        bench.resume(operation);
        return ended().state();
    }

    private String wayBack() {
        return WayBack.of(ended(), bench.stored.steps(operation), bench.snapshots::before);
    }

    private List<String> upgraded() {
        return bench.fleet().nodes().stream()
                .filter(node -> node.kubeletVersion().equals(NEW))
                .map(NodeState::name)
                .toList();
    }

    @Test
    void outsideItsWindowOnlyFilesComeAndItGoesOnByItself() throws Exception {
        var paused = upgrade(WINDOW);

        assertThat(paused.causes().getFirst().remedy())
                .contains("resumes automatically on Tue 2026-11-24 11:00 UTC");
        assertThat(afterDays(0)).isEqualTo(OperationState.PAUSED);
        assertThat(upgraded()).isEmpty();
        assertThat(bench.fleet().applied()).anyMatch(it -> it.contains("w2/worker/fetch.k3s"));
        assertThat(bench.snapshots.last("small")).as("it would be a day old").isEmpty();
        assertThat(ask(new TakeSnapshot("small"))).isInstanceOf(Started.class);
        bench.idle();
        assertThat(afterDays(1)).isEqualTo(OperationState.DONE);
        assertThat(upgraded()).containsExactly("s1", "w1", "w2");
        assertThat(bench.snapshots.of("small").getFirst().name())
                .as("of the day on which it was taken")
                .matches("20261124-\\d{6}-\\w{4}");
        assertThat(bench.stored.newest("small").orElseThrow().id()).isEqualTo(operation);
    }

    @Test
    void whoResumesItHasItNow() throws Exception {
        assertThat(upgrade(WINDOW).state()).isEqualTo(OperationState.PAUSED);

        assertThat(resumed()).isEqualTo(OperationState.DONE);
    }

    @Test
    void whatAPersonHasPausedNoWindowResumes() throws Exception {
        bench.operations.pause(upgrade(WINDOW).id(), "ann");

        assertThat(afterDays(1)).isEqualTo(OperationState.PAUSED);
        assertThat(upgraded()).isEmpty();
    }

    @Test
    void aWindowThatClosesOnTheWayLeavesTheRestToTheNext() throws Exception {
        afterDays(1);
        upgrade(WINDOW + ", pauseAfter: canary, canary: w2, drain: {}");
        afterDays(1);

        assertThat(resumed()).isEqualTo(OperationState.PAUSED);
        assertThat(upgraded()).containsExactly("s1", "w2");
        assertThat(afterDays(6)).isEqualTo(OperationState.DONE);
    }

    @Test
    void aJobThatFailsAfterTheCanaryHoldsTheOthers() throws Exception {
        upgrade(JOB + ", pauseAfter: canary");
        bench.fleet().api().unwell.add("smoke");

        assertThat(resumed()).isEqualTo(OperationState.FAILED);
        assertThat(upgraded()).containsExactly("s1", "w1");
        bench.fleet().api().unwell.clear();
        assertThat(resumed()).isEqualTo(OperationState.DONE);
    }

    @Test
    void aWorkloadThatLacksPodsIsToldBeforeAndHoldsEverybody() throws Exception {
        String check = "checks: [{kind: StatefulSet, namespace: shop, name: db, timeout: 1m}]";
        bench.fleet().api().unwell.add("db");

        assertThat(((AsksFirst) ask(file(NEW, check, ""))).plan().concerns())
                .anyMatch(it -> it.cause().contains("StatefulSet shop/db is failing"));
        assertThat(upgrade(check).state()).isEqualTo(OperationState.FAILED);
        assertThat(upgraded()).isEmpty();
    }

    @Test
    void onlyAnAdminHasAJobRun() throws Exception {
        var maintainer = new Actor("operator/max", "maintainer", "198.18.0.1");

        assertThat(bench.lifecycle.run(maintainer, file(OLD, JOB, "")))
                .asString()
                .contains("CronJob shop/smoke", "access level admin");
        ended(bench.lifecycle.run(maintainer, file(OLD, JOB.replace("CronJob", "Deployment"), "")));
    }

    @Test
    void aPodThatWouldNotLeaveStaysThroughAnUpgradeIfToldAndNeverThroughAReboot() throws Exception {
        bench.fleet().api().held.put("w1", List.of(new HeldPod("shop/alone", "", 0, 0)));

        assertThat(ask(file(NEW, "drain: {}", "")))
                .isInstanceOf(Refused.class)
                .asString()
                .contains("shop/alone");
        assertThat(upgrade("drain: {onBlocked: skip}").state()).isEqualTo(OperationState.DONE);
        assertThat(ask(new RebootHosts("small", Set.of("w1"), false, false, "")))
                .isInstanceOf(Refused.class)
                .asString()
                .contains("shop/alone");
    }

    @Test
    void aDrainThatFailsStopsTheUpgradeAndLeavesNoCordon() throws Exception {
        bench.fleet().fault("w1/node/evict", new StepOutcome.Blocked("held", "free it"));

        assertThat(upgrade("drain: {}").state()).isEqualTo(OperationState.FAILED);
        assertThat(upgraded()).containsExactly("s1");
    }

    @Test
    void patchDayGoesByTheSameRules() throws Exception {
        ended(
                ask(
                        file(
                                OLD,
                                WINDOW
                                        + ", canary: w2, soak: 1m, drain: {rebootsOnly: true}, "
                                        + JOB,
                                "")));

        var reboot =
                approved(digest ->
                        new RebootHosts("small", Set.of("w1", "w2"), false, false, digest));

        assertThat(reboot.state()).isEqualTo(OperationState.PAUSED);
        assertThat(bench.stored.steps(operation))
                .map(it -> it.step().id())
                .containsSubsequence(
                        "cluster/check-1.w2",
                        "w2/node/evict",
                        "w2/host/reboot",
                        "w2/worker/soak",
                        "cluster/check-1.w1",
                        "w1/host/reboot");
        assertThat(afterDays(1)).isEqualTo(OperationState.DONE);
        assertThat(bench.fleet().reboots(bench.bench.id("w1"))).isEqualTo(1);
    }

    @Test
    void nothingOfThemHoldsUpTheWayBack() throws Exception {
        var before = ValidSpec.versions(bench.clusters.load("small").spec().cluster());
        afterDays(1);
        String snapshot = upgrade(WINDOW + ", pauseAfter: servers, " + JOB).id();
        assertThat(resumed()).isEqualTo(OperationState.DONE);
        afterDays(1);
        bench.fleet().api().unwell.add("smoke");

        var back = goBack(snapshot, before);

        assertThat(back.state()).isEqualTo(OperationState.DONE);
        var steps = bench.stored.steps(back.id());
        assertThat(wayBack()).isEmpty();
        // nothing stops before the older files are there
        assertThat(steps)
                .filteredOn(it -> it.step().id().equals("w1/worker/stop"))
                .singleElement()
                .satisfies(it -> assertThat(it.step().dependsOn()).contains("w2/worker/fetch.k3s"));
        assertThat(upgraded()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aWayBackThatWasGivenUpLetsNothingOlderNearTheData(int attempts) throws Exception {
        var before = ValidSpec.versions(bench.clusters.load("small").spec().cluster());
        String snapshot = upgrade("").id();
        for (int i = 0; i < attempts; i++) {
            bench.fleet().fault("e1/etcd/stop", new StepOutcome.Blocked("it hangs", "end it"));
            assertThat(goBack(snapshot, before).state()).isEqualTo(OperationState.FAILED);
        }

        assertThat(ask(file(OLD, "", ""))).asString().contains("cannot downgrade K3s to " + OLD);
        assertThat(upgrade("").state()).isEqualTo(OperationState.DONE);
        assertThat(goBack(snapshot, before).state()).isEqualTo(OperationState.DONE);
    }

    @Test
    void aLaterPlanStillNamesTheSnapshotThatLeadsBack() throws Exception {
        String snapshot = upgrade("pauseAfter: canary").id();
        assertThat(ask(new TakeSnapshot("small"))).isInstanceOf(Started.class);
        bench.idle();

        assertThat(resumed()).isEqualTo(OperationState.DONE);

        assertThat(wayBack())
                .startsWith("run `davit etcd restore " + snapshot + " --with-versions");
    }

    @Test
    void aSnapshotOfANewerK3sComesBackOnlyWithThat() throws Exception {
        var before = ValidSpec.versions(bench.clusters.load("small").spec().cluster());
        String older = upgrade("").id();
        var after = ValidSpec.versions(bench.clusters.load("small").spec().cluster());
        String newer = ended(ask(new TakeSnapshot("small"))).id();
        goBack(older, before);

        assertThat(
                        ask(
                                new RestoreSnapshot(
                                        "small",
                                        newer,
                                        Set.of(),
                                        Map.of(),
                                        Set.of(),
                                        Optional.empty(),
                                        "")))
                .asString()
                .contains("add --with-versions");

        bench.fleet().fault("e1/etcd/service.etcd", new StepOutcome.Blocked("it hangs", "end it"));
        assertThat(goBack(newer, after).state()).isEqualTo(OperationState.FAILED);
        assertThat(ask(file(OLD, "", ""))).asString().contains("first set k3s.version: " + NEW);
        assertThat(upgrade("").state()).isEqualTo(OperationState.DONE);
    }

    @Test
    void whoDiesWhileItWaitsForItsTurnIsStartedWithoutAsking() throws Exception {
        upgrade("pauseAfter: canary");
        bench.fleet().kill(bench.bench.id("w2"), "worker", "k3s-agent");

        assertThat(resumed()).isEqualTo(OperationState.DONE);
    }

    @Test
    void whatRanDuringItsPauseIsNotInTheWayLater() throws Exception {
        upgrade(WINDOW + ", pauseAfter: servers, " + JOB);
        resumed();
        memberBoots();
        bench.fleet().api().unwell.add("smoke");
        afterDays(1);
        assertThat(resumed()).isEqualTo(OperationState.FAILED);
        bench.fleet().api().unwell.clear();

        assertThat(resumed()).isEqualTo(OperationState.DONE);
        assertThat(upgraded()).contains("w2", "web-1");
    }

    @Test
    void aMemberOfAPoolThatHasToWaitForItJoinsAfterwards() throws Exception {
        upgrade(WINDOW);
        memberBoots();
        assertThat(upgraded()).isEmpty();

        afterDays(1);
        hoursPass();

        assertThat(upgraded()).contains("web-1");
    }

    private void memberBoots() throws InterruptedException {
        var id = bench.fleet().add(new Random(7), "198.18.0.50").id();
        bench.fleet().name(id, "web-1");
        Chores.enrol(
                bench.changes,
                new PoolMember(id, "small", "web", "web-1", "198.18.0.50", "token", false),
                bench.clock.instant());
        hoursPass();
    }

    private void hoursPass() throws InterruptedException {
        for (int i = 0; i < 4 * PoolJoinReconciler.MAX_ATTEMPTS; i++) {
            bench.clock.advance(Duration.ofHours(1));
            bench.reconcile(bench.joins);
        }
        bench.idle();
    }

    @ParameterizedTest
    @CsvSource({"canary, w1/worker/soak, 2", "servers, s1/control-plane/soak, 1"})
    void aPauseOutlastsANewPlan(String stage, String step, int hosts) throws Exception {
        bench.fleet().fault(step, new StepOutcome.Retry(Duration.ZERO, "not now"));

        assertThat(upgrade("soak: 1m, pauseAfter: " + stage).state())
                .isEqualTo(OperationState.PAUSED);

        assertThat(upgraded()).hasSize(hosts);
        assertThat(bench.stored.steps(operation))
                .anyMatch(it -> it.step().id().equals(step) && it.state().well());
        assertThat(resumed()).isEqualTo(OperationState.DONE);
    }

    @Test
    void k3sGetsNoOtherVersionWhileAMemberIsAway() throws Exception {
        bench.fleet().powerOff(bench.clusters.load("small").bindings().host("e2").orElseThrow());

        assertThat(ask(file(NEW, "", ""))).asString().contains("all etcd members to be online");
    }

    @Test
    void theSnapshotFromBeforeAnotherEtcdIsOfTheOneThatWasReplaced() throws Exception {
        String name = ended(ask(new TakeSnapshot("small"))).id();
        var ran =
                EtcdVersion.parse(bench.snapshots.find(name).orElseThrow().content().etcdVersion());

        assertThat(bench.snapshots.before("small", Optional.empty(), ran)).contains(name);
        assertThat(bench.snapshots.before("small", Optional.empty(), EtcdVersion.parse("3.7.4")))
                .isEmpty();
    }
}
