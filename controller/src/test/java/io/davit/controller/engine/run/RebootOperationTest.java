package io.davit.controller.engine.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.davit.common.NodeState;
import io.davit.controller.Facts;
import io.davit.controller.Specs;
import io.davit.controller.engine.operation.Cancellation;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.fleet.session.StepOutcome;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.step.Blocker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** All hosts of a cluster need a reboot, and the controller or one of them fails meanwhile. */
@Timeout(300)
final class RebootOperationTest {

    /** Seven hosts that each are away for so long. */
    private static ExecutorBench needing(long seed, Duration away) throws InterruptedException {
        var bench = new ExecutorBench(Specs.of(3, 2, 2, 2, false), seed);
        assertThat(bench.run(bench.accept(false)).state()).isEqualTo(OperationState.DONE);
        for (String host : names(bench)) {
            var id = bench.bench.id(host);
            bench.bench.fleet.bootsFor(id, away);
            bench.bench.fleet.facts(
                    id, facts -> Facts.with(facts, Map.of("rebootBecause", List.of("libc6"))));
        }
        ask(bench);
        return bench;
    }

    private static void ask(ExecutorBench bench) throws InterruptedException {
        var cluster = bench.clusters.load("random");
        bench.bench.reboot = Optional.of(bench.planner.boots(cluster, Set.of()));
    }

    private static List<String> names(ExecutorBench bench) {
        return bench.bench.spec.cluster().hosts().stream().map(HostSpec::name).toList();
    }

    private static int reboots(ExecutorBench bench, String host) {
        return bench.bench.fleet.reboots(bench.bench.id(host));
    }

    private static void allBootedOnce(ExecutorBench bench, String when)
            throws InterruptedException {
        assertThat(names(bench)).as(when).allMatch(host -> reboots(bench, host) == 1);
        assertThat(bench.bench.fleet.nodes()).as(when).noneMatch(NodeState::unschedulable);
        assertThat(bench.violations()).as(when).isEmpty();
        ask(bench);
        assertThat(bench.plan(false).converged()).as(when).isTrue();
        bench.bench.reboot = Optional.empty();
        assertThat(bench.plan(false).converged()).as(when).isTrue();
    }

    @Test
    void eachHostBootsOnceWhereverThePowerIsCut() throws InterruptedException {
        int cuts = 0;
        for (int write = 1; ; write += 5) {
            var bench = needing(write, Duration.ofSeconds(5));
            boolean cut = PowerLossTest.cut(bench, bench.accept(false), write);
            allBootedOnce(bench, "cut at write " + write);
            if (!cut) {
                break;
            }
            cuts++;
        }
        System.out.printf("executor: power cut at %d writes while hosts boot anew%n", cuts);
        assertThat(cuts).isGreaterThan(20);
    }

    /** It boots by itself to the end, and gets back what was taken from it. */
    @Test
    void aCancelledOneBeginsNoOtherHostAndResumesWithTheRest() throws Exception {
        var bench = needing(1, Duration.ofSeconds(90));
        var ended = cancelledAt("s1/host/reboot", bench);

        assertThat(ended.state()).isEqualTo(OperationState.CANCELLED);
        assertThat(bench.bench.fleet.applied()).doesNotContain("s2/host/reboot", "w1/host/reboot");
        assertThat(bench.bench.fleet.nodes()).noneMatch(NodeState::unschedulable);
        assertThat(bench.bench.fleet.applied()).contains("e2/load-balancer/ready.s1");

        assertThat(bench.resume(ended).state()).isEqualTo(OperationState.DONE);
        allBootedOnce(bench, "after it was resumed");
    }

    @Test
    void aHostThatDoesNotComeBackStopsTheOthersAndIsNamed() throws InterruptedException {
        var bench = needing(1, Duration.ofSeconds(5));
        var lost = bench.bench.id("s1");
        bench.bench.fleet.bootsFor(lost, Duration.ofDays(1));
        var ended = bench.run(bench.accept(false));

        assertThat(ended.state()).isEqualTo(OperationState.FAILED);
        assertThat(ended.causes())
                .extracting(Blocker::host, Blocker::cause)
                .contains(
                        org.assertj.core.groups.Tuple.tuple(
                                "s1", "the host did not reconnect within 15 min of its reboot"));
        assertThat(ended.causes()).allMatch(it -> it.toString().contains("s1"));
        assertThat(names(bench))
                .filteredOn(host -> reboots(bench, host) == 0)
                .containsExactly("s1", "s2", "w1", "w2");

        bench.bench.fleet.boot(lost);
        assertThat(bench.resume(ended).state()).isEqualTo(OperationState.DONE);
        allBootedOnce(bench, "after it was resumed");
    }

    @Test
    void aServerThatIsALoadBalancerTooGetsItsClientsBackAfterAFailure()
            throws InterruptedException {
        var bench = new ExecutorBench(Specs.of(3, 3, 1, 2, true), 1);
        bench.run(bench.accept(false));
        var both = bench.bench.spec.cluster().hosts(Role.LOAD_BALANCER).getFirst();
        assertThat(both.roles()).contains(Role.CONTROL_PLANE);
        bench.bench.reboot =
                Optional.of(
                        bench.planner.boots(bench.clusters.load("random"), Set.of(both.name())));
        bench.bench.fleet.fault(
                both.name() + "/host/reboot", new StepOutcome.Failed("no", List.of()));

        assertThat(bench.run(bench.accept(false)).state()).isEqualTo(OperationState.FAILED);

        assertThat(bench.bench.fleet.applied())
                .contains("%1$s/load-balancer/ready.%1$s".formatted(both.name()));
    }

    @Test
    void aCordonThatNobodyCanLiftIsNamed() throws Exception {
        var bench = needing(1, Duration.ofSeconds(90));
        bench.bench.fleet.faultForEver("s1/node/uncordon", new StepOutcome.Unknown("contact lost"));

        var ended = cancelledAt("s1/host/reboot", bench);

        assertThat(ended.causes())
                .singleElement()
                .satisfies(it -> {
                    assertThat(it.cause()).contains("s1/node/uncordon");
                    assertThat(it.remedy()).contains("davit operations resume " + ended.id());
                });
    }

    private static OperationRecord cancelledAt(String step, ExecutorBench bench) throws Exception {
        var operation = bench.accept(false);
        var cancellation = new Cancellation();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var running =
                    threads.submit(() ->
                            bench.executor.run(
                                    bench.executor.feed(operation), cancellation, false));
            await().until(() -> bench.bench.fleet.applied().contains(step));
            cancellation.ask();
            return running.get();
        }
    }
}
