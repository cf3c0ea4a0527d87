package io.davit.agent.step.kube;

import io.davit.agent.json.Json;
import io.davit.agent.system.KubeApi;
import io.davit.agent.system.KubeApi.Answer;
import io.davit.agent.system.KubeApi.Request;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.zip.GZIPOutputStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** An API server with a Helm controller that follows the policy of K3s' Job script. */
final class FakeCluster implements Function<Request, Answer> {
    static final String CHART = "/apis/helm.cattle.io/v1/namespaces/kube-system/helmcharts/web";
    static final String WEB = "/apis/apps/v1/namespaces/shop/deployments/web";
    static final String REVISION = "/api/v1/namespaces/shop/secrets/sh.helm.release.v1.web.v";
    private static final String JOB = "/apis/batch/v1/namespaces/kube-system/jobs/helm-install-web";
    private static final String DISCOVERY =
            """
            {"resources":[{"name":"deployments/status","kind":"Deployment","namespaced":true},
            {"name":"deployments","kind":"Deployment","namespaced":true},{"name":"namespaces","kind":"Namespace"},
            {"name":"secrets","kind":"Secret","namespaced":true},{"name":"configmaps","kind":"ConfigMap","namespaced":true},
            {"name":"helmcharts","kind":"HelmChart","namespaced":true}]}\
            """;

    final Map<String, ObjectNode> objects = new ConcurrentHashMap<>();
    volatile int available = 1;
    volatile String helmError = "";
    private boolean jobRuns;
    private int uids;

    ObjectNode object(String path) {
        return Objects.requireNonNull(objects.get(path), path);
    }

    void put(String path, String json) {
        objects.put(path, (ObjectNode) Json.read(json));
    }

    @Override
    public Answer apply(Request request) {
        String path = request.path().replaceFirst("\\?.*", "");
        return switch (request.method()) {
            case "POST" -> new Answer(409, "{}");
            case "DELETE" -> new Answer(objects.remove(path) == null ? 404 : 200, "{}");
            case "PATCH" -> patch(path, request);
            default -> get(path, request.path());
        };
    }

    private Answer get(String path, String query) {
        if (path.matches("/api/v1|/apis/(apps|helm.cattle.io)/v1")) {
            return new Answer(200, DISCOVERY);
        }
        if (path.equals(JOB) && jobRuns) {
            runJob();
        }
        if (query.contains("labelSelector")) {
            var list = Json.object();
            var items = list.putArray("items");
            String part = path.equals("/apis/apps/v1/deployments") ? WEB : path + "/";
            objects.forEach((key, object) -> {
                if (key.startsWith(part)) {
                    items.add(object);
                }
            });
            return new Answer(200, Json.write(list));
        }
        var object = objects.get(path);
        if (object != null && path.equals(WEB)) {
            object.putObject("status")
                    .put("availableReplicas", available)
                    .put("updatedReplicas", 1);
        }
        return object == null ? new Answer(404, "{}") : new Answer(200, Json.write(object));
    }

    private Answer patch(String path, Request request) {
        var body = (ObjectNode) Json.read(request.body());
        if (request.contentType().equals(KubeApi.MERGE_PATCH)) {
            var annotations = (ObjectNode) body.at("/metadata/annotations");
            annotations.removeIf(JsonNode::isNull);
            ((ObjectNode) object(path).path("metadata")).set("annotations", annotations);
            return new Answer(200, "{}");
        }
        ((ObjectNode) body.path("metadata"))
                .putArray("managedFields")
                .addObject()
                .put("manager", "davit")
                .put("operation", "Apply")
                .putObject("fieldsV1")
                .putObject("f:spec");
        ((ObjectNode) body.path("metadata"))
                .put("namespace", path.replaceFirst(".*/namespaces/([^/]*).*", "$1"));
        var earlier = objects.put(path, body);
        if (path.equals(CHART)
                && (earlier == null || !earlier.path("spec").equals(body.path("spec")))) {
            put(
                    JOB,
                    "{\"metadata\":{\"uid\":\"%d\",\"namespace\":\"kube-system\"},\"spec\":{\"selector\":{\"matchLabels\":{\"a\":\"b\"}}}}"
                            .formatted(++uids));
            jobRuns = true;
        }
        return new Answer(200, "{}");
    }

    private void runJob() {
        int newest = 0;
        while (objects.containsKey(REVISION + (newest + 1))) {
            newest++;
        }
        boolean failed =
                newest > 0
                        && object(REVISION + newest)
                                .at("/metadata/labels/status")
                                .asString()
                                .equals("failed");
        if (failed && object(CHART).at("/spec/failurePolicy").asString().equals("abort")) {
            return;
        }
        jobRuns = false;
        put(
                REVISION + (newest + 1),
                """
                {"metadata":{"name":"sh.helm.release.v1.web.v%1$d","uid":"%2$d","labels":{"version":"%1$d","status":"%3$s"}},"data":{"release":"%4$s"}}\
                """
                        .formatted(
                                newest + 1,
                                ++uids,
                                helmError.isEmpty() ? "deployed" : "failed",
                                release(helmError)));
        put(
                WEB,
                """
                {"metadata":{"name":"web","namespace":"shop","annotations":{"meta.helm.sh/release-name":"web","meta.helm.sh/release-namespace":"shop"}}}\
                """);
    }

    private static String release(String description) {
        var gzip = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(gzip)) {
            out.write(
                    "{\"info\":{\"description\":\"%s\"}}"
                            .formatted(description)
                            .getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Base64.getEncoder().encodeToString(Base64.getEncoder().encode(gzip.toByteArray()));
    }
}
