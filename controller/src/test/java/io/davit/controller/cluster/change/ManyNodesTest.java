package io.davit.controller.cluster.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.NodeState;
import io.davit.controller.Specs;
import io.davit.controller.cluster.change.ClusterLifecycle.Answer;
import io.davit.controller.cluster.change.ClusterLifecycle.AsksFirst;
import io.davit.controller.cluster.change.ClusterLifecycle.NothingToDo;
import io.davit.controller.cluster.change.ClusterLifecycle.Refused;
import io.davit.controller.plan.step.Step;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The API lists 10,000 other nodes before those of the spec. */
class ManyNodesTest {

    private static final String WITHOUT_W2 = Specs.SMALL.replaceAll(".*name: w2.*\n", "");

    private ClusterBench bench;

    @BeforeEach
    void bringUp() throws Exception {
        bench = new ClusterBench();
        bench.apply(Specs.SMALL, bench.planned(Specs.SMALL));
        bench.idle();
        for (int i = 0; i < 10_000; i++) {
            bench.fleet()
                    .api()
                    .otherNodes
                    .add(new NodeState("a" + i, "u" + i, false, "", "", "True", "v1.34.1+k3s1"));
        }
    }

    @AfterEach
    void stop() {
        bench.close();
    }

    private Answer reboot() throws InterruptedException {
        return bench.lifecycle.run(
                ClusterBench.ANN, new RebootHosts("small", Set.of("w2"), false, false, ""));
    }

    @Test
    void theLastNodeIsDrainedBeforeItIsRemovedOrRebooted() throws Exception {
        assertThat(bench.planned(WITHOUT_W2).plan().steps())
                .extracting(Step::id)
                .contains("w2/node/drain", "w2/node/delete");
        assertThat(((AsksFirst) reboot()).plan().steps())
                .extracting(Step::id)
                .contains("w2/node/drain");
    }

    @Test
    void aListThatAnOlderAgentCutRefusesWorkOnUnlistedNodes() throws Exception {
        bench.fleet()
                .withoutFeatures(bench.clusters.load("small").bindings().host("s1").orElseThrow());

        for (Answer answer : new Answer[] {bench.apply(WITHOUT_W2), reboot()}) {
            assertThat(answer).isInstanceOf(Refused.class);
            assertThat(((Refused) answer).why())
                    .singleElement()
                    .satisfies(why -> {
                        assertThat(why.host()).isEqualTo("w2");
                        assertThat(why.cause()).contains("only the first 1000 nodes");
                        assertThat(why.remedy()).contains("run `davit agents upgrade`");
                    });
        }
        assertThat(bench.apply(Specs.SMALL)).isInstanceOf(NothingToDo.class);
    }
}
