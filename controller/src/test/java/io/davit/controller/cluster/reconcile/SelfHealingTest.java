package io.davit.controller.cluster.reconcile;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.HostId;
import io.davit.controller.Specs;
import io.davit.controller.cluster.change.ApplySpec;
import io.davit.controller.cluster.change.ClusterBench;
import io.davit.controller.cluster.change.ClusterLifecycle.Started;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.fleet.session.StepOutcome;
import io.davit.controller.plan.material.CredentialRotation;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.security.audit.Actor;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SelfHealingTest {

    private static final String ENABLED = Specs.SMALL + "  selfHealing: true\n";

    private final ClusterBench bench = new ClusterBench();
    private final SelfHealingReconciler healing = newReconciler();

    SelfHealingTest() throws Exception {}

    @AfterEach
    void stop() {
        bench.close();
        assertThat(bench.fleet().violations()).isEmpty();
    }

    private SelfHealingReconciler newReconciler() {
        return new SelfHealingReconciler(
                bench.context(bench.fleet()), bench.health, bench.drifts::of);
    }

    private OperationState apply(String yaml) throws InterruptedException {
        var answer =
                bench.lifecycle.run(
                        ClusterBench.ANN,
                        new ApplySpec(
                                yaml.getBytes(UTF_8),
                                Approval.of(true),
                                Set.of(),
                                CredentialRotation.NONE,
                                Set.of(),
                                "",
                                ""));
        bench.idle();
        return bench.stored.find(((Started) answer).operationId()).orElseThrow().state();
    }

    private HostId id(String host) {
        return bench.clusters.load("small").bindings().host(host).orElseThrow();
    }

    private void pass(int minutes) throws InterruptedException {
        pass(healing, minutes);
    }

    /** Runs the reconcilers once per simulated minute. */
    private void pass(SelfHealingReconciler reconciler, int minutes) throws InterruptedException {
        for (int i = 0; i < minutes; i++) {
            bench.drifts.reconcile(bench.clusters.load("small"));
            reconciler.reconcile(bench.clusters.load("small"));
            bench.idle();
            bench.clock.advance(Duration.ofSeconds(61));
        }
    }

    private List<String> automatic() {
        return bench.stored.list("small", 100).reversed().stream()
                .filter(it -> it.operator().equals(Actor.controller().name()))
                .map(it -> it.approval().intent().getClass().getSimpleName())
                .toList();
    }

    private void stopWorker() {
        bench.fleet().kill(id("w1"), "worker", "k3s-agent");
    }

    private boolean workerRuns() {
        return bench.fleet().runs(id("w1"), "worker", "k3s-agent");
    }

    @Test
    void isOffByDefault() throws Exception {
        apply(Specs.SMALL);
        stopWorker();
        pass(5);

        assertThat(automatic()).isEmpty();
    }

    @Test
    void startsAStoppedServiceAfterTheGracePeriod() throws Exception {
        apply(ENABLED);
        stopWorker();
        pass(2);
        assertThat(workerRuns()).isFalse();

        pass(1);
        assertThat(workerRuns()).isTrue();
        assertThat(automatic()).containsExactly("Heal");
    }

    @Test
    void revertsAnEditedFile() throws Exception {
        apply(ENABLED);
        bench.fleet().edit(id("w1"), "worker", "worker.config", "debug: true\n");
        pass(3);

        assertThat(bench.fleet().content(id("w1"), "worker", "worker.config"))
                .doesNotContain("debug");
    }

    @Test
    void theRateLimitSurvivesAControllerRestart() throws Exception {
        apply(ENABLED);
        stopWorker();
        pass(3);
        stopWorker();
        var restarted = newReconciler();
        pass(restarted, 6);
        assertThat(workerRuns()).isFalse();

        pass(restarted, 5);
        assertThat(workerRuns()).isTrue();
    }

    @Test
    void waitsAfterAnOperatorsChangeHasFailed() throws Exception {
        bench.fleet().fault("w2/worker/service.k3s-agent", new StepOutcome.Failed("no", List.of()));
        assertThat(apply(ENABLED)).isEqualTo(OperationState.FAILED);
        pass(5);

        assertThat(automatic()).isEmpty();
    }

    @Test
    void rebuildsOneHostButNotAgainSoon() throws Exception {
        apply(ENABLED);
        bench.fleet().deleteNode("w1");
        pass(3);
        assertThat(bench.fleet().node("w1")).isPresent();

        bench.fleet().deleteNode("w1");
        pass(40);
        assertThat(automatic()).containsExactly("Repair");
    }

    @Test
    void rebuildsNoHostWithoutEvidenceOfDamage() throws Exception {
        apply(ENABLED);
        stopWorker();
        bench.fleet()
                .faultForEver(
                        "w1/worker/service.k3s-agent", new StepOutcome.Failed("no", List.of()));
        pass(35);

        assertThat(automatic()).containsExactly("Heal", "Heal", "Heal");
    }

    @Test
    void resumesOnceTheClusterWasHealthyAfterAFailedChange() throws Exception {
        apply(ENABLED);
        stopWorker();
        bench.fleet().fault("w1/worker/await", new StepOutcome.Failed("no", List.of()));
        assertThat(apply(ENABLED)).isEqualTo(OperationState.FAILED);
        pass(1);
        stopWorker();
        pass(3);

        assertThat(workerRuns()).isTrue();
    }

    @Test
    void rebuildsNoHostIfSeveralAreUnhealthy() throws Exception {
        apply(ENABLED);
        bench.fleet().deleteNode("w1");
        bench.fleet().deleteNode("w2");
        pass(15);

        assertThat(automatic()).isEmpty();
    }
}
