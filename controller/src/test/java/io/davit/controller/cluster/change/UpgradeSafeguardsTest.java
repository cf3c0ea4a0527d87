package io.davit.controller.cluster.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.NodeState;
import io.davit.common.ProbeDetails.HeldPod;
import io.davit.controller.Facts;
import io.davit.controller.Specs;
import io.davit.controller.cluster.change.ClusterLifecycle.AsksFirst;
import io.davit.controller.cluster.change.ClusterLifecycle.NothingToDo;
import io.davit.controller.cluster.change.ClusterLifecycle.Started;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.engine.run.WayBack;
import io.davit.controller.fleet.session.StepOutcome;
import io.davit.controller.plan.material.CredentialRotation;
import io.davit.controller.plan.step.Approval;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What stops an upgrade that goes wrong, and what leads back without a snapshot. */
class UpgradeSafeguardsTest {

    private static final String OLD = "v1.32.1+k3s1";
    private static final String PATCH = "v1.32.5+k3s1";
    private static final String NEXT = "v1.33.9+k3s1";
    private static final String LAST = "v1.34.1+k3s1";
    private static final String HOLD = "holdWorkersAt: " + OLD;
    private static final StepOutcome FAILS = new StepOutcome.Failed("no", List.of());

    /** Nothing gets its turn with these: it is Monday. */
    private static final String CLOSED =
            "window: {days: [sat], start: 11:00, end: 17:00, timeZone: UTC}, pauseAfter: canary,"
                    + " checks: [{kind: Deployment, namespace: shop, name: db, timeout: 1m}]";

    private ClusterBench bench;
    private String operation = "";

    @BeforeEach
    void bringUp() throws Exception {
        bench = new ClusterBench();
        bench.server.releases(OLD, PATCH, NEXT, LAST);
        assertThat(apply(file(OLD, ""))).isEqualTo(OperationState.DONE);
    }

    @AfterEach
    void stop() {
        bench.close();
        assertThat(bench.fleet().violations()).isEmpty();
    }

    private static String file(String version, String settings) {
        return Specs.SMALL.replace(LAST, version) + "  upgrade: {" + settings + "}\n";
    }

    private ClusterLifecycle.Answer ask(String yaml, String digest) throws InterruptedException {
        return bench.lifecycle.run(
                ClusterBench.ANN,
                new ApplySpec(
                        yaml.getBytes(StandardCharsets.UTF_8),
                        Approval.of(true),
                        Set.of(),
                        CredentialRotation.NONE,
                        Set.of(),
                        digest,
                        ""));
    }

    private OperationState apply(String yaml) throws InterruptedException {
        var answer = ask(yaml, "");
        if (answer instanceof AsksFirst(var plan)) {
            answer = ask(yaml, plan.digest());
        }
        assertThat(answer).isInstanceOf(Started.class);
        operation = ((Started) answer).operationId();
        return ended().state();
    }

    private OperationRecord ended() {
        bench.idle();
        return bench.stored.find(operation).orElseThrow();
    }

    private OperationState resumed() throws Exception {
        bench.resume(operation);
        return ended().state();
    }

    private String wayBack() {
        return WayBack.of(ended(), bench.stored.steps(operation), bench.snapshots::before);
    }

    /** Of s1, w1, w2. */
    private List<String> versions() {
        return bench.fleet().nodes().stream().map(NodeState::kubeletVersion).toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"service.k3s-agent", "soak"})
    void aWorkerThatIsLostInItsTurnStopsTheOthers(String step) throws Exception {
        bench.fleet().loseContactAfter("w1/worker/" + step);

        assertThat(apply(file(NEXT, "soak: 1m"))).isEqualTo(OperationState.INCOMPLETE);

        assertThat(ended().causes()).asString().contains("w1", "since this operation changed it");
        assertThat(resumed()).isEqualTo(OperationState.INCOMPLETE);
        assertThat(versions().getLast()).isEqualTo(OLD);
        apply(file(NEXT, "soak: 1m"));
        assertThat(versions().getLast()).as("a person wants it").isEqualTo(NEXT);
    }

    @Test
    void aWorkerThatIsLostBeforeItsTurnStopsNobody() throws Exception {
        bench.fleet().loseContactAfter("w1/worker/fetch.k3s");

        apply(file(NEXT, ""));

        assertThat(versions()).containsExactly(NEXT, OLD, NEXT);
    }

    @Test
    void aPauseThatWasNotReachedHoldsTheNextApply() throws Exception {
        String yaml = file(NEXT, "soak: 1m, pauseAfter: canary");
        bench.fleet().fault("w1/worker/soak", FAILS);
        assertThat(apply(yaml)).isEqualTo(OperationState.FAILED);

        assertThat(bench.planned(yaml).plan().warnings())
                .anyMatch(it -> it.contains("pause after"));
        assertThat(apply(yaml)).isEqualTo(OperationState.PAUSED);

        assertThat(versions()).containsExactly(NEXT, NEXT, OLD);
        bench.fleet().fault("w2/worker/artifact.k3s", FAILS);
        assertThat(resumed()).isEqualTo(OperationState.FAILED);
        assertThat(apply(yaml)).as("somebody has looked").isEqualTo(OperationState.DONE);
    }

    @Test
    void aPendingPauseDoesNotDependOnOperationHistory() throws Exception {
        String yaml = file(NEXT, "soak: 1m, pauseAfter: canary");
        bench.fleet().fault("w1/worker/soak", FAILS);
        assertThat(apply(yaml)).isEqualTo(OperationState.FAILED);
        bench.stored.saveSteps(operation, List.of());

        assertThat(apply(yaml)).isEqualTo(OperationState.PAUSED);
        assertThat(versions()).containsExactly(NEXT, NEXT, OLD);
    }

    @Test
    void aLeapPausesAlsoWhereOnlyTheNextVersionFollowsTheStage() throws Exception {
        String yaml = file(LAST, "soak: 1m, pauseAfter: servers, " + HOLD);
        bench.fleet()
                .fault(
                        "s1/control-plane/await",
                        new StepOutcome.Retry(java.time.Duration.ZERO, "not now"));
        assertThat(bench.planned(yaml).plan().outline()).anyMatch(it -> it.contains("pause after"));

        assertThat(apply(yaml)).isEqualTo(OperationState.PAUSED);

        assertThat(versions()).containsExactly(NEXT, OLD, OLD);
        assertThat(resumed()).isEqualTo(OperationState.DONE);
        assertThat(versions()).containsExactly(LAST, OLD, OLD);
    }

    @Test
    void aLeapPausesAfterTheOnlyWorker() throws Exception {
        String yaml = file(LAST, "pauseAfter: canary").replaceAll(".*name: w2.*\n", "");
        bench.close();
        bench = new ClusterBench();
        bench.server.releases(OLD, NEXT, LAST);
        assertThat(apply(yaml.replace(LAST, OLD))).isEqualTo(OperationState.DONE);

        assertThat(apply(yaml)).isEqualTo(OperationState.PAUSED);

        assertThat(versions()).containsOnly(NEXT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "pauseAfter: servers"})
    void whatAVersionBreaksOfKubeSystemStopsTheNext(String settings) throws Exception {
        bench.fleet().api().lackingWith.put(OLD, List.of("traefik"));
        bench.fleet().api().lackingWith.put(NEXT, List.of("traefik", "coredns"));

        var state = apply(file(LAST, settings));

        assertThat(state == OperationState.PAUSED ? resumed() : state)
                .isEqualTo(OperationState.FAILED);

        assertThat(versions()).containsOnly(NEXT);
        assertThat(ended().causes())
                .asString()
                .contains("coredns", "ImagePullBackOff")
                .doesNotContain("traefik");
        resumed();
        assertThat(versions()).contains(LAST);
    }

    @Test
    void theCanaryGoesBackAloneAndNothingHoldsItUp() throws Exception {
        assertThat(apply(file(NEXT, "pauseAfter: canary"))).isEqualTo(OperationState.PAUSED);
        assertThat(wayBack()).contains("upgrade.holdWorkersAt: " + OLD);
        bench.operations.cancel(operation);
        bench.fleet().api().unwell.add("db");
        int starts = bench.fleet().totalStarts();
        assertThat(ask(file(NEXT, HOLD), ""))
                .as("it may be an old copy of the file")
                .isInstanceOf(AsksFirst.class);

        assertThat(apply(file(NEXT, CLOSED + ", " + HOLD))).isEqualTo(OperationState.DONE);

        assertThat(versions()).containsExactly(NEXT, OLD, OLD);
        assertThat(bench.fleet().totalStarts()).isEqualTo(starts + 1);
        assertThat(wayBack()).doesNotContain("restore");
        assertThat(ask(file(NEXT, CLOSED + ", " + HOLD), "")).isInstanceOf(NothingToDo.class);
        assertThat(bench.planned(file(NEXT, "")).plan().outline().getLast()).contains(HOLD);
        assertThat(apply(file(NEXT, ""))).isEqualTo(OperationState.DONE);
        assertThat(versions()).containsOnly(NEXT);
    }

    @Test
    void workersAreHeldNoFurtherBackThanKubernetesAllows() throws Exception {
        assertThat(ask(file(OLD, "holdWorkersAt: v1.28.4+k3s1"), ""))
                .asString()
                .contains("more than three minor versions");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "pauseAfter: servers"})
    void aPatchGoesBackByTheFile(String settings) throws Exception {
        assertThat(bench.planned(file(PATCH, settings)).plan().outline().getLast())
                .contains("k3s.version: " + OLD + " again and apply; no data is lost");
        if (apply(file(PATCH, settings)) == OperationState.PAUSED) {
            bench.operations.cancel(operation);
        }
        assertThat(wayBack()).startsWith("set the previous k3s.version");
        bench.fleet().write("later");
        bench.fleet().api().unwell.add("db");

        assertThat(((AsksFirst) ask(file(OLD, CLOSED), "")).plan().concerns())
                .asString()
                .contains("k3s is downgraded");
        assertThat(apply(file(OLD, CLOSED))).isEqualTo(OperationState.DONE);

        assertThat(versions()).containsOnly(OLD);
        assertThat(bench.fleet().written()).isEqualTo("later");
    }

    @Test
    void patchDayNamesThePodsThatForceWouldDelete() throws Exception {
        apply(file(OLD, "drain: {onBlocked: force}"));
        bench.fleet()
                .api()
                .held
                .put(
                        "w1",
                        List.of(
                                new HeldPod("shop/alone", "", 0, 0),
                                new HeldPod("shop/db-0", "db", 1, 1)));

        var plan =
                ((AsksFirst)
                                bench.lifecycle.run(
                                        ClusterBench.ANN,
                                        new RebootHosts("small", Set.of("w1"), false, false, "")))
                        .plan();

        assertThat(plan.warnings()).asString().contains("shop/alone", "shop/db-0");
        assertThat(plan.outline()).anyMatch(it -> it.contains("after 5 minutes, they are deleted"));
    }

    @Test
    void aStepThatAnOlderAgentWouldRefuseIsFoundBeforeAnythingIsTouched() throws Exception {
        bench.fleet()
                .facts(bench.bench.id("w2"), it -> Facts.with(it, Map.of("agentVersion", "0.0.9")));
        bench.fleet().refuses("w2/worker/service.k3s-agent");

        assertThat(ask(file(NEXT, ""), ""))
                .isInstanceOf(ClusterLifecycle.Refused.class)
                .asString()
                .contains("w2", "0.0.9", "no such action", "run `davit agents upgrade`");
    }

    @Test
    void thePauseAtTheEndOfAHopHoldsTheNextApply() throws Exception {
        String yaml = file(LAST, "soak: 1m, pauseAfter: servers, " + HOLD);
        bench.fleet().fault("s1/control-plane/soak", FAILS);
        assertThat(apply(yaml)).isEqualTo(OperationState.FAILED);

        assertThat(apply(yaml)).isEqualTo(OperationState.PAUSED);

        assertThat(versions()).containsExactly(NEXT, OLD, OLD);
        assertThat(resumed()).isEqualTo(OperationState.DONE);
    }

    @Test
    void heldWorkersHaveToBeWellTooAndGetTheImagesOfTheServers() throws Exception {
        assertThat(bench.planned(file(NEXT, HOLD)).plan().steps())
                .filteredOn(it -> it.host().equals("w1"))
                .singleElement()
                .satisfies(it -> assertThat(it.work().toString()).contains("k3s-images", NEXT));

        bench.fleet().kill(bench.bench.id("w1"), "worker", "k3s-agent");

        assertThat(ask(file(NEXT, HOLD), "")).asString().contains("requires a healthy cluster");
    }

    @Test
    void aSnapshotOfANewerPatchIsRestoredWithoutIt() throws Exception {
        apply(file(PATCH, ""));
        apply(file(OLD, ""));

        assertThat(
                        bench.lifecycle.run(
                                ClusterBench.ANN,
                                new RestoreSnapshot(
                                        "small",
                                        operation,
                                        Set.of(),
                                        Map.of(),
                                        Set.of(),
                                        Optional.empty(),
                                        "")))
                .isInstanceOf(AsksFirst.class);
    }
}
