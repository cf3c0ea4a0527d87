package io.davit.controller.engine.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.controller.Facts;
import io.davit.controller.Specs;
import io.davit.controller.engine.operation.Cancellation;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.fleet.session.StepOutcome;
import io.davit.controller.model.spec.ValidSpec;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An upgrade through two minor versions of k3s, and etcd by a safe patch, in one operation. */
@Timeout(300)
class SeveralVersionsTest {

    private static final String OLD = "v1.33.2+k3s1";
    private static final String BETWEEN = "v1.34.9+k3s1";
    private static final String NEW = "v1.35.6+k3s1";

    /** Accepted with the first of them, and not run yet. */
    private static ExecutorBench upgrading(long seed) throws InterruptedException {
        var spec = Specs.withVersions(Specs.of(3, 2, 2, 1, false), OLD, "3.5.16");
        var bench = new ExecutorBench(spec, seed);
        bench.blobs = new HeldBlobs();
        bench.restart();
        assertThat(bench.run(bench.accept(false)).state()).isEqualTo(OperationState.DONE);
        bench.accept(Specs.withVersions(spec, BETWEEN, "3.5.33"));
        bench.next = List.of(Specs.withVersions(spec, NEW, "3.6.14"));
        return bench;
    }

    private static String accepted(ExecutorBench bench) {
        return bench.clusters.spec.cluster().k3sVersion().toString();
    }

    private static void allRun(ExecutorBench bench, String version) {
        assertThat(bench.bench.fleet.nodes())
                .hasSize(4)
                .allMatch(node -> node.kubeletVersion().equals(version));
        assertThat(bench.violations()).isEmpty();
    }

    /** What the simulated machines must never see is in {@link PowerLossTest#cut}. */
    @Test
    void itGoesThroughEachOnceWhereverTheControllerDies() throws InterruptedException {
        int cuts = 0;
        for (int write = 1; ; write += 9) {
            var bench = upgrading(write);
            int starts = bench.bench.fleet.totalStarts();
            var operation = bench.accept(false);
            boolean cut = PowerLossTest.cut(bench, operation, write);

            assertThat(bench.bench.fleet.totalStarts() - starts)
                    .as("3 members, 2 servers, 2 workers restart twice, cut at write %d", write)
                    .isEqualTo(14);
            allRun(bench, NEW);
            assertThat(bench.store.find(operation.id()).orElseThrow().next()).isEmpty();
            assertThat(((HeldBlobs) bench.blobs).names())
                    .as("a snapshot before each, cut at write %d", write)
                    .hasSizeGreaterThanOrEqualTo(2)
                    .doesNotHaveDuplicates();
            assertThat(bench.plan(false).converged()).as("cut at write %d", write).isTrue();
            if (!cut) {
                break;
            }
            cuts++;
        }
        System.out.printf("executor: power cut at %d writes of an upgrade by two%n", cuts);
        assertThat(cuts).isGreaterThan(20);
    }

    /** Every write around the change from one version to the next. */
    @Test
    void itBeginsNoVersionTwiceWhereTheControllerDiesBetweenThem() throws InterruptedException {
        int change = 0;
        {
            var bench = upgrading(0);
            var operation = bench.accept(false);
            int before = bench.power.writes();
            var at = new int[1];
            bench.clusters.onNext = () -> at[0] = bench.power.writes() - before;
            assertThat(bench.run(operation).state()).isEqualTo(OperationState.DONE);
            change = at[0];
        }
        for (int write = change - 3; write <= change + 6; write++) {
            var bench = upgrading(0);
            int starts = bench.bench.fleet.totalStarts();
            assertThat(PowerLossTest.cut(bench, bench.accept(false), write)).isTrue();

            assertThat(bench.bench.fleet.totalStarts() - starts)
                    .as("cut at write %d", write)
                    .isEqualTo(14);
            assertThat(bench.clusters.spec.generation()).as("cut at write %d", write).isEqualTo(4);
            allRun(bench, NEW);
        }
    }

    @Test
    void whatFailsEndsItAndTheSameOperationGoesOn() throws InterruptedException {
        var bench = upgrading(1);
        var operation = bench.accept(false);
        bench.bench.fleet.fault(
                "w1/worker/artifact.k3s", new StepOutcome.Failed("no room", List.of()));

        var failed = bench.run(operation);

        assertThat(failed.state()).isEqualTo(OperationState.FAILED);
        assertThat(failed.next()).hasSize(1);
        assertThat(accepted(bench)).isEqualTo(BETWEEN);
        assertThat(bench.resume(failed).state()).isEqualTo(OperationState.DONE);
        allRun(bench, NEW);
    }

    /** Nobody could know it before: the host was changed since. */
    @Test
    void whatIsInTheWayOfTheNextLeavesAWholeClusterAndAFileThatSaysSo()
            throws InterruptedException {
        var bench = upgrading(1);
        var operation = bench.accept(false);
        cgroup(bench, 1);

        var failed = bench.run(operation);

        assertThat(failed.state()).isEqualTo(OperationState.FAILED);
        assertThat(failed.causes())
                .singleElement()
                .satisfies(why -> assertThat(why.cause()).contains("cgroup v1"));
        assertThat(accepted(bench)).isEqualTo(BETWEEN);
        allRun(bench, BETWEEN);
        assertThat(bench.plan(false).converged()).isTrue();

        cgroup(bench, 2);
        assertThat(bench.resume(failed).state()).isEqualTo(OperationState.DONE);
        allRun(bench, NEW);
    }

    private static void cgroup(ExecutorBench bench, int version) {
        bench.bench.fleet.facts(
                bench.bench.id("w2"), facts -> Facts.with(facts, Map.of("cgroupVersion", version)));
    }

    @Test
    void whoCancelsBetweenTwoHasTheOneBeforeWhole() throws InterruptedException {
        var bench = upgrading(1);
        var cancellation = new Cancellation();
        bench.clusters.onNext = cancellation::ask;

        var ended =
                bench.executor.run(bench.executor.feed(bench.accept(false)), cancellation, false);

        assertThat(ended.state()).isEqualTo(OperationState.CANCELLED);
        assertThat(ended.next()).hasSize(1);
        assertThat(accepted(bench)).isEqualTo(BETWEEN);
        allRun(bench, BETWEEN);
        assertThat(bench.plan(false).converged()).isTrue();
    }

    /** It restarts hosts that the first one had no reason to touch. */
    @Test
    void theNextVersionNeedsNoSecondApproval() throws InterruptedException {
        var bench = upgrading(1);
        var half = bench.accept(false);
        bench.bench.fleet.fault(
                "w2/worker/artifact.k3s", new StepOutcome.Failed("no room", List.of()));
        assertThat(bench.run(half).state()).isEqualTo(OperationState.FAILED);
        ValidSpec same = bench.bench.spec.withGeneration(bench.bench.spec.generation() + 1);
        bench.accept(same);

        var rest = bench.accept(false); // of w2 alone

        assertThat(
                        rest.envelope().effects().stream()
                                .filter(it -> it.endsWith("restart"))
                                .collect(Collectors.toSet()))
                .containsExactly("w2 worker restart");
        assertThat(bench.run(rest).state()).isEqualTo(OperationState.DONE);
        allRun(bench, NEW);
    }
}
