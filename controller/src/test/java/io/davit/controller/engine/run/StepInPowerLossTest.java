package io.davit.controller.engine.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.controller.Specs;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.ValidSpec;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The controller loses its power while a spare machine takes the place of a lost worker. */
@Timeout(300)
class StepInPowerLossTest {

    private static final String LOST = "w2";
    private static final String ELSEWHERE = "198.18.0.99";

    /** The worker is lost, and the accepted file has the spare machine's address. */
    private static ExecutorBench lost(long seed) throws InterruptedException {
        var spec = Specs.of(1, 1, 2, false);
        var bench = new ExecutorBench(spec, seed);
        assertThat(bench.run(bench.accept(false)).state()).isEqualTo(OperationState.DONE);
        bench.bench.fleet.powerOff(bench.bench.id(LOST));
        var hosts =
                spec.cluster().hosts().stream()
                        .map(host ->
                                host.name().equals(LOST)
                                        ? new HostSpec(
                                                LOST,
                                                ELSEWHERE,
                                                host.roles(),
                                                host.labels(),
                                                host.taints())
                                        : host)
                        .toList();
        var next = new ValidSpec(Specs.withHosts(spec.cluster(), hosts), 2);
        bench.accept(next);
        var stored = bench.clusters;
        stored.bindings = stored.bindings.replacing(Set.of(LOST));
        stored.record = stored.record.replacing(stored.bindings.replacedHosts(), next.cluster());
        bench.bench.only = Set.of(LOST);
        return bench;
    }

    @Test
    void itHasThePlaceWhereverThePowerIsCutAndNobodyElseStartsAnew() throws InterruptedException {
        int cuts = 0;
        for (int write = 1; ; write++) {
            var bench = lost(100 + write);
            boolean cut = PowerLossTest.cut(bench, bench.accept(false), write);
            var spare = bench.bench.id(LOST);

            assertThat(bench.clusters.bindings.host(LOST)).contains(spare);
            assertThat(bench.bench.fleet.passwordOf(LOST)).contains(spare);
            assertThat(bench.starts(LOST, "worker", "k3s-agent")).isEqualTo(1);
            assertThat(bench.starts("w1", "worker", "k3s-agent")).isEqualTo(1);
            assertThat(bench.starts("s1", "control-plane", "k3s")).isEqualTo(1);
            bench.bench.only = Set.of();
            assertThat(bench.plan(false).converged()).as("cut at write %d", write).isTrue();
            if (!cut) {
                break;
            }
            cuts++;
        }
        System.out.printf("executor: power cut at %d writes while a spare steps in%n", cuts);
        assertThat(cuts).isGreaterThan(10);
    }
}
