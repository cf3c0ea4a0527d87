package io.davit.controller.cluster.change;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.davit.controller.Specs;
import io.davit.controller.cluster.change.ClusterLifecycle.Answer;
import io.davit.controller.cluster.change.ClusterLifecycle.NothingToDo;
import io.davit.controller.cluster.change.ClusterLifecycle.Refused;
import io.davit.controller.cluster.change.ClusterLifecycle.Started;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.plan.material.CredentialRotation;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Blocker;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An apply succeeds only if the cluster is healthy afterwards. */
class ApplyHealthTest {

    private ClusterBench bench;

    @BeforeEach
    void createCluster() throws Exception {
        bench = new ClusterBench();
        assertThat(ended(apply(Specs.SMALL)).state()).isEqualTo(OperationState.DONE);
    }

    @AfterEach
    void stop() {
        bench.close();
    }

    private Answer apply(String yaml) throws InterruptedException {
        return bench.lifecycle.run(
                ClusterBench.ANN,
                new ApplySpec(
                        yaml.getBytes(UTF_8),
                        Approval.of(true),
                        Set.of(),
                        CredentialRotation.NONE,
                        Set.of(),
                        "",
                        ""));
    }

    private OperationRecord ended(Answer answer) {
        bench.idle();
        return bench.stored.find(((Started) answer).operationId()).orElseThrow();
    }

    @Test
    void aHealthyClusterHasNothingToDo() throws Exception {
        assertThat(apply(Specs.SMALL)).isInstanceOf(NothingToDo.class);
    }

    @Test
    void aDeletedNodeFailsTheApplyAndNamesTheRepair() throws Exception {
        bench.fleet().deleteNode("w1");

        assertThat(apply(Specs.SMALL))
                .isInstanceOfSatisfying(
                        Refused.class,
                        refused ->
                                assertThat(refused.why())
                                        .map(Blocker::remedy)
                                        .singleElement()
                                        .asString()
                                        .startsWith("run `davit repair small/w1`"));
    }

    @Test
    void damagedDataIsNamedInsteadOfAnotherApply() throws Exception {
        bench.fleet()
                .damage(bench.clusters.load("small").bindings().host("e2").orElseThrow(), "etcd");

        var answer = apply(Specs.SMALL);

        var causes = answer instanceof Refused(var why) ? why : ended(answer).causes();
        assertThat(causes)
                .map(Blocker::remedy)
                .singleElement()
                .asString()
                .startsWith("run `davit repair small/e2`");
    }

    @Test
    void aChangeThatLeavesTheClusterDegradedIsIncomplete() throws Exception {
        bench.fleet().deleteNode("w1");

        var operation = ended(apply(Specs.SMALL + "  upgrade: {soak: 1m}\n"));

        assertThat(operation.state()).isEqualTo(OperationState.INCOMPLETE);
        assertThat(operation.causes()).map(Blocker::host).containsExactly("w1");
    }
}
