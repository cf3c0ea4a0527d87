package io.davit.controller.cluster.reconcile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.davit.common.HostId;
import io.davit.controller.Specs;
import io.davit.controller.cluster.accepted.StoredPoolMembers;
import io.davit.controller.cluster.change.Chores;
import io.davit.controller.cluster.change.ClusterBench;
import io.davit.controller.cluster.change.ClusterLifecycle;
import io.davit.controller.cluster.change.RemoveHosts;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.fleet.enroll.HostBinding;
import io.davit.controller.fleet.enroll.PoolJoin;
import io.davit.controller.fleet.enroll.PoolMember;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.fleet.session.Batch;
import io.davit.controller.fleet.session.BatchEnd;
import io.davit.controller.fleet.session.BatchListener;
import io.davit.controller.fleet.session.CheckResult;
import io.davit.controller.fleet.session.Command;
import io.davit.controller.fleet.session.HostAwayException;
import io.davit.controller.fleet.session.ProbeReading;
import io.davit.controller.fleet.session.StepOutcome;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.observed.RoleInventory.Obstacle;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.plan.step.ProbeCall;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PoolJoinReconcilerTest {

    private static final String WEB =
            Specs.SMALL.replace(
                    "  hosts:",
                    "  pools: [{name: web, role: worker, max: 4, labels: {tier: web}}]\n  hosts:");

    private final Random random = new Random(7);
    private ClusterBench bench;

    @BeforeEach
    void bringUp() throws Exception {
        bench = new ClusterBench();
        assertThat(bench.apply(WEB, bench.planned(WEB)))
                .isInstanceOf(ClusterLifecycle.Started.class);
        bench.idle();
    }

    @AfterEach
    void stop() {
        bench.close();
    }

    /** What enrolment with a pool token leaves behind. */
    private String enrolled(int last) {
        var host = bench.fleet().add(random, "198.18.0." + last);
        String name = "web-" + host.id().value().substring(0, 8);
        bench.fleet().name(host.id(), name);
        Chores.enrol(
                bench.changes,
                new PoolMember(host.id(), "small", "web", name, "198.18.0." + last, "token", false),
                bench.clock.instant());
        return name;
    }

    private HostId id(String name) {
        return bench.clusters.load("small").bindings().host(name).orElseThrow();
    }

    private boolean works(String name) {
        return bench.clusters.load("small").record().hasJoined("worker", name, id(name));
    }

    private void look(int times) throws InterruptedException {
        for (int i = 0; i < times; i++) {
            bench.reconcile(bench.joins);
        }
    }

    private OperationRecord newest() {
        return bench.stored.newest("small").orElseThrow();
    }

    private PoolJoin owed(String name) {
        return bench.members.owed().stream()
                .map(StoredPoolMembers.Owed::join)
                .filter(join -> join.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void hostsThatBootTogetherJoinInOneOperation() throws Exception {
        var names = Set.of(enrolled(50), enrolled(51), enrolled(52));
        look(1);
        assertThat(bench.clusters.running("small")).as("others are waited for").isEmpty();
        look(1);
        bench.idle();
        assertThat(newest().state()).isEqualTo(OperationState.DONE);
        assertThat(newest().approval().onlyHosts()).isEqualTo(names);
        assertThat(names).allMatch(this::works);
        look(1);
        assertThat(bench.members.owed()).isEmpty();
        assertThat(bench.planned(WEB).plan().converged()).isTrue();
    }

    /** An agent tells nothing before it is asked, and who has just booted was not asked yet. */
    @Test
    void oneThatNobodyHasObservedYetJoins() throws Exception {
        String name = enrolled(50);
        var joins = bench.newJoins(new Unobserved(bench.fleet()));
        bench.reconcile(joins);
        bench.reconcile(joins);
        bench.idle();
        assertThat(works(name)).isTrue();
    }

    @Test
    void joiningTouchesNoOtherDrift() throws Exception {
        bench.fleet().edit(id("w1"), "worker", "worker.config", "# by hand\n");
        String name = enrolled(50);
        look(2);
        bench.idle();
        assertThat(works(name)).isTrue();
        assertThat(bench.planned(WEB).plan().steps())
                .as("what an apply would mend")
                .isNotEmpty()
                .allMatch(step -> step.host().equals("w1"));
    }

    @Test
    void aHostThatEnrolsDuringAnOperationWaitsForItsEnd() throws Exception {
        bench.fleet().edit(id("w1"), "worker", "worker.config", "# by hand\n");
        bench.apply(WEB);
        String name = enrolled(50);
        bench.idle();
        assertThat(newest().state()).isEqualTo(OperationState.DONE);
        assertThat(works(name)).isFalse();
        look(2);
        bench.idle();
        assertThat(works(name)).isTrue();
    }

    @Test
    void oneThatFailsIsTriedAgainLaterAndHoldsNobodyUp() throws Exception {
        String bad = enrolled(50);
        String good = enrolled(51);
        bench.fleet()
                .faultForEver(
                        bad + "/worker/service.k3s-agent",
                        new StepOutcome.Failed("no kernel module", List.of()));
        look(2);
        bench.idle();
        assertThat(works(good)).isTrue();
        assertThat(works(bad)).isFalse();
        var first = newest();

        look(5);
        assertThat(newest()).as("not at once").isEqualTo(first);
        assertThat(bench.events.since(bench.clock.instant().minusSeconds(3600)))
                .anySatisfy(event ->
                        assertThat(event.text())
                                .contains(
                                        "attempt 1 of " + PoolJoinReconciler.MAX_ATTEMPTS,
                                        "no kernel module"));
        for (int i = 0; i < 20; i++) {
            bench.clock.advance(Duration.ofMinutes(20));
            look(2);
            bench.idle();
        }
        assertThat(owed(bad).attempts()).isEqualTo(PoolJoinReconciler.MAX_ATTEMPTS);
        assertThat(bench.stored.list("small", 100)).hasSize(1 + PoolJoinReconciler.MAX_ATTEMPTS);
    }

    @Test
    void aClockThatIsSetBackMakesNobodyWait() throws Exception {
        String name = enrolled(50);
        bench.fleet()
                .fault(
                        name + "/worker/service.k3s-agent",
                        new StepOutcome.Failed("no kernel module", List.of()));
        look(2);
        bench.idle();
        look(1);
        assertThat(works(name)).isFalse();

        bench.clock.set(Duration.ofHours(-25));
        bench.clock.advance(Duration.ofMinutes(1));
        look(2);
        bench.idle();

        assertThat(works(name)).isTrue();
    }

    @Test
    void aControllerThatStartsAnewTriesAgainWhatWasGivenUp() throws Exception {
        String name = enrolled(50);
        bench.members.note(
                bench.members.owed().getFirst(),
                join -> {
                    var worn = join;
                    for (int i = 0; i < PoolJoinReconciler.MAX_ATTEMPTS; i++) {
                        worn = worn.refused("full disk", bench.clock.instant());
                    }
                    return worn;
                });
        look(3);
        assertThat(works(name)).isFalse();
        try (var queue = new WorkQueue(bench.clock.timer())) {
            PoolJoinReconciler.resetAttempts(bench.members);
            new Reconcilers(queue, bench.clusters, bench.hosts(), bench.events)
                    .perCluster("pool joins", bench::newJoins);
            WorkQueueTest.runDue(queue);
            bench.clock.advance(Duration.ofSeconds(1));
            queue.start();
            await().atMost(Duration.ofSeconds(60)).until(() -> works(name));
        }
        bench.idle();
    }

    @Test
    void whatBlocksOneHostIsToldAndTheOthersJoin() throws Exception {
        String old = enrolled(50);
        String good = enrolled(51);
        bench.fleet()
                .obstacle(
                        id(old),
                        "worker",
                        Optional.of(
                                new Obstacle(
                                        Obstacle.Kind.NOT_OURS,
                                        "x",
                                        "/etc/rancher is there",
                                        "move it")));
        look(2);
        bench.idle();
        assertThat(works(good)).isTrue();
        assertThat(owed(old).why())
                .contains("not managed by Davit: /etc/rancher is there; move it");
    }

    @Test
    void aMemberLeavesWhenAPersonHasApprovedIt() throws Exception {
        String stays = enrolled(50);
        String goes = enrolled(51);
        look(2);
        bench.idle();
        var id = id(goes);
        var request =
                new RemoveHosts("small", Set.of(goes), false, false, false, Set.of(), Set.of());
        var asks = bench.lifecycle.run(ClusterBench.ANN, request);
        assertThat(asks).isInstanceOf(ClusterLifecycle.AsksFirst.class);
        assertThat(((ClusterLifecycle.AsksFirst) asks).plan().removals())
                .singleElement()
                .satisfies(removal -> assertThat(removal.host()).isEqualTo(goes));

        var approved =
                new RemoveHosts(
                        "small", Set.of(goes), false, false, false, Set.of(), Set.of(id.value()));
        assertThat(bench.lifecycle.run(ClusterBench.ANN, approved))
                .isInstanceOf(ClusterLifecycle.Started.class);
        bench.idle();
        assertThat(newest().state()).isEqualTo(OperationState.DONE);
        assertThat(bench.records.find(HostBinding.TABLE, id.value())).isEmpty();
        assertThat(bench.clusters.load("small").spec().cluster().hosts())
                .extracting(HostSpec::name)
                .contains(stays)
                .doesNotContain(goes);
        look(3);
        assertThat(bench.clusters.running("small")).as("it does not come back").isEmpty();
        assertThat(bench.planned(WEB).plan().converged()).isTrue();
    }

    @Test
    void aSpecKeepsPoolsThatHaveHostsAndRoomForThem() throws Exception {
        var names = List.of(enrolled(50), enrolled(51));
        var less = (ClusterLifecycle.Invalid) bench.plan(WEB.replace("max: 4", "max: 1"));
        assertThat(less.problems())
                .singleElement()
                .satisfies(problem -> {
                    assertThat(problem.path()).isEqualTo("pools[0].max");
                    assertThat(problem.message())
                            .contains("cannot lower max of pool web to 1")
                            .contains(names.get(0), names.get(1));
                });
        var none = (ClusterLifecycle.Invalid) bench.plan(Specs.SMALL);
        assertThat(none.problems())
                .singleElement()
                .satisfies(problem ->
                        assertThat(problem.message())
                                .contains("cannot remove pool web: it still has 2 hosts"));
        assertThat(bench.plan(WEB.replace("max: 4", "max: 2")))
                .isInstanceOf(ClusterLifecycle.Planned.class);
    }

    @Test
    void newLabelsOfAPoolReachItsMembers() throws Exception {
        String name = enrolled(50);
        look(2);
        bench.idle();
        var planned = bench.planned(WEB.replace("tier: web", "tier: front"));
        assertThat(planned.changes())
                .singleElement()
                .satisfies(change -> assertThat(change.path()).isEqualTo("pools[web].labels"));
        assertThat(planned.plan().steps()).allMatch(step -> step.host().equals(name));
        assertThat(planned.plan().steps()).isNotEmpty();
    }

    /** Hosts that have a session and have said nothing of themselves. */
    private record Unobserved(Agents fleet) implements Agents {

        @Override
        public List<ObservedHost> hosts() {
            return fleet.hosts().stream()
                    .map(host ->
                            new ObservedHost(
                                    host.hostId(),
                                    host.peerAddress(),
                                    host.connected(),
                                    Optional.empty(),
                                    host.age(),
                                    host.clockOffset(),
                                    host.enrolment()))
                    .toList();
        }

        @Override
        public ObservedHost observe(HostId host, Duration deadline)
                throws HostAwayException, InterruptedException {
            return fleet.observe(host, deadline);
        }

        @Override
        public List<CheckResult> check(HostId host, List<Command> commands, Duration deadline)
                throws HostAwayException, InterruptedException {
            return fleet.check(host, commands, deadline);
        }

        @Override
        public BatchEnd execute(HostId host, Batch batch, BatchListener listener)
                throws InterruptedException {
            return fleet.execute(host, batch, listener);
        }

        @Override
        public ProbeReading probe(HostId host, String role, ProbeCall probe, Duration deadline)
                throws HostAwayException, InterruptedException {
            return fleet.probe(host, role, probe, deadline);
        }

        @Override
        public void cancel(HostId host, String operationId) {
            fleet.cancel(host, operationId);
        }

        @Override
        public boolean awaitConnected(HostId host, Duration deadline) throws InterruptedException {
            return fleet.awaitConnected(host, deadline);
        }
    }
}
