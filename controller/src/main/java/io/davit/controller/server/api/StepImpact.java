package io.davit.controller.server.api;

import io.davit.controller.plan.step.AgentWork;
import io.davit.controller.plan.step.AgentWork.Disposal;
import io.davit.controller.plan.step.ControllerWork;
import io.davit.controller.plan.step.Step;
import io.davit.controller.plan.step.Trait;

/** Describes the downtime and the data loss that a step causes. Both are empty for most steps. */
final class StepImpact {

    private StepImpact() {}

    /** Returns the planner's description, and covers the steps for which the planner has none. */
    static String downtime(Step step) {
        return switch (step.work()) {
            case AgentWork.RunAction it when it.has(Trait.EVICTS_PODS) -> "Pods are evicted";
            case AgentWork.Reboot it when it.allowDowntime() ->
                    "the Kubernetes API is unavailable during the reboot of a host that has no"
                            + " redundancy";
            case AgentWork.RemoveRole it when it.wholeCluster() ->
                    "the cluster and all its Pods stop permanently";
            default -> step.downtime();
        };
    }

    static String dataLoss(Step step) {
        return switch (step.work()) {
            case AgentWork.RunAction it when it.has(Trait.EVICTS_PODS) ->
                    "emptyDir and ephemeral volumes of evicted Pods";
            case AgentWork.RemoveRole it when it.data() == Disposal.DESTROY ->
                    roleData(step.role(), it.wholeCluster());
            case AgentWork.EnsureAddon it -> String.join(", ", it.deletes());
            case ControllerWork.MarkEtcdRestored it ->
                    "all changes to Kubernetes objects since snapshot " + it.snapshot().name();
            case ControllerWork.EndBinding it
                    when it.parting() == ControllerWork.Parting.RETIRED_TO_WIPE ->
                    "the local K3s data, if the host reconnects";
            case ControllerWork.EndCluster it when it.secrets() == Disposal.DESTROY ->
                    "the cluster's CAs and tokens";
            default -> "";
        };
    }

    private static String roleData(String role, boolean wholeCluster) {
        return switch (role) {
            case "load-balancer" -> "";
            case "etcd" ->
                    wholeCluster
                            ? "the etcd database with all Kubernetes objects"
                            : "the removed member's copy of the etcd database";
            default -> "the local K3s data, such as container images";
        };
    }
}
