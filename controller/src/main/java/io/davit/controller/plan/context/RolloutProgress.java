package io.davit.controller.plan.context;

import io.davit.controller.plan.step.ControllerWork.AwaitSystemWorkloads;
import java.util.Optional;
import java.util.Set;

/**
 * The progress of a running operation that the hosts cannot report. A pause outlasts its operation,
 * so it is part of the {@code ClusterRecord} instead.
 *
 * @param currentBatch the workers whose upgrade has started and has not finished
 * @param workloadCheck the unfinished check of kube-system, which lists the workloads that were
 *     already missing Pods before the upgrade
 * @param hasNextVersion the operation continues with another version after this one
 */
public record RolloutProgress(
        Set<String> currentBatch,
        Optional<AwaitSystemWorkloads> workloadCheck,
        boolean hasNextVersion) {

    /** The progress of an operation that has not started. */
    public static final RolloutProgress NONE =
            new RolloutProgress(Set.of(), Optional.empty(), false);

    public RolloutProgress {
        currentBatch = Set.copyOf(currentBatch);
    }
}
