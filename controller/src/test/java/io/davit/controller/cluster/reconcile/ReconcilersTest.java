package io.davit.controller.cluster.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.HostId;
import io.davit.controller.Specs;
import io.davit.controller.cluster.change.ClusterBench;
import io.davit.controller.cluster.change.TakeSnapshot;
import io.davit.controller.cluster.reconcile.Reconcilers.Trigger;
import io.davit.controller.fleet.enroll.HostBinding;
import io.davit.controller.fleet.enroll.HostState;
import io.davit.controller.fleet.enroll.Retirement;
import io.davit.controller.fleet.health.EventLog;
import io.davit.controller.security.audit.Change;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ReconcilersTest {

    private final ClusterBench bench = new ClusterBench();
    private final WorkQueue queue = new WorkQueue(bench.clock.timer());
    private final Reconcilers reconcilers =
            new Reconcilers(queue, bench.clusters, bench.hosts(), bench.events);
    private final List<String> runs = new CopyOnWriteArrayList<>();

    ReconcilersTest() throws Exception {}

    @AfterEach
    void close() {
        queue.close();
        bench.close();
    }

    private void register(String name, Trigger... triggers) {
        reconcilers.perCluster(
                name,
                () ->
                        _ -> {
                            runs.add(name);
                            return Duration.ofHours(1);
                        },
                triggers);
    }

    private List<String> nextRuns() throws InterruptedException {
        runs.clear();
        do {
            bench.clock.advance(WorkQueue.EVENT_DELAY);
        } while (WorkQueueTest.runDue(queue) > 0);
        return runs;
    }

    private HostId createCluster() throws InterruptedException {
        bench.apply(Specs.SMALL, bench.planned(Specs.SMALL));
        bench.idle();
        return bench.clusters.load("small").bindings().host("w1").orElseThrow();
    }

    @Test
    void eventsRunOnlyTheReconcilersThatAskedForThem() throws Exception {
        register("timer");
        register("change", Trigger.CLUSTER_CHANGED);
        register("session", Trigger.HOST_SESSION);
        assertThat(nextRuns()).isEmpty();

        var host = createCluster();
        assertThat(nextRuns()).containsExactlyInAnyOrder("timer", "change", "session");

        bench.lifecycle.run(ClusterBench.ANN, new TakeSnapshot("small"));
        bench.idle();
        assertThat(nextRuns()).containsExactly("change");

        bench.events.add(host, EventLog.Kind.HOST_DOWN, "", "");
        assertThat(nextRuns()).containsExactly("session");
        bench.events.add(host, EventLog.Kind.DRIFT, "", "");
        assertThat(nextRuns()).isEmpty();

        register("late");
        assertThat(nextRuns()).containsExactly("late");
    }

    @Test
    void aHostReconcilerRunsWhenTheHostIsRetiredAndWhenItConnects() throws Exception {
        var host = new HostId("a".repeat(32));
        reconcilers.perHost(
                "test",
                () ->
                        key -> {
                            runs.add(key);
                            return Optional.empty();
                        });
        bench.changes.make(
                new Change(ClusterBench.ANN, "test", "host/" + host, ""),
                transaction -> {
                    Retirement.begin(
                            transaction,
                            ClusterBench.host(host, HostState.ACTIVE, "w1"),
                            new HostBinding("removed", "w1"),
                            true);
                    return host;
                });
        assertThat(nextRuns()).containsExactly(host.value());
        bench.events.add(host, EventLog.Kind.HOST_UP, "", "");
        assertThat(nextRuns()).containsExactly(host.value());
    }
}
