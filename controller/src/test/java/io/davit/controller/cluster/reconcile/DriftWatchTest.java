package io.davit.controller.cluster.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.HostId;
import io.davit.controller.Specs;
import io.davit.controller.cluster.change.ClusterBench;
import io.davit.controller.cluster.change.ClusterLifecycle;
import io.davit.controller.fleet.health.EventLog;
import io.davit.controller.fleet.session.StepOutcome;
import io.davit.controller.model.observed.RoleInventory.Obstacle;
import io.davit.controller.plan.step.Drift;
import io.davit.controller.plan.step.Step;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DriftWatchTest {

    private ClusterBench bench;

    @BeforeEach
    void bringUp() throws Exception {
        bench = new ClusterBench();
        assertThat(bench.apply(Specs.SMALL, bench.planned(Specs.SMALL)))
                .isInstanceOf(ClusterLifecycle.Started.class);
        bench.idle();
    }

    @AfterEach
    void stop() {
        bench.close();
    }

    private HostId id(String name) {
        return bench.clusters.load("small").bindings().host(name).orElseThrow();
    }

    private Drift seen() throws InterruptedException {
        bench.reconcile(bench.drifts);
        return bench.drifts.of("small").orElseThrow();
    }

    private List<String> told() {
        return bench.events.since(Instant.EPOCH).stream()
                .filter(event -> event.kind() == EventLog.Kind.DRIFT)
                .map(EventLog.HostEvent::text)
                .toList();
    }

    @Test
    void aClusterThatIsAsAppliedHasNone() throws Exception {
        assertThat(bench.drifts.of("small")).as("nobody has looked yet").isEmpty();
        assertThat(seen().hosts())
                .containsOnlyKeys("e1", "e2", "e3", "s1", "w1", "w2")
                .allSatisfy((_, differences) -> assertThat(differences).isEmpty());
        assertThat(told()).isEmpty();
    }

    @Test
    void aFileThatIsEditedByHandIsToldWithItsHostAndClearsWhenItIsMended() throws Exception {
        seen();
        int done = bench.fleet().applied().size();
        bench.fleet().edit(id("w1"), "worker", "worker.config", "# by hand\n");

        var drift = seen();

        assertThat(drift.hosts().get("w1"))
                .first()
                .asString()
                .contains("worker.config: differs from the spec: content");
        assertThat(drift.hosts().get("w2")).isEmpty();
        assertThat(bench.fleet().applied()).as("nothing is done about it").hasSize(done);
        assertThat(told())
                .singleElement()
                .asString()
                .startsWith("has drifted from the applied spec: ");

        bench.apply(Specs.SMALL);
        bench.idle();
        assertThat(bench.drifts.of("small")).as("it was seen before the operation").isEmpty();
        assertThat(seen().hosts().get("w1")).isEmpty();
    }

    @Test
    void whatSomebodyAddsToAServiceIsToldAndStopsNoApply() throws Exception {
        bench.fleet()
                .add(
                        id("w1"),
                        "worker",
                        new Obstacle(
                                Obstacle.Kind.NOT_OURS,
                                "/etc/default/k3s-agent",
                                "/etc/default/k3s-agent sets K3S_URL",
                                "remove that line"));

        assertThat(seen().hosts().get("w1")).as("it may be meant").isEmpty();
        assertThat(seen().additions())
                .containsExactly(Map.entry("w1", List.of("/etc/default/k3s-agent sets K3S_URL")));
        var plan = bench.planned(Specs.SMALL).plan();
        assertThat(plan.converged()).isTrue();
        assertThat(plan.warnings())
                .containsExactly("w1: /etc/default/k3s-agent sets K3S_URL; remove that line");
    }

    @Test
    void aServiceThatOnlyDoesNotRunIsNone() throws Exception {
        bench.fleet().kill(id("w1"), "worker", "k3s-agent");
        assertThat(bench.planned(Specs.SMALL).plan().steps()).isNotEmpty();
        assertThat(seen().hosts().get("w1")).isEmpty();
    }

    @Test
    void aServerThatServesIsUpWhateverSystemdKnows() throws Exception {
        bench.fleet().notifiesLate(id("s1"), "control-plane", "k3s", true);
        assertThat(bench.planned(Specs.SMALL).plan().converged()).isTrue();
        assertThat(seen().hosts())
                .allSatisfy((_, differences) -> assertThat(differences).isEmpty());
    }

    /** For a minute after an apply k3s may be busy, and nobody can say how the nodes are marked. */
    @Test
    void labelsThatNobodyCanTellOfNowAreNone() throws Exception {
        bench.fleet().kill(id("s1"), "control-plane", "k3s");
        bench.fleet().notifiesLate(id("w1"), "worker", "k3s-agent", true);
        assertThat(bench.planned(Specs.SMALL).plan().steps())
                .extracting(Step::id)
                .contains("s1/node/label", "w1/node/label");
        assertThat(seen().hosts())
                .allSatisfy((_, differences) -> assertThat(differences).isEmpty());
    }

    @Test
    void aHostThatIsAwayIsNotToldOf() throws Exception {
        bench.fleet().edit(id("w1"), "worker", "worker.config", "# by hand\n");
        bench.fleet().connected(id("w1"), false);
        assertThat(seen().hosts()).doesNotContainKey("w1").containsKey("w2");
    }

    @Test
    void whatAnOperationDoesIsNone() throws Exception {
        seen();
        bench.fleet()
                .faultForEver(
                        "w1/worker/file.worker.config",
                        new StepOutcome.Retry(Duration.ofSeconds(1), "later"));
        bench.fleet().edit(id("w1"), "worker", "worker.config", "# by hand\n");
        bench.apply(Specs.SMALL);
        if (bench.clusters.running("small").isPresent()) {
            bench.reconcile(bench.drifts);
            assertThat(bench.drifts.of("small")).isEmpty();
        }
        bench.idle();
        assertThat(seen().hosts().get("w1")).as("it was not brought about").isNotEmpty();
    }
}
