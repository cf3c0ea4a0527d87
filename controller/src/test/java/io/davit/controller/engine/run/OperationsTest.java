package io.davit.controller.engine.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.davit.common.NodeState;
import io.davit.controller.Specs;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.engine.operation.StepRecord;
import io.davit.controller.engine.run.Operations.OperationRefusedException;
import io.davit.controller.fleet.session.StepOutcome;
import io.davit.controller.model.spec.ValidSpec;
import io.davit.controller.plan.step.Approval;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class OperationsTest {

    private static final Duration LONG = Duration.ofSeconds(30);

    private final ExecutorBench bench = new ExecutorBench(Specs.small(), 1);
    private final Operations operations =
            new Operations(bench.executor, bench.store, bench.bench.fleet);

    private OperationRecord ended(String id) {
        return await().atMost(LONG)
                .until(
                        () -> bench.store.find(id),
                        found -> found.filter(it -> it.state().ended()).isPresent())
                .orElseThrow();
    }

    @Test
    void aSecondOperationOfAClusterIsRefusedNamingTheFirst() throws Exception {
        bench.bench.fleet.fault(
                "w1/worker/prepare", new StepOutcome.Retry(Duration.ofSeconds(1), "later"));
        var first = bench.accept(false);
        operations.start(first);
        var second =
                OperationRecord.start(
                        "op9",
                        "small",
                        1,
                        first.envelope(),
                        Approval.of(false),
                        "bob",
                        bench.bench.timer.now());

        assertThatThrownBy(() -> operations.start(second))
                .isInstanceOf(OperationRefusedException.class)
                .hasMessageContaining("op1");
        assertThat(ended("op1").state()).isEqualTo(OperationState.DONE);
    }

    @Test
    void theNextOneMayStartAsSoonAsTheEndWasTold() throws Exception {
        var first = bench.accept(false);
        var told = new java.util.concurrent.CompletableFuture<String>();
        operations.start(first);
        operations.watch(
                "op1",
                new RecordingListener() {
                    @Override
                    public void ended(OperationRecord operation, List<StepRecord> steps) {
                        try {
                            operations.start(
                                    OperationRecord.start(
                                            "op2",
                                            "small",
                                            1,
                                            first.envelope(),
                                            Approval.of(false),
                                            "bob",
                                            bench.bench.timer.now()));
                            told.complete("started");
                        } catch (OperationRefusedException e) {
                            told.complete(String.valueOf(e.getMessage()));
                        }
                    }
                });

        assertThat(told.get(30, java.util.concurrent.TimeUnit.SECONDS)).isEqualTo("started");
        assertThat(ended("op2").state()).isEqualTo(OperationState.DONE);
    }

    @Test
    void aFailedOneIsResumedAndADoneOneIsNot() throws Exception {
        bench.bench.fleet.fault("e1/etcd/prepare", new StepOutcome.Failed("no", List.of()));
        operations.start(bench.accept(false));
        assertThat(ended("op1").state()).isEqualTo(OperationState.FAILED);

        operations.resume("op1");
        assertThat(ended("op1").state()).isEqualTo(OperationState.DONE);
        assertThatThrownBy(() -> operations.resume("op1")).hasMessageContaining("DONE");
        assertThatThrownBy(() -> operations.approve("op1")).hasMessageContaining("DONE");
        assertThatThrownBy(() -> operations.cancel("op1")).hasMessageContaining("DONE");
        assertThatThrownBy(() -> operations.resume("op7")).hasMessageContaining("op7");
    }

    @Test
    void whenTheStoreDoesNotTakeTheEndEitherItIsStoredLater() throws Exception {
        var operation = bench.accept(false);
        bench.power.fullFor(40); // more than all steps of a round, which write beside each other
        operations.start(operation);
        var ended = ended("op1");
        assertThat(ended.state()).isEqualTo(OperationState.NEEDS_ATTENTION);
        assertThat(ended.causes().getFirst().cause()).contains("the disk is full");

        operations.resume("op1");
        assertThat(ended("op1").state()).isEqualTo(OperationState.DONE);
    }

    /** It is kept for whoever goes on with it, however often the controller starts. */
    @Test
    void aPausedOneStandsUntilSomebodyResumesIt() throws Exception {
        bench.onStage = () -> pause("op1");
        operations.start(bench.accept(false));

        var paused = ended("op1");
        assertThat(paused.state()).isEqualTo(OperationState.PAUSED);
        assertThat(paused.causes())
                .singleElement()
                .satisfies(why -> assertThat(why.cause()).isEqualTo("paused by ann"));
        bench.onStage = () -> {};
        operations.resumeAll();
        assertThat(bench.store.find("op1")).contains(paused);

        operations.resume("op1");
        assertThat(ended("op1").state()).isEqualTo(OperationState.DONE);
        assertThat(bench.violations()).isEmpty();
    }

    /** Also where the controller dies before it has noted that. */
    @Test
    void anUpgradePausesWhereItsFileSays() throws Exception {
        String next = Specs.HA.replace("version: 3.5.16", "version: 3.6.14");
        var upgrade = new ExecutorBench(Specs.read(next.replace("v1.34.1", "v1.33.2")), 1);
        upgrade.blobs = new HeldBlobs();
        upgrade.restart();
        assertThat(upgrade.apply().state()).isEqualTo(OperationState.DONE);
        String settings = "  upgrade: {pauseAfter: servers}\n  network:";
        upgrade.accept(
                new ValidSpec(Specs.read(next.replace("  network:", settings)).cluster(), 2));

        var paused = upgrade.apply();

        assertThat(paused.state()).as("%s", paused.causes()).isEqualTo(OperationState.PAUSED);
        assertThat(paused.causes().getFirst().cause())
                .isEqualTo("paused by upgrade.pauseAfter in the spec");
        assertThat(upgrade.bench.fleet.nodes())
                .filteredOn(node -> node.kubeletVersion().equals("v1.34.1+k3s1"))
                .extracting(NodeState::name)
                .containsExactlyInAnyOrder("s1", "s2", "s3");
        assertThat(upgrade.runAfterRestart(paused).state()).isEqualTo(OperationState.PAUSED);
        assertThat(upgrade.resume(paused).state()).isEqualTo(OperationState.DONE);
        assertThat(upgrade.violations()).isEmpty();
    }

    @Test
    void aPausedOneIsCancelledWithoutGoingOn() throws Exception {
        bench.onStage = () -> pause("op1");
        operations.start(bench.accept(false));
        assertThat(ended("op1").state()).isEqualTo(OperationState.PAUSED);
        int starts = bench.bench.fleet.totalStarts();

        assertThat(operations.cancel("op1").state()).isEqualTo(OperationState.CANCELLED);

        assertThat(bench.bench.fleet.totalStarts()).isEqualTo(starts);
        assertThatThrownBy(() -> operations.pause("op1", "ann")).hasMessageContaining("CANCELLED");
    }

    private void pause(String id) {
        try {
            operations.pause(id, "ann");
        } catch (OperationRefusedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void whatRanWhenTheControllerStoppedRunsOnAfterwards() throws Exception {
        var stopped = bench.accept(false);
        assertThat(stopped.state()).isEqualTo(OperationState.RUNNING);

        operations.resumeAll();

        assertThat(ended("op1").state()).isEqualTo(OperationState.DONE);
    }

    /**
     * Progress is not stored; whoever asks why an operation takes so long wants it all the same.
     */
    @Test
    void theStepsOfARunningOperationHaveWhatTheySayNow() throws Exception {
        var now = new java.util.concurrent.CompletableFuture<List<String>>();
        var stored = new java.util.concurrent.CompletableFuture<List<String>>();
        bench.onStage =
                () -> {
                    now.complete(details(operations.steps("op1")));
                    stored.complete(details(bench.store.steps("op1")));
                };
        operations.start(bench.accept(false));

        ended("op1");
        assertThat(now.join()).anyMatch(text -> text.startsWith("the controller is downloading "));
        assertThat(stored.join())
                .noneMatch(text -> text.startsWith("the controller is downloading "));
        assertThat(operations.steps("op1")).isEqualTo(bench.store.steps("op1"));
    }

    private static List<String> details(List<StepRecord> steps) {
        return steps.stream().map(StepRecord::detail).toList();
    }

    @Test
    void aWatchOfAnEndedOperationIsItsSnapshotAndItsEnd() throws Exception {
        operations.start(bench.accept(false));
        ended("op1");
        var listener = new RecordingListener();

        operations.watch("op1", listener);

        assertThat(listener.snapshots).isEqualTo(1);
        assertThat(listener.ended).containsExactly(OperationState.DONE);
    }
}
