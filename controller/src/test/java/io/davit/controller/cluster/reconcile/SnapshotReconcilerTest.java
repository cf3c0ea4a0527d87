package io.davit.controller.cluster.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.HostId;
import io.davit.controller.Specs;
import io.davit.controller.cluster.change.ClusterBench;
import io.davit.controller.cluster.change.ClusterLifecycle;
import io.davit.controller.cluster.snapshot.Snapshot;
import io.davit.controller.fleet.session.StepOutcome;
import io.davit.controller.security.audit.Change;
import io.davit.controller.state.store.Table;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SnapshotReconcilerTest {

    private static final String SPEC =
            Specs.SMALL.replace(
                    "    version: 3.5.16\n",
                    "    version: 3.5.16\n    snapshots: {every: 6h, keep: 3}\n");

    private ClusterBench bench;
    private WorkQueue queue;

    @BeforeEach
    void bringUp() throws Exception {
        bench = new ClusterBench();
        queue = new WorkQueue(bench.clock.timer());
        new Reconcilers(queue, bench.clusters, bench.hosts(), bench.events)
                .perCluster(
                        "snapshots",
                        () ->
                                new SnapshotReconciler(
                                        bench.context(bench.fleet()), bench.snapshots));
        assertThat(bench.apply(SPEC, bench.planned(SPEC)))
                .isInstanceOf(ClusterLifecycle.Started.class);
        bench.idle();
    }

    @AfterEach
    void stop() {
        queue.close();
        bench.close();
    }

    private List<String> after(Duration time) throws InterruptedException {
        bench.clock.advance(time);
        WorkQueueTest.runDue(queue);
        bench.idle();
        return bench.snapshots.of("small").stream().map(Snapshot::name).toList();
    }

    @Test
    void oneIsTakenAtOnceAndThenAsOftenAsTheSpecSays() throws Exception {
        assertThat(after(Duration.ZERO)).hasSize(1);
        assertThat(after(Duration.ofHours(5))).hasSize(1);
        assertThat(after(Duration.ofHours(1))).hasSize(2);
        assertThat(after(Duration.ofDays(3)))
                .as("what was missed is made up for by one")
                .hasSize(3);
        var names = after(Duration.ofHours(6));
        assertThat(names).as("the spec says how many are kept").hasSize(3);
        assertThat(after(Duration.ofMinutes(1))).isEqualTo(names);
    }

    @Test
    void whatCannotBeTakenIsTriedAgainLaterAndNotAllTheTime() throws Exception {
        var members =
                List.of("e1", "e2", "e3").stream()
                        .map(it -> bench.clusters.load("small").bindings().host(it).orElseThrow())
                        .toList();
        for (HostId member : members) {
            bench.fleet().connected(member, false);
        }
        assertThat(after(Duration.ZERO)).isEmpty();
        for (HostId member : members) {
            bench.fleet().connected(member, true);
        }
        assertThat(after(Duration.ofMinutes(9))).isEmpty();
        assertThat(after(Duration.ofMinutes(1))).hasSize(1);
    }

    @Test
    void anOperationThatWaitsForAPersonCanStillBeResumedAfterwards() throws Exception {
        assertThat(after(Duration.ZERO)).hasSize(1);
        bench.fleet()
                .restartWanted(
                        bench.clusters.load("small").bindings().host("w1").orElseThrow(),
                        "worker",
                        "k3s-agent");
        bench.fleet()
                .fault(
                        "w1/worker/service.k3s-agent",
                        new StepOutcome.Failed("the disk is full", List.of()));
        String id = ((ClusterLifecycle.Started) bench.apply(SPEC)).operationId();
        bench.idle();
        assertThat(after(Duration.ofHours(6))).hasSize(2);

        bench.resume(id);
        bench.idle();
        assertThat(bench.stored.find(id).orElseThrow().causes()).isEmpty();
    }

    @Test
    void aClusterThatWaitsForImportedDataHasNothingToSaveAtFirst() throws Exception {
        bench.changes.make(
                new Change(ClusterBench.ANN, "test", "cluster/small", ""),
                transaction -> {
                    var imported =
                            new Snapshot(
                                    "20260101-120000-aaaa",
                                    "small",
                                    Instant.EPOCH,
                                    new Snapshot.Origin("e1", "", 1, "", "", 1, Map.of()),
                                    new Snapshot.Content("", "", 1, 1, 1, 1, ""),
                                    true);
                    transaction.put(
                            new Table<>("etcd-snapshot", Snapshot.class),
                            "small/" + imported.name(),
                            imported);
                    return imported;
                });

        assertThat(after(Duration.ZERO)).hasSize(1);
        assertThat(after(Duration.ofHours(6))).hasSize(2);
    }
}
