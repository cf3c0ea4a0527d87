package io.davit.cli.view;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Timestamp;
import io.davit.controller.Bench;
import io.davit.controller.Specs;
import io.davit.proto.operator.v1.Operation;
import io.davit.proto.operator.v1.OperationEvent;
import io.davit.proto.operator.v1.OperationStep;
import io.davit.proto.operator.v1.Plan;
import io.davit.proto.operator.v1.PlannedStep;
import io.davit.proto.operator.v1.StepState;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProgressLogTest {

    private final List<String> lines = new ArrayList<>();
    private final Progress progress = new Progress();
    private final Operation.Builder operation =
            Operation.newBuilder().setId("op1").setCluster("ha");
    private Instant now = Instant.EPOCH;
    private final ProgressLog log = new ProgressLog(lines::add, () -> now, false);

    private void send(OperationEvent.Builder event) {
        progress.take(event.build());
        log.take(event.build());
    }

    private void send(OperationStep.Builder step) {
        send(OperationEvent.newBuilder().setStep(step));
    }

    private void snapshot() {
        send(OperationEvent.newBuilder().setSnapshot(operation));
    }

    private void begin(Plan plan) {
        plan.getStepsList()
                .forEach(step ->
                        operation
                                .addStepsBuilder()
                                .setStep(step)
                                .setState(StepState.STEP_STATE_WAITING));
        snapshot();
    }

    private Timestamp later(int seconds) {
        now = now.plusSeconds(seconds);
        return Timestamp.newBuilder().setSeconds(now.getEpochSecond()).build();
    }

    /** Runs the steps one after another, each for a second. Returns the lines without times. */
    private List<String> run(Plan plan) {
        begin(plan);
        for (var step : operation.getStepsBuilderList()) {
            send(step.setState(StepState.STEP_STATE_RUNNING).setStartedAt(later(0)));
            send(step.setState(StepState.STEP_STATE_CHANGED).setEndedAt(later(1)));
        }
        return lines.stream().map(line -> line.replaceFirst("^ *[0-9.]+s  ", "")).toList();
    }

    private void beginWorkers(int count) {
        var plan = Plan.newBuilder();
        for (int i = 1; i <= count; i++) {
            plan.addStepsBuilder()
                    .setId("w" + i + "/node/drain")
                    .setHost("w" + i)
                    .setTitle("drain node w" + i);
        }
        begin(plan.build());
        lines.clear();
    }

    @Test
    void theHaExampleTakesAboutTwentyLines() throws IOException {
        assertThat(run(RealPlans.of(RealPlans.fresh(RealPlans.haExample()))))
                .hasSizeBetween(10, 23)
                .containsSubsequence(
                        "Operation op1 on cluster ha",
                        "starting etcd on e1, e2, e3",
                        "etcd is healthy on e1, e2, e3",
                        "server s1 is ready",
                        "server s3 is ready",
                        "workers: 2 of 2 ready");
    }

    @Test
    void threeHundredWorkersTakeNoMoreLines() {
        var plan = RealPlans.of(new Bench(Specs.of(3, 3, 300, false), 1));

        assertThat(run(plan))
                .hasSizeBetween(10, 25)
                .contains("workers: 60 of 300 ready", "workers: 300 of 300 ready");
    }

    @Test
    void aRollingRestartReportsEachServer() {
        assertThat(run(RealPlans.change(Specs.HA, Specs.HA.replace("v1.34.1", "v1.34.2"))))
                .containsSubsequence(
                        "restarting k3s on s1",
                        "server s1 is ready",
                        "restarting k3s on s2",
                        "server s2 is ready",
                        "workers: 2 of 2 ready");
    }

    @Test
    void aRemovedWorkerIsNotReportedAsReady() throws IOException {
        String spec = RealPlans.haExample();

        assertThat(run(RealPlans.change(spec, spec.replaceAll(".*name: w2.*\n", ""))))
                .containsSubsequence(
                        "draining w2", "uninstalled worker w2", "removed w2 from the cluster")
                .noneMatch(line -> line.contains("ready"));
    }

    @Test
    void aReconnectRepeatsNothingAndALateWatcherSeesTheSameLines() throws IOException {
        run(RealPlans.of(RealPlans.fresh(RealPlans.haExample())));
        var live = List.copyOf(lines);
        var late = new ArrayList<String>();

        snapshot();
        new ProgressLog(late::add, () -> now, false)
                .take(OperationEvent.newBuilder().setSnapshot(operation).build());

        assertThat(lines).isEqualTo(live);
        assertThat(late).isEqualTo(live);
    }

    @Test
    void aFailureOnManyHostsIsFoldedAndADifferentOneIsNot() {
        beginWorkers(300);

        for (var step : operation.getStepsBuilderList()) {
            boolean odd = step.getStep().getHost().equals("w200");
            send(
                    step.setState(StepState.STEP_STATE_FAILED)
                            .setEndedAt(later(0))
                            .setDetail(odd ? "disk full" : "timeout")
                            .setRemedy(odd ? "free up space" : ""));
        }
        send(OperationEvent.newBuilder().setEnded(operation));

        assertThat(lines)
                .containsExactly(
                        "    0.0s  w1: FAILED: drain node w1: timeout",
                        "    0.0s  w2: FAILED: drain node w2: timeout",
                        "    0.0s  w3: FAILED: drain node w3: timeout",
                        "    0.0s  w200: FAILED: drain node w200: disk full\n"
                                + "          → free up space",
                        "    0.0s  also w4, w5 and 294 more: FAILED: drain node HOST: timeout");
    }

    @Test
    void everyRetryIsPrinted() {
        beginWorkers(1);
        var step = operation.getStepsBuilder(0);

        for (int attempt = 1; attempt <= 2; attempt++) {
            send(step.setState(StepState.STEP_STATE_RUNNING).setStartedAt(later(5)));
            send(step.setState(StepState.STEP_STATE_RETRYING).setDetail("refused"));
        }

        assertThat(lines)
                .containsExactly(
                        "    5.0s  w1: retrying: drain node w1: refused",
                        "   10.0s  w1: retrying: drain node w1: refused");
    }

    @Test
    void theLogIsNeverSilentForMoreThanThirtySeconds() {
        beginWorkers(1);
        var step = operation.getStepsBuilder(0);
        send(
                step.setState(StepState.STEP_STATE_RUNNING)
                        .setStartedAt(later(0))
                        .setDetail("2 Pods left"));

        later(29);
        log.tick(progress);
        later(1);
        log.tick(progress);
        send(step.setState(StepState.STEP_STATE_CHANGED).setEndedAt(later(30)));
        log.tick(progress);

        assertThat(lines)
                .containsExactly(
                        "   30.0s  still running after 30s: w1: drain node w1: 2 Pods left (0 of 1"
                                + " steps done)",
                        "   60.0s  waiting for the controller to continue (1 of 1 steps done)");
    }

    @Test
    void aRestartedServerIsReadyBeforeItsLaterStepsRun() {
        var plan = Plan.newBuilder();
        for (String host : List.of("s1", "s2")) {
            addServerStep(plan, host, "EnsureService").setWhat("k3s").setEffect("restart");
            addServerStep(plan, host, "AwaitProbe");
        }
        addServerStep(plan, "s1", "RunAction");
        addServerStep(plan, "s2", "RunAction");

        assertThat(run(plan.build()))
                .endsWith(
                        "restarting k3s on s1",
                        "server s1 is ready",
                        "restarting k3s on s2",
                        "server s2 is ready");
    }

    private static PlannedStep.Builder addServerStep(Plan.Builder plan, String host, String kind) {
        return plan.addStepsBuilder()
                .setId(host + "/" + kind)
                .setHost(host)
                .setRole("control-plane")
                .setKind(kind)
                .setTitle(kind);
    }

    @Test
    void aSilentLogNamesTheStepThatWorksInsteadOfOneThatWaitsForIt() {
        var plan = Plan.newBuilder();
        addServerStep(plan, "s1", "AwaitTurn");
        addServerStep(plan, "s1", "EnsureService");
        addServerStep(plan, "s2", "WriteFile");
        begin(plan.build());
        for (int index : List.of(0, 2)) {
            send(
                    operation
                            .getStepsBuilder(index)
                            .setState(StepState.STEP_STATE_RUNNING)
                            .setStartedAt(later(0)));
        }

        later(30);
        log.tick(progress);

        assertThat(lines.getLast()).contains("still running after 30s: s2: WriteFile");
    }
}
