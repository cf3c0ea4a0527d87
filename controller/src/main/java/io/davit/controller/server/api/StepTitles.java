package io.davit.controller.server.api;

import io.davit.controller.model.spec.DurationText;
import io.davit.controller.plan.step.AgentWork;
import io.davit.controller.plan.step.AgentWork.Desired;
import io.davit.controller.plan.step.ControllerWork;
import io.davit.controller.plan.step.EtcdState;
import io.davit.controller.plan.step.FleetWork;
import io.davit.controller.plan.step.Step;
import java.util.List;

/** Names steps for people. Each name is an imperative, such as "drain node w2". */
final class StepTitles {

    private StepTitles() {}

    static String of(Step step) {
        return switch (step.work()) {
            case AgentWork work -> onHost(step, work);
            case ControllerWork work -> onController(step, work);
            case FleetWork work -> work.what();
        };
    }

    private static String onHost(Step step, AgentWork work) {
        return switch (work) {
            case AgentWork.EnsureArtifact it -> "install " + artifact(it.artifact(), it.version());
            case AgentWork.FetchArtifact(var file) ->
                    "download " + artifact(file.artifact(), file.version());
            case AgentWork.EnsurePackage it ->
                    ("install package " + it.packageName() + " " + it.version()).strip();
            case AgentWork.EnsureHeldPackage it ->
                    "install package " + it.packageName() + " " + it.offered();
            case AgentWork.EnsureCertificate it -> "issue certificate " + SlotPaths.of(it.slot());
            case AgentWork.WriteFile it -> "write " + SlotPaths.of(it.slot());
            case AgentWork.EnsureService it -> serviceVerb(step, it) + " " + it.unit();
            case AgentWork.RunAction it -> CallTitles.action(it, step.host());
            case AgentWork.PrepareRole _ -> "prepare the host for the " + step.role() + " role";
            case AgentWork.AwaitHealthy it ->
                    CallTitles.waitFor(it.probes())
                            + (it.stableFor().isZero()
                                    ? ""
                                    : " (soak for " + DurationText.of(it.stableFor()) + ")");
            case AgentWork.RemoveRole it ->
                    "uninstall the %s role and %s".formatted(step.role(), disposal(it));
            case AgentWork.StoreBlob it -> ("take etcd snapshot " + it.name()).strip();
            case AgentWork.EnsureBlob it -> "restore etcd data from snapshot " + it.name();
            case AgentWork.EnsureAddon it ->
                    switch (it.goal()) {
                                case APPLY -> "apply ";
                                case AWAIT -> "wait for ";
                                case REMOVE -> "remove ";
                            }
                            + it.what();
            case AgentWork.Reboot _ -> "reboot the host";
        };
    }

    private static String artifact(String name, String version) {
        return switch (name) {
            case "k3s" -> "K3s " + version;
            case "k3s-images" -> "the container images of K3s " + version;
            default -> name + " " + version;
        };
    }

    private static String serviceVerb(Step step, AgentWork.EnsureService service) {
        if (service.desired() == Desired.STOPPED) {
            return "stop";
        }
        return switch (step.effect()) {
            case START -> "start";
            case RESTART -> "restart";
            case RELOAD -> "reload";
            case NONE, STOP, DESTROY -> "update the systemd unit";
        };
    }

    private static String disposal(AgentWork.RemoveRole removal) {
        if (removal.eraseVolumes()) {
            return "delete its data and volumes";
        }
        return removal.data() == AgentWork.Disposal.DESTROY ? "delete its data" : "keep its data";
    }

    private static String onController(Step step, ControllerWork work) {
        return switch (work) {
            case ControllerWork.MakeMaterial _ -> "create the cluster's CAs and tokens";
            case ControllerWork.RotateAgentToken _ -> "create a new K3s agent token";
            case ControllerWork.RotateServerCredentials _ ->
                    "create a new K3s server token and new etcd CAs";
            case ControllerWork.MarkServerCredentialsGiven _ ->
                    "begin to distribute the new server credentials";
            case ControllerWork.MarkServerCredentialsAlone _ ->
                    "record that only the new server credentials are valid";
            case ControllerWork.MarkEtcdBootstrapping _ -> "record the initial etcd members";
            case ControllerWork.MarkEtcdBootstrapped _ -> "record that etcd is bootstrapped";
            case ControllerWork.MarkEtcdRestored it ->
                    "switch etcd to the data of snapshot " + it.snapshot().name();
            case ControllerWork.MarkEtcdChanging(var change) ->
                    membership(change, "is joining", "is leaving");
            case ControllerWork.MarkEtcdChanged(var change) ->
                    membership(change, "has joined", "has left");
            case ControllerWork.MarkEtcdMoved(var member) ->
                    "record that etcd member "
                            + member.host()
                            + " has the address "
                            + member.address();
            case ControllerWork.MarkFirstServerStarting it ->
                    "select " + it.host() + " as the first server";
            case ControllerWork.MarkFirstServerStarted _ ->
                    "record that the first server has started";
            case ControllerWork.MarkJoined it -> "record that the " + it.role() + " role is set up";
            case ControllerWork.MarkLeft it -> "record that the " + it.role() + " role is removed";
            case ControllerWork.AwaitProbe it -> CallTitles.waitFor(List.of(it.probe()));
            case ControllerWork.AwaitVirtualIp it -> "wait for virtual IP " + it.address();
            case ControllerWork.AwaitSystemWorkloads _ -> "wait for the Pods in kube-system";
            case ControllerWork.AwaitBoot _ -> "wait for the host to boot";
            case ControllerWork.AwaitTurn _ -> "wait for earlier steps to finish";
            case ControllerWork.MayRestart _ -> "check that the server can restart safely";
            case ControllerWork.MayUpgrade it ->
                    "check that the other " + it.role() + " hosts are healthy";
            case ControllerWork.MayReboot _ -> "check that the host can reboot safely";
            case ControllerWork.MayLeave _ -> "check that another server is ready";
            case ControllerWork.InWindow _ -> "check that the maintenance window is open";
            case ControllerWork.Pause _ -> "pause the upgrade (upgrade.pauseAfter)";
            case ControllerWork.EndBinding it ->
                    switch (it.parting()) {
                        case FREE -> "release host " + step.host() + " from the cluster";
                        case RETIRED -> "retire host " + step.host();
                        case RETIRED_TO_WIPE ->
                                "retire host " + step.host() + " and wipe it if it reconnects";
                    };
            case ControllerWork.EndCluster it ->
                    "delete cluster %s from the controller and %s its secrets"
                            .formatted(
                                    it.name(),
                                    it.secrets() == AgentWork.Disposal.DESTROY ? "delete" : "keep");
        };
    }

    private static String membership(EtcdState.Change change, String joining, String leaving) {
        return "record that %s %s etcd"
                .formatted(
                        change.member().host(),
                        change instanceof EtcdState.Joining ? joining : leaving);
    }
}
