package io.davit.agent.step.kube;

import io.davit.agent.json.Json;
import io.davit.agent.step.context.StepEnded;
import io.davit.agent.system.KubeApi;
import io.davit.agent.system.KubeApi.Answer;
import io.davit.agent.system.KubeApi.Request;
import io.davit.common.Names;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Reads and applies Kubernetes objects of any kind. */
record KubeObjects(Sender sender) {
    private static final String METADATA =
            "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1," + KubeApi.JSON;

    /** Sends a request, with or without retries. */
    interface Sender {
        Answer send(Request request) throws StepEnded, IOException, InterruptedException;
    }

    Optional<JsonNode> get(String path) throws StepEnded, IOException, InterruptedException {
        return read(Request.get(path));
    }

    Optional<JsonNode> metadata(String path) throws StepEnded, IOException, InterruptedException {
        return read(new Request("GET", path, "", "", METADATA));
    }

    private Optional<JsonNode> read(Request request)
            throws StepEnded, IOException, InterruptedException {
        Answer answer = sender.send(request);
        if (answer.status() == 404) {
            return Optional.empty();
        }
        ApiCalls.need(answer, "read " + request.path());
        return Optional.of(ApiCalls.json(answer));
    }

    /** Returns the metadata of all objects with these labels. */
    List<JsonNode> list(String path, String labels)
            throws StepEnded, IOException, InterruptedException {
        var items = new ArrayList<JsonNode>();
        String token = "";
        do {
            var page =
                    read(
                            Request.metadata(
                                    path
                                            + "?labelSelector="
                                            + encoded(labels)
                                            + "&limit=100&continue="
                                            + encoded(token)));
            page.ifPresent(it -> it.path("items").forEach(items::add));
            token = page.map(it -> it.at("/metadata/continue").asString("")).orElse("");
        } while (!token.isEmpty());
        return items;
    }

    /** Returns the first few Pods that match a workload's selector, Pending ones before others. */
    List<JsonNode> pods(JsonNode workload) throws StepEnded, IOException, InterruptedException {
        String labels =
                workload.at("/spec/selector/matchLabels").properties().stream()
                        .map(it -> it.getKey() + "=" + it.getValue().asString(""))
                        .collect(Collectors.joining(","));
        String path =
                "/api/v1/namespaces/%s/pods?limit=50&labelSelector=%s"
                        .formatted(
                                workload.at("/metadata/namespace").asString(""), encoded(labels));
        var pods = new ArrayList<JsonNode>();
        for (String phase : labels.isEmpty() ? List.<String>of() : List.of("Pending", "Running")) {
            get(path + "&fieldSelector=status.phase%3D" + phase)
                    .ifPresent(it -> it.path("items").forEach(pods::add));
        }
        return pods;
    }

    /** Applies an object on the server side, and takes over the fields that others changed. */
    void apply(KubeObject target, JsonNode object)
            throws StepEnded, IOException, InterruptedException {
        String path =
                target.path()
                        + "?fieldManager="
                        + KubeObject.MANAGER
                        + "&force=true&fieldValidation=Strict";
        ApiCalls.need(
                sender.send(
                        new Request(
                                "PATCH", path, "application/apply-patch+yaml", Json.write(object))),
                "apply " + target.id());
    }

    void delete(String path) throws StepEnded, IOException, InterruptedException {
        Answer answer = sender.send(Request.delete(path + "?propagationPolicy=Background"));
        if (answer.status() != 404) {
            ApiCalls.need(answer, "delete " + path);
        }
    }

    /** Finds the place of an object, or returns empty if the API server does not serve its kind. */
    Optional<KubeObject> locate(JsonNode object, String defaultNamespace)
            throws StepEnded, IOException, InterruptedException {
        String version = object.path("apiVersion").asString("");
        String kind = object.path("kind").asString("");
        if (!version.matches("([a-z0-9][a-z0-9.-]*/)?[a-z0-9]+")) {
            throw StepEnded.failed("invalid apiVersion \"" + Names.printable(version) + "\"");
        }
        int slash = version.indexOf('/');
        String base = (slash < 0 ? "/api/" : "/apis/") + version;
        String type = kind + (slash < 0 ? "" : "." + version.substring(0, slash));
        String name = object.at("/metadata/name").asString("");
        String own = object.at("/metadata/namespace").asString("");
        String namespace = own.isEmpty() ? defaultNamespace : own;
        return get(base).stream()
                .flatMap(it -> it.path("resources").valueStream())
                .filter(it ->
                        it.path("kind").asString("").equals(kind)
                                && !it.path("name").asString("").contains("/"))
                .findFirst()
                .map(resource -> {
                    String tail = "/" + resource.path("name").asString("") + "/" + encoded(name);
                    return resource.path("namespaced").asBoolean(false)
                            ? new KubeObject(
                                    type + " " + namespace + "/" + name,
                                    base + "/namespaces/" + encoded(namespace) + tail,
                                    "")
                            : new KubeObject(type + " " + name, base + tail, "");
                });
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
