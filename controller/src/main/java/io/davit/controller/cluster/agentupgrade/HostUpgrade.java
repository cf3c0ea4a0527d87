package io.davit.controller.cluster.agentupgrade;

import io.davit.controller.engine.operation.StepRecord;
import io.davit.controller.engine.operation.StepState;
import io.davit.controller.plan.step.FleetWork.UpgradeAgent;
import java.util.List;
import java.util.Set;

/** The step that upgrades one host's agent, in the terms of {@code davit agents}. */
public record HostUpgrade(StepRecord step, UpgradeAgent work) {

    /** The states of a step that stop the upgrade. */
    static final Set<StepState> FAILED =
            Set.of(StepState.FAILED, StepState.BLOCKED, StepState.UNKNOWN);

    /** The state of a host's upgrade. */
    public enum State {
        WAITING,
        /** The controller has sent the order. */
        SENT,
        DONE,
        /** The host rolled back to its previous agent. */
        RETURNED,
        REFUSED,
        /** The result is unknown. */
        LOST,
        /** The host was offline, or the controller cannot upgrade it. */
        AWAY
    }

    /** Returns the hosts among the steps of an upgrade. */
    static List<HostUpgrade> of(List<StepRecord> steps) {
        return steps.stream()
                .filter(it -> it.step().work() instanceof UpgradeAgent)
                .map(it -> new HostUpgrade(it, (UpgradeAgent) it.step().work()))
                .map(it -> it.state() == State.WAITING ? it.unstarted() : it)
                .toList();
    }

    private HostUpgrade unstarted() {
        return new HostUpgrade(StepRecord.waiting(step.step()), work);
    }

    public State state() {
        return switch (step.state()) {
            case WAITING, RETRYING, SKIPPED -> State.WAITING;
            case RUNNING -> State.SENT;
            case CHANGED, UNCHANGED -> State.DONE;
            case FAILED -> State.RETURNED;
            case BLOCKED -> State.REFUSED;
            case UNKNOWN -> State.LOST;
            case LEFT_OUT -> State.AWAY;
        };
    }
}
