package io.davit.controller.simulate;

import io.davit.common.NodeState;
import io.davit.common.ProbeDetails;
import io.davit.common.ProbeDetails.HeldPod;
import io.davit.common.ProbeDetails.HeldPods;
import io.davit.common.ProbeDetails.PackagedChart;
import io.davit.common.ProbeDetails.PackagedCharts;
import io.davit.common.ProbeDetails.RequestedApi;
import io.davit.common.ProbeDetails.RequestedApis;
import io.davit.common.ProbeDetails.Webhook;
import io.davit.common.ProbeDetails.Webhooks;
import io.davit.common.ProbeDetails.Workload;
import io.davit.common.ProbeDetails.Workloads;
import io.davit.controller.fleet.session.StepOutcome;
import io.davit.controller.plan.step.AgentWork.RunAction;
import io.davit.controller.plan.step.ProbeCall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** What people have in a cluster, as far as its API tells it before a change; at first nothing. */
public final class SimulatedApi {

    private static final Set<String> PROBES =
            Set.of(
                    "requested-apis",
                    "webhooks",
                    "packaged-charts",
                    "held-pods",
                    "persistent-volumes");

    public final List<RequestedApi> requested = new ArrayList<>();
    public final List<Webhook> webhooks = new ArrayList<>();
    public final List<PackagedChart> charts = new ArrayList<>();

    public final List<ProbeDetails.PersistentVolume> volumes = new ArrayList<>();

    /** Nodes that Davit does not manage. The API lists them before the others. */
    public final List<NodeState> otherNodes = new ArrayList<>();

    /** By the node that they run on. */
    public final Map<String, List<HeldPod>> held = new TreeMap<>();

    /** Names of workloads that lack Pods, and of CronJobs whose Jobs fail. */
    public final Set<String> unwell = new TreeSet<>();

    /** Of kube-system: what lacks Pods now, by the version of k3s that a server runs. */
    public final Map<String, List<String>> lackingWith = new TreeMap<>();

    /** Why nothing of it is told; empty: it is. */
    public String error = "";

    /** It refuses this question, or does not answer in time. */
    boolean refuses(ProbeCall call) {
        return PROBES.contains(call.probe()) && !error.isEmpty();
    }

    ProbeDetails details(ProbeCall call) {
        return switch (call.probe()) {
            case "requested-apis" -> new RequestedApis(requested);
            case "webhooks" -> new Webhooks(webhooks);
            case "packaged-charts" -> new PackagedCharts(charts);
            case "held-pods" -> new HeldPods(on(call.args().getOrDefault("name", "")));
            case "persistent-volumes" -> new ProbeDetails.PersistentVolumes(volumes, "");
            default -> ProbeDetails.NONE;
        };
    }

    /** Lists nodes in pages of 100, or without pages up to the limit of older agents. */
    ProbeDetails nodes(List<NodeState> managed, ProbeCall call) {
        var all = new ArrayList<>(otherNodes);
        all.addAll(managed);
        String page = call.args().get("page");
        if (page == null) {
            return new ProbeDetails.NodeStates(all.stream().limit(1_000).toList(), "");
        }
        int first = page.isEmpty() ? 0 : Integer.parseInt(page);
        return new ProbeDetails.NodeStates(
                all.stream().skip(first).limit(100).toList(),
                first + 100 < all.size() ? String.valueOf(first + 100) : "");
    }

    ProbeDetails systemWorkloads(String k3s) {
        return new Workloads(
                lackingWith.getOrDefault(k3s, List.of()).stream()
                        .map(name -> new Workload(name, 0, 1, "ImagePullBackOff", Duration.ZERO))
                        .toList());
    }

    private List<HeldPod> on(String node) {
        return held.getOrDefault(node, List.of());
    }

    /** A drain ends at once where nobody would start a Pod anew. */
    Optional<StepOutcome> holds(RunAction work) {
        return ("false".equals(work.args().get("force"))
                                || "stop".equals(work.args().get("on-blocked")))
                        && on(work.args().getOrDefault("name", "")).stream()
                                .anyMatch(pod -> pod.budget().isEmpty())
                ? Optional.of(new StepOutcome.Blocked("cannot drain it", "delete them yourself"))
                : Optional.empty();
    }

    boolean isWell(ProbeCall call) {
        return "CronJob".equals(call.args().get("kind"))
                || !unwell.contains(call.args().getOrDefault("name", ""));
    }

    StepOutcome runJob(RunAction work) {
        return unwell.contains(work.args().getOrDefault("name", ""))
                ? new StepOutcome.Blocked("its Job has failed", "see its log")
                : new StepOutcome.Changed("its Job has succeeded");
    }
}
