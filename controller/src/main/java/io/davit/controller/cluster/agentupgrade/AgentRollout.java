package io.davit.controller.cluster.agentupgrade;

import io.davit.controller.engine.operation.Cancellation;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.engine.operation.StepRecord;
import io.davit.controller.engine.operation.StepState;
import io.davit.controller.engine.ports.Timer;
import io.davit.controller.engine.run.GraphRun;
import io.davit.controller.engine.run.OperationFeed;
import io.davit.controller.engine.run.Workflow;
import io.davit.controller.fleet.health.EventLog;
import io.davit.controller.fleet.session.AgentBuilds;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.FleetWork;
import io.davit.controller.plan.step.Intent;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs an agent upgrade. After the first failure no further host starts, and upgraded hosts keep
 * the new agent. An offline host is left out, and reported at the end.
 */
public record AgentRollout(
        AgentBuilds agents, Fleet fleet, EventLog events, Timer timer, long epoch)
        implements Workflow {

    private static final Logger LOG = LoggerFactory.getLogger(AgentRollout.class);

    static final String AGAIN = "run `davit agents upgrade` again";

    static Intent.UpgradeAgents intent(OperationRecord upgrade) {
        return upgrade.approval().as(Intent.UpgradeAgents.class).orElseThrow();
    }

    @Override
    public OperationRecord run(OperationFeed feed, Cancellation cancellation, boolean afterRestart)
            throws InterruptedException {
        if (intent(feed.operation()).cancelled()) {
            cancellation.ask();
        }
        var restarted = Optional.of(timer.moment()).filter(_ -> afterRestart);
        var gate = new UpgradeGate(fleet, timer, feed, cancellation);
        feed.planned(UpgradePlanner.withGates(HostUpgrade.of(feed.steps())));
        new GraphRun(feed, cancellation, timer)
                .runEach(step ->
                        switch ((FleetWork) step.step().work()) {
                            case FleetWork.AwaitClusters await ->
                                    gate.await(step, await.clusters());
                            case FleetWork.UpgradeAgent _ ->
                                    new AgentSwitch(this, feed, cancellation, step).run(restarted);
                        });
        var end = feed.ended(result(feed, cancellation.asked()));
        LOG.info("agent upgrade {}: {}", end.id(), end.state());
        return end;
    }

    private OperationRecord result(OperationFeed feed, boolean cancelled) {
        var failed = causes(feed, HostUpgrade.FAILED);
        var upgrade = feed.operation();
        if (cancelled || !failed.isEmpty()) {
            var state = cancelled ? OperationState.CANCELLED : OperationState.FAILED;
            return upgrade.ended(state, failed, List.of(), timer.now());
        }
        var leftOut = causes(feed, Set.of(StepState.LEFT_OUT));
        var state = leftOut.isEmpty() ? OperationState.DONE : OperationState.INCOMPLETE;
        return upgrade.ended(state, leftOut, List.of(), timer.now());
    }

    private static List<Blocker> causes(OperationFeed feed, Set<StepState> states) {
        return feed.steps().stream()
                .filter(it -> states.contains(it.state()))
                .map(AgentRollout::cause)
                .toList();
    }

    private static Blocker cause(StepRecord step) {
        if (!(step.step().work() instanceof FleetWork.UpgradeAgent host)) {
            return Blocker.of(step.detail(), step.remedy());
        }
        String remedy =
                switch (step.state()) {
                    case LEFT_OUT -> "fix the cause, then " + AGAIN;
                    case FAILED ->
                            "the host still runs %s; `davit agents` shows the last log lines of the new agent that failed"
                                    .formatted(host.from().build());
                    default ->
                            "run `journalctl -u davit-agent -u davit-agent-switch` on the host for"
                                    + " details";
                };
        return Blocker.of(step.detail(), remedy).at(host.name());
    }

    @Override
    public OperationRecord aborted(OperationRecord upgrade, String cause, Instant now) {
        var why = Blocker.of(cause, "check the controller's log, then " + AGAIN);
        return upgrade.ended(OperationState.FAILED, List.of(why), List.of(), now);
    }
}
