package io.davit.controller.cluster.reconcile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.davit.controller.Specs;
import io.davit.controller.cluster.change.ClusterBench;
import io.davit.controller.cluster.change.ClusterLifecycle;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.operation.OperationState;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A cluster that nobody applies for a year keeps its certificates. */
class CertificateReconcilerTest {

    private ClusterBench bench;
    private CertificateReconciler upkeep;

    @BeforeEach
    void bringUp() throws Exception {
        start();
        assertThat(bench.apply(Specs.SMALL, bench.planned(Specs.SMALL)))
                .isInstanceOf(ClusterLifecycle.Started.class);
        idle();
    }

    private void start() throws Exception {
        bench = new ClusterBench();
        upkeep = new CertificateReconciler(bench.context(bench.fleet()));
    }

    @AfterEach
    void stop() {
        bench.close();
    }

    private void idle() {
        await().atMost(Duration.ofSeconds(60))
                .until(() -> bench.clusters.running("small").isEmpty());
    }

    private int operations() {
        return bench.stored.list("small", 100).size();
    }

    @Test
    void theyAreMadeAnewBeforeTheyEndAndNothingRestarts() throws Exception {
        int starts = bench.fleet().totalStarts();
        bench.reconcile(upkeep);
        assertThat(operations()).as("nothing is due").isEqualTo(1);

        bench.clock.advance(Duration.ofDays(300));
        bench.bench.timer.sleep(Duration.ofDays(300));
        bench.fleet().restartWanted(id("w1"), "worker", "k3s-agent");
        bench.reconcile(upkeep);
        idle();
        var renewal = bench.stored.newest("small").orElseThrow();
        assertThat(renewal.state()).as("%s", renewal.causes()).isEqualTo(OperationState.DONE);
        assertThat(renewal.operator()).isEqualTo("controller");
        assertThat(bench.stored.steps(renewal.id()).stream().map(it -> it.step().work().kind()))
                .containsOnly("EnsureCertificate")
                .hasSize(7);
        assertThat(bench.fleet().totalStarts()).isEqualTo(starts);

        bench.reconcile(upkeep);
        assertThat(operations()).as("each is due once").isEqualTo(2);
    }

    /** A newer operation would take the person's away: only the newest can be approved. */
    @Test
    void anOperationThatWaitsForAPersonIsLeftToThemForTwoWeeks() throws Exception {
        bench.clock.advance(Duration.ofDays(300));
        bench.bench.timer.sleep(Duration.ofDays(300));
        var applied = bench.stored.newest("small").orElseThrow();
        bench.stored.save(
                new OperationRecord(
                        applied.id(),
                        applied.cluster(),
                        applied.generation(),
                        OperationState.NEEDS_APPROVAL,
                        applied.envelope(),
                        applied.approval(),
                        applied.round(),
                        applied.operator(),
                        applied.startedAt(),
                        Optional.of(bench.clock.instant()),
                        applied.causes(),
                        applied.outsideEnvelope(),
                        applied.next()));
        bench.reconcile(upkeep);
        assertThat(operations()).isEqualTo(1);

        bench.clock.advance(Duration.ofDays(14));
        bench.bench.timer.sleep(Duration.ofDays(14));
        bench.reconcile(upkeep);
        assertThat(operations()).isEqualTo(2);
        idle();
    }

    private io.davit.common.HostId id(String host) {
        return bench.clusters.load("small").bindings().host(host).orElseThrow();
    }
}
