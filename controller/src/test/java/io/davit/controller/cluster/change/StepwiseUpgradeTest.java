package io.davit.controller.cluster.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.controller.Specs;
import io.davit.controller.cluster.change.ClusterLifecycle.AsksFirst;
import io.davit.controller.cluster.change.ClusterLifecycle.Invalid;
import io.davit.controller.cluster.change.ClusterLifecycle.NothingToDo;
import io.davit.controller.cluster.change.ClusterLifecycle.Started;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.fleet.session.StepOutcome;
import io.davit.controller.model.spec.Problem;
import io.davit.controller.model.spec.ValidSpec;
import io.davit.controller.plan.material.CredentialRotation;
import io.davit.controller.plan.step.Approval;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One file over several minor versions. */
class StepwiseUpgradeTest {

    private static final String OLD = "v1.32.1+k3s1";
    private static final String BETWEEN = "v1.33.9+k3s1";
    private static final String NEW = "v1.34.1+k3s1";

    private ClusterBench bench;

    @BeforeEach
    void bringUp() throws Exception {
        bench = new ClusterBench();
        bench.server.releases(OLD, "v1.33.4+k3s1", BETWEEN, NEW);
    }

    @AfterEach
    void stop() {
        bench.close();
    }

    private static String file(String version) {
        return Specs.SMALL.replace(NEW, version);
    }

    private ClusterLifecycle.Answer apply(String yaml) throws InterruptedException {
        return bench.lifecycle.run(
                ClusterBench.ANN,
                new ApplySpec(
                        yaml.getBytes(StandardCharsets.UTF_8),
                        Approval.of(true),
                        Set.of(),
                        CredentialRotation.NONE,
                        Set.of(),
                        "",
                        ""));
    }

    private OperationRecord ended(String yaml) throws InterruptedException {
        var started = (Started) apply(yaml);
        bench.idle();
        return bench.stored.find(started.operationId()).orElseThrow();
    }

    private List<String> versions() {
        return bench.fleet().nodes().stream()
                .map(node -> node.kubeletVersion())
                .distinct()
                .toList();
    }

    @Test
    void itGoesThroughTheVersionBetweenAndEndsWithTheFileAsItWasGiven() throws Exception {
        assertThat(ended(file(OLD)).state()).isEqualTo(OperationState.DONE);
        String yaml = Specs.SMALL.replace("  k3s:", "  k3s:   # up we go");

        var seen = bench.planned(yaml);
        assertThat(seen.spec().k3sVersion()).hasToString(NEW);
        assertThat(seen.plan().outline())
                .startsWith("k3s " + OLD + " → " + BETWEEN)
                .contains("when all hosts are healthy, repeat these steps for k3s " + NEW);

        var operation = ended(yaml);

        assertThat(operation.causes()).isEmpty();
        assertThat(operation.state()).isEqualTo(OperationState.DONE);
        assertThat(operation.operator()).isEqualTo(ClusterBench.ANN.name());
        assertThat(versions()).containsExactly(NEW);
        assertThat(bench.clusters.specYaml("small")).contains(yaml);
        assertThat(bench.clusters.load("small").spec().generation()).isEqualTo(3);
        assertThat(bench.snapshots.of("small"))
                .extracting(it -> it.origin().k3sVersion())
                .containsExactlyInAnyOrder(OLD, BETWEEN);
        assertThat(apply(yaml)).isInstanceOf(NothingToDo.class);
        assertThat(bench.fleet().violations()).isEmpty();
    }

    @Test
    void whereItFailedTheSameFileGoesOn() throws Exception {
        ended(file(OLD));
        bench.fleet()
                .fault("s1/control-plane/artifact.k3s", new StepOutcome.Failed("no", List.of()));

        assertThat(ended(Specs.SMALL).state()).isEqualTo(OperationState.FAILED);
        assertThat(bench.clusters.specYaml("small")).contains(file(BETWEEN));

        assertThat(ended(Specs.SMALL).state()).isEqualTo(OperationState.DONE);
        assertThat(versions()).containsExactly(NEW);
        assertThat(bench.fleet().violations()).isEmpty();
    }

    /** The release between would stop at it. */
    @Test
    void aKeyThatAVersionBetweenHasNotIsAProblemOfTheFile() throws Exception {
        bench.server.releases("v1.27.1+k3s1", "v1.28.4+k3s1", "v1.29.3+k3s1");
        ended(file("v1.27.1+k3s1"));

        var answer = apply(file("v1.29.3+k3s1\n    server: {default-runtime: crun}"));

        assertThat(((Invalid) answer).problems())
                .extracting(Problem::message)
                .singleElement()
                .asString()
                .startsWith("K3s v1.28.4+k3s1 has no key");
        assertThat(versions()).containsExactly("v1.27.1+k3s1");
    }

    @Test
    void serversGoNoFurtherThanWorkersHaveFollowed() throws Exception {
        ended(file(OLD));
        for (int attempt = 0; attempt < 2; attempt++) {
            bench.fleet().fault("w1/worker/artifact.k3s", new StepOutcome.Failed("no", List.of()));
            assertThat(ended(Specs.SMALL).state()).isEqualTo(OperationState.FAILED);
            assertThat(versions()).containsOnly(OLD, BETWEEN);
        }

        assertThat(ended(Specs.SMALL).state()).isEqualTo(OperationState.DONE);
        assertThat(versions()).containsExactly(NEW);
    }

    @Test
    void aKeyThatCameWithTheUpgradeIsNotInTheWayBack() throws Exception {
        bench.server.releases("v1.28.4+k3s1", "v1.29.3+k3s1");
        ended(file("v1.28.4+k3s1"));
        var then = Optional.of(ValidSpec.versions(bench.clusters.load("small").spec().cluster()));
        String snapshot = ended(file("v1.29.3+k3s1\n    server: {default-runtime: crun}")).id();
        Function<String, Request> back =
                digest ->
                        new RestoreSnapshot(
                                "small", snapshot, Set.of(), Map.of(), Set.of(), then, digest);

        var asked = (AsksFirst) bench.lifecycle.run(ClusterBench.ANN, back.apply(""));
        assertThat(asked.plan().warnings()).anyMatch(it -> it.contains("default-runtime"));
        bench.lifecycle.run(ClusterBench.ANN, back.apply(asked.plan().digest()));
        bench.idle();

        assertThat(versions()).containsExactly("v1.28.4+k3s1");
        assertThat(apply(file("v1.28.4+k3s1"))).isInstanceOf(NothingToDo.class);
    }
}
