package io.davit.controller.engine.operation;

import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.RolloutProgress;
import io.davit.controller.plan.rollout.UpgradePause;
import io.davit.controller.plan.step.ControllerWork.AwaitSystemWorkloads;
import io.davit.controller.plan.step.ControllerWork.Pause;
import io.davit.controller.plan.step.PendingPause;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Derives the planner's view of a rollout from the stored steps of an operation's current plan. */
public record StepProgress(List<StepRecord> steps) {

    public RolloutProgress rollout(OperationRecord operation) {
        var check =
                steps.stream()
                        .filter(it -> !it.state().well() && it.state() != StepState.BLOCKED)
                        .flatMap(it -> it.step().as(AwaitSystemWorkloads.class).stream())
                        .findFirst();
        return new RolloutProgress(currentBatch(), check, !operation.next().isEmpty());
    }

    /** Returns the cluster's pending pause after these steps, given the one before them. */
    public Optional<PendingPause> pendingPause(Optional<PendingPause> before) {
        var all = steps.stream().map(StepRecord::step).toList();
        var pauses = steps.stream().filter(it -> it.step().is(Pause.class)).toList();
        var next = pauses.stream().filter(it -> !it.state().well()).findFirst();
        if (next.isPresent()) {
            return UpgradePause.pending(next.get().step(), all).or(() -> before);
        }
        boolean settled = !pauses.isEmpty() || all.stream().anyMatch(it -> it.versionChange() != 0);
        return settled ? Optional.empty() : before;
    }

    private Set<String> currentBatch() {
        return steps.stream()
                .filter(it -> it.step().role().equals(Role.WORKER.text()))
                .collect(Collectors.groupingBy(it -> it.step().host()))
                .entrySet()
                .stream()
                .filter(host -> isUpgrading(host.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /** A worker without an install step received the new binary in an earlier plan. */
    private static boolean isUpgrading(List<StepRecord> worker) {
        var install = worker.stream().filter(it -> it.step().replaced("k3s").isPresent()).toList();
        return (install.isEmpty() ? worker : install)
                        .stream().anyMatch(it -> it.startedAt().isPresent())
                && !worker.stream().allMatch(it -> it.state().well());
    }
}
