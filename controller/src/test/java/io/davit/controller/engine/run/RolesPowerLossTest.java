package io.davit.controller.engine.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.controller.Specs;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.Role;
import io.davit.controller.model.spec.ValidSpec;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The controller loses its power again and again while a server and a worker change places, and a
 * load balancer moves from one member of etcd to another.
 */
@Timeout(300)
class RolesPowerLossTest {

    private static final Map<String, List<Role>> NEXT =
            Map.of(
                    "s3", List.of(Role.WORKER),
                    "w1", List.of(Role.CONTROL_PLANE),
                    "e2", List.of(Role.ETCD),
                    "e1", List.of(Role.ETCD, Role.LOAD_BALANCER));

    private static ExecutorBench moving(long seed) throws InterruptedException {
        var spec = Specs.of(3, 3, 2, 2, false);
        var bench = new ExecutorBench(spec, seed);
        assertThat(bench.run(bench.accept(false)).state()).isEqualTo(OperationState.DONE);
        var hosts =
                spec.cluster().hosts().stream()
                        .map(host ->
                                new HostSpec(
                                        host.name(),
                                        host.address(),
                                        NEXT.getOrDefault(host.name(), host.roles()),
                                        host.labels(),
                                        host.taints()))
                        .toList();
        bench.accept(new ValidSpec(Specs.withHosts(spec.cluster(), hosts), 2));
        return bench;
    }

    @Test
    void rolesMoveWhereverThePowerIsCutAndNothingElseStartsAnew() throws InterruptedException {
        int cuts = 0;
        for (int write = 1; ; write += 9) {
            var bench = moving(write);
            int etcd = bench.starts("e1", "etcd", "etcd") + bench.starts("e2", "etcd", "etcd");
            boolean cut = PowerLossTest.cut(bench, bench.accept(false), write);

            assertThat(bench.plan(false).converged()).as("cut at write %d", write).isTrue();
            assertThat(bench.bench.fleet.nodes()).as("cut at write %d", write).hasSize(5);
            assertThat(bench.starts("e1", "etcd", "etcd") + bench.starts("e2", "etcd", "etcd"))
                    .isEqualTo(etcd);
            assertThat(bench.starts("s1", "control-plane", "k3s")).isEqualTo(1);
            assertThat(bench.starts("w2", "worker", "k3s-agent")).isEqualTo(1);
            assertThat(bench.starts("e3", "load-balancer", "haproxy")).isEqualTo(1);
            if (!cut) {
                break;
            }
            cuts++;
        }
        System.out.printf("executor: power cut at %d writes while roles move%n", cuts);
        assertThat(cuts).isGreaterThan(10);
    }
}
