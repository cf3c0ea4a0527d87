package io.davit.controller.engine.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.ProbeDetails.EtcdMember;
import io.davit.common.ProbeDetails.ListedMember;
import io.davit.controller.Specs;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.engine.run.ExecutorBench;
import io.davit.controller.plan.step.Effect;
import io.davit.controller.plan.step.ProbeCall;
import io.davit.controller.plan.step.Step;
import org.junit.jupiter.api.Test;

/** A plan that is made of what is so now knows who leads etcd. */
class EtcdReadingsTest {

    /** The host whose member leads, by its HostId. */
    private static String leader(ExecutorBench bench) {
        var fleet = bench.bench.fleet;
        var told =
                (EtcdMember)
                        fleet.read(bench.bench.id("e1"), "etcd", ProbeCall.of("member")).details();
        return told.members().stream()
                .filter(it -> it.id().equals(told.leaderId()))
                .map(ListedMember::name)
                .findFirst()
                .orElseThrow();
    }

    @Test
    void whoLeadsGetsAnotherVersionLast() throws Exception {
        for (long seed = 1; seed < 6; seed++) {
            var spec = Specs.withVersions(Specs.of(3, 1, 0, false), "v1.34.1+k3s1", "3.5.33");
            var bench = new ExecutorBench(spec, seed);
            assertThat(bench.apply().state()).isEqualTo(OperationState.DONE);
            bench.accept(Specs.withVersions(spec, "v1.34.1+k3s1", "3.6.14"));

            assertThat(bench.plan(false).steps())
                    .filteredOn(step -> step.effect() == Effect.RESTART)
                    .hasSize(3)
                    .extracting(Step::hostId)
                    .last()
                    .asString()
                    .contains(leader(bench));
        }
    }
}
