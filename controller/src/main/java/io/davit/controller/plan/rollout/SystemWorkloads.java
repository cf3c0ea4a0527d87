package io.davit.controller.plan.rollout;

import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.context.PlanInput;
import io.davit.controller.plan.context.RunningVersions;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.ControllerWork.AwaitSystemWorkloads;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.Milestone;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import io.davit.controller.plan.step.Step;
import java.util.ArrayList;
import java.util.Optional;

/** Plans the last step of a K3s upgrade, which waits for the Pods in kube-system. */
public final class SystemWorkloads {

    private SystemWorkloads() {}

    /** Keeps an unfinished check unchanged, because the upgrade may have broken more workloads. */
    public static void await(PlanContext cluster, PlanInput input, PlanBuilder plan) {
        var check = input.rollout().workloadCheck().or(() -> newCheck(cluster, input));
        if (check.isEmpty()) {
            return;
        }
        if (!check.get().lackingBefore().isEmpty()) {
            plan.warn(
                    "the upgrade does not wait for these kube-system workloads, which are already"
                            + " missing Pods: "
                            + String.join(", ", check.get().lackingBefore()));
        }
        var after = new ArrayList<>(plan.after(Milestone.ENDPOINT_SETTLED));
        after.addAll(plan.after(Milestone.WORKERS_SETTLED));
        var reason = new Reason(Why.NOT_READY, "the components packaged with K3s must be running");
        plan.add(
                Step.of("cluster/kube-system", check.get(), reason, Deadlines.NODE_READY)
                        .after(after));
    }

    /** Returns empty if no host is upgraded, or if no server reported the workloads. */
    private static Optional<AwaitSystemWorkloads> newCheck(PlanContext cluster, PlanInput input) {
        var running = new RunningVersions(cluster);
        if (cluster.isRestoring()
                || cluster.touched().stream()
                        .filter(BoundHost::here)
                        .noneMatch(running::isOlderK3s)) {
            return Optional.empty();
        }
        var servers = cluster.here(Role.CONTROL_PLANE).stream().map(BoundHost::id).toList();
        return input.observed()
                .lackingWorkloads()
                .map(it ->
                        new AwaitSystemWorkloads(
                                servers, it.stream().sorted().toList(), Deadlines.NODE_READY));
    }
}
