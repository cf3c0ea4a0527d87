package io.davit.agent.step.kube;

import io.davit.agent.json.Json;
import io.davit.agent.step.context.StepEnded;
import io.davit.agent.system.KubeApi;
import io.davit.agent.system.KubeApi.Answer;
import io.davit.agent.system.KubeApi.Request;
import io.davit.agent.system.KubePod;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A Pod of a node.
 *
 * @param owned a controller would start it anew elsewhere
 * @param stays it ends with its node: a DaemonSet's, a mirror Pod, a finished one
 * @param endsBy when its grace period is over; empty while nobody has asked it to end
 */
record NodePod(
        String namespace,
        String name,
        String uid,
        boolean owned,
        boolean stays,
        Optional<Instant> endsBy) {

    /** Returns all Pods that are bound to a node. */
    static List<NodePod> all(ApiCalls api, String node) throws StepEnded, InterruptedException {
        return list(api, node, "");
    }

    /** Returns the Pods of a node without the finished ones, of which there can be thousands. */
    static List<NodePod> unfinished(ApiCalls api, String node)
            throws StepEnded, InterruptedException {
        return list(api, node, ",status.phase!=Succeeded,status.phase!=Failed");
    }

    private static List<NodePod> list(ApiCalls api, String node, String moreFields)
            throws StepEnded, InterruptedException {
        String selector =
                URLEncoder.encode("spec.nodeName=" + node + moreFields, StandardCharsets.UTF_8);
        return api.list(
                "/api/v1/pods?fieldSelector=" + selector, "list the Pods of " + node, NodePod::of);
    }

    private static NodePod of(JsonNode pod) {
        JsonNode metadata = pod.path("metadata");
        return new NodePod(
                metadata.path("namespace").asString(""),
                metadata.path("name").asString(""),
                metadata.path("uid").asString(""),
                KubePod.isOwned(pod),
                KubePod.stays(pod),
                endsBy(metadata.path("deletionTimestamp").asString("")));
    }

    private static Optional<Instant> endsBy(String time) {
        try {
            return time.isEmpty() ? Optional.empty() : Optional.of(Instant.parse(time));
        } catch (DateTimeParseException e) {
            return Optional.of(Instant.MAX);
        }
    }

    boolean ending() {
        return endsBy.isPresent();
    }

    String path() {
        return "/api/v1/namespaces/" + namespace + "/pods/" + name;
    }

    /** Options of a deletion that is for this very Pod. */
    ObjectNode options() {
        ObjectNode options = Json.object();
        options.put("kind", "DeleteOptions").put("apiVersion", "v1");
        options.putObject("preconditions").put("uid", uid);
        return options;
    }

    /** Takes its object away at once, for nobody is left who would confirm its end. */
    void forget(ApiCalls api) throws StepEnded, InterruptedException {
        String options = Json.write(options().put("gracePeriodSeconds", 0));
        Answer answer = api.send(new Request("DELETE", path(), KubeApi.JSON, options));
        if (answer.status() != 404 && answer.status() != 409) {
            ApiCalls.need(answer, "delete Pod " + this);
        }
    }

    @Override
    public String toString() {
        return namespace + "/" + name;
    }
}
