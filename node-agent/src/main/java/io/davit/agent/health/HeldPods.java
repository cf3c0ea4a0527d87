package io.davit.agent.health;

import io.davit.agent.system.KubeNode;
import io.davit.agent.system.KubePod;
import io.davit.common.ProbeDetails;
import io.davit.common.ProbeDetails.HeldPod;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;

/**
 * What would hold up whoever drains a node now: Pods that no controller would start anew, and those
 * whose PodDisruptionBudget lets none go. Nothing is evicted to find out.
 *
 * @see <a href="https://kubernetes.io/docs/tasks/run-application/configure-pdb/">Specifying a
 *     Disruption Budget</a>
 */
final class HeldPods {

    private final ApiReader api;
    private final String node;
    private final Set<String> leaving = new TreeSet<>();
    private final List<HeldPod> held = new ArrayList<>();

    private HeldPods(ApiReader api, String node) {
        this.api = api;
        this.node = node;
    }

    static ProbeDetails read(ApiReader api, String node)
            throws ProbeFailedException, IOException, InterruptedException {
        var pods = new HeldPods(api, node);
        api.metadata(
                "/api/v1/pods",
                pods.running("status.phase!=Succeeded,status.phase!=Failed"),
                pods::look);
        if (!pods.isSilent()) {
            api.objects("/apis/policy/v1/poddisruptionbudgets", List.of(), pods::hold);
        }
        return new ProbeDetails.HeldPods(
                ApiReader.forOneReply(pods.held, "Pods that block a drain"));
    }

    /** Its kubelet ends no Pod, and so a drain asks no budget. */
    private boolean isSilent() throws ProbeFailedException, IOException, InterruptedException {
        var ready = new ArrayList<String>();
        api.objects(
                "/api/v1/nodes",
                List.of(ApiReader.parameter("fieldSelector", "metadata.name=" + node)),
                it -> ready.add(KubeNode.ready(it)));
        return ready.contains("Unknown");
    }

    private List<String> running(String more) {
        return List.of(
                ApiReader.parameter("fieldSelector", "spec.nodeName=%s,%s".formatted(node, more)));
    }

    private static String name(JsonNode pod) {
        JsonNode metadata = pod.path("metadata");
        return metadata.path("namespace").asString("") + "/" + metadata.path("name").asString("");
    }

    private void look(JsonNode pod) {
        if (KubePod.stays(pod) || pod.path("metadata").has("deletionTimestamp")) {
            return;
        }
        leaving.add(name(pod));
        if (!KubePod.isOwned(pod)) {
            held.add(new HeldPod(name(pod), "", 0, 0));
        }
    }

    private void hold(JsonNode budget)
            throws ProbeFailedException, IOException, InterruptedException {
        JsonNode status = budget.path("status");
        JsonNode selector = budget.path("spec").path("selector");
        String namespace = budget.path("metadata").path("namespace").asString("");
        if (status.path("disruptionsAllowed").asInt(0) > 0
                || status.path("expectedPods").asInt(0) == 0
                || !selector.isObject()
                || leaving.stream().noneMatch(pod -> pod.startsWith(namespace + "/"))) {
            return;
        }
        // one that waits for its containers may go whatever a budget says
        var chosen = new ArrayList<>(running("status.phase=Running"));
        chosen.add(ApiReader.parameter("labelSelector", LabelSelector.text(selector)));
        api.metadata(
                "/api/v1/namespaces/" + namespace + "/pods",
                chosen,
                pod -> {
                    if (leaving.contains(name(pod))) {
                        held.add(
                                new HeldPod(
                                        name(pod),
                                        budget.path("metadata").path("name").asString(""),
                                        status.path("desiredHealthy").asInt(0),
                                        status.path("expectedPods").asInt(0)));
                    }
                });
    }
}
