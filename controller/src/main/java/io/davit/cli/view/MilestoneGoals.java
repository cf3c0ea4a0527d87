package io.davit.cli.view;

import static io.davit.cli.view.Milestone.Report.ALL_DONE;
import static io.davit.cli.view.Milestone.Report.COUNT_DONE;
import static io.davit.cli.view.Milestone.Report.EACH_BEGINS;
import static io.davit.cli.view.Milestone.Report.EACH_DONE;
import static io.davit.cli.view.Milestone.Report.FIRST_BEGINS;

import io.davit.cli.view.Milestone.Goal;
import io.davit.proto.operator.v1.PlannedStep;
import java.util.List;
import java.util.Optional;

/** Decides which steps are milestones, and how their lines read. */
final class MilestoneGoals {

    private MilestoneGoals() {}

    /** Returns the goal of a step that is worth a line by itself. */
    static Optional<Goal> ofStep(PlannedStep step) {
        String what = step.getWhat();
        return switch (step.getKind()) {
            case "MakeMaterial" -> done("created the cluster's CAs and tokens");
            case "RotateAgentToken" -> done("created a new K3s agent token");
            case "RotateServerCredentials" -> done("created new server credentials");
            case "EnsureArtifact" -> firstBegins("installing " + what + " on HOSTS");
            case "FetchArtifact" -> firstBegins("downloading " + what + " to HOSTS");
            case "StoreBlob" -> done("took an etcd snapshot on HOSTS");
            case "EnsureBlob" -> done("restored the etcd snapshot on HOSTS");
            case "EnsureAddon" -> done(what + ": done");
            case "AwaitVirtualIp" -> done("the virtual IP is active");
            case "AwaitSystemWorkloads" -> done("the Pods in kube-system are ready");
            case "EndBinding" -> done("removed HOSTS from the cluster");
            case "Reboot" -> eachBegins("rebooting HOSTS");
            case "AwaitBoot" ->
                    Optional.of(new Goal(EACH_DONE, "HOSTS has booted", "hosts: COUNT booted"));
            case "EnsureService" ->
                    switch (step.getEffect()) {
                        case "start" -> firstBegins("starting " + what + " on HOSTS");
                        case "stop" -> firstBegins("stopping " + what + " on HOSTS");
                        case "restart" -> eachBegins("restarting " + what + " on HOSTS");
                        default -> Optional.empty();
                    };
            case "RunAction" ->
                    switch (what) {
                        case "node-drain", "node-evict" -> eachBegins("draining HOSTS");
                        case "node-label" -> done("set the labels and taints of HOSTS");
                        case "node-delete" -> done("deleted the Node object of HOSTS");
                        case "set-aside" -> done("set the old data aside on HOSTS");
                        case "member-promote" -> done("added HOSTS to etcd");
                        case "member-remove" -> done("removed HOSTS from etcd");
                        case "compact-history" -> done("compacted the etcd history");
                        case "defragment-member" -> eachBegins("defragmenting etcd on HOSTS");
                        case "disarm-nospace" -> done("cleared the etcd alarm NOSPACE");
                        default -> Optional.empty();
                    };
            default -> Optional.empty();
        };
    }

    /** Returns the goal that all steps of one role on one host have together. */
    static Optional<Goal> ofRole(List<PlannedStep> steps) {
        String role = Steps.role(steps.getFirst());
        String noun = Words.hostWithRole(role);
        if (!List.of("etcd", "load-balancer", "control-plane", "worker").contains(role)) {
            return Optional.empty();
        }
        if (hasKind(steps, "RemoveRole")) {
            return Optional.of(
                    new Goal(
                            EACH_DONE,
                            "uninstalled " + noun + " HOSTS",
                            noun + "s: COUNT uninstalled"));
        }
        if (!hasKind(steps, "AwaitHealthy") && !hasKind(steps, "AwaitProbe")) {
            return hasKind(steps, "WriteFile") || hasKind(steps, "EnsureCertificate")
                    ? done("updated the " + role + " files on HOSTS")
                    : Optional.empty();
        }
        boolean rolling = steps.stream().anyMatch(step -> step.getEffect().equals("restart"));
        String count = noun + "s: COUNT ready";
        return Optional.of(
                switch (role) {
                    case "etcd" ->
                            new Goal(
                                    rolling ? EACH_DONE : ALL_DONE,
                                    "etcd is healthy on HOSTS",
                                    count);
                    case "load-balancer" ->
                            new Goal(ALL_DONE, "the load balancer is ready on HOSTS");
                    case "control-plane" -> new Goal(EACH_DONE, "server HOSTS is ready", count);
                    default -> new Goal(COUNT_DONE, "", count);
                });
    }

    private static boolean hasKind(List<PlannedStep> steps, String kind) {
        return steps.stream().anyMatch(step -> step.getKind().equals(kind));
    }

    private static Optional<Goal> done(String text) {
        return Optional.of(new Goal(ALL_DONE, text));
    }

    private static Optional<Goal> firstBegins(String text) {
        return Optional.of(new Goal(FIRST_BEGINS, text));
    }

    private static Optional<Goal> eachBegins(String text) {
        return Optional.of(new Goal(EACH_BEGINS, text));
    }
}
