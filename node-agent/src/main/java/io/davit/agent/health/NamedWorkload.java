package io.davit.agent.health;

import io.davit.agent.system.KubeApi;
import io.davit.common.ProbeDetails;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/**
 * Whether a workload has all its Pods available, as its own controller says. Of a CronJob, which
 * has none, it is enough that it is there.
 *
 * @see <a href="https://kubernetes.io/docs/reference/kubernetes-api/workload-resources/">Workload
 *     resources</a>
 */
final class NamedWorkload {

    private NamedWorkload() {}

    /**
     * @param arguments kind, namespace and name, held to their grammars
     */
    static ProbeDetails read(KubeApi api, Map<String, String> arguments, Duration deadline)
            throws ProbeFailedException, IOException, InterruptedException {
        String kind = arguments.getOrDefault("kind", "");
        String namespace = arguments.getOrDefault("namespace", "");
        String name = arguments.getOrDefault("name", "");
        boolean hasPods = !kind.equals("CronJob");
        String path =
                "/apis/%s/v1/namespaces/%s/%ss/%s"
                        .formatted(
                                hasPods ? "apps" : "batch",
                                namespace,
                                kind.toLowerCase(Locale.ROOT),
                                name);
        String shown = "%s %s/%s".formatted(kind, namespace, name);
        var answer = api.send(KubeApi.Request.get(path), deadline);
        if (answer.status() == 404) {
            throw new ProbeFailedException("there is no " + shown);
        }
        JsonNode workload = K3sProbes.read(path, answer);
        if (hasPods) {
            needAllPods(workload, kind.equals("DaemonSet"), shown);
        }
        return ProbeDetails.NONE;
    }

    private static void needAllPods(JsonNode workload, boolean perNode, String shown)
            throws ProbeFailedException {
        if (workload.at("/status/observedGeneration").asLong(0)
                < workload.at("/metadata/generation").asLong(0)) {
            throw new ProbeFailedException(
                    shown
                            + " was updated, and its Kubernetes controller has not processed the"
                            + " update yet");
        }
        int wanted =
                perNode
                        ? workload.at("/status/desiredNumberScheduled").asInt(0)
                        : workload.at("/spec/replicas").asInt(1);
        int available =
                workload.path("status")
                        .path(perNode ? "numberAvailable" : "availableReplicas")
                        .asInt(0);
        if (available < wanted) {
            throw new ProbeFailedException(
                    "%s has %d of %d Pods available".formatted(shown, available, wanted));
        }
    }
}
