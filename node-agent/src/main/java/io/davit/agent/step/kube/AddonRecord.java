package io.davit.agent.step.kube;

import io.davit.agent.json.Json;
import io.davit.agent.step.context.StepEnded;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

/**
 * What Davit last applied for an add-on. It is stored in the Secret kube-system/davit-addon-NAME,
 * so all servers share it and an etcd snapshot restores it together with the objects.
 *
 * @param digest identifies the applied content; empty until an apply has succeeded
 * @param text the applied objects as text, without secrets
 * @param releaseNamespace the namespace of the Helm release; empty for a manifest
 * @param sensitive the values contain secrets, which Helm's error messages may repeat
 * @param objects the applied objects, in order
 * @param workloads the workloads of the Helm release
 */
record AddonRecord(
        String digest,
        String text,
        String releaseNamespace,
        boolean sensitive,
        boolean handedOver,
        List<KubeObject> objects,
        List<KubeObject> workloads) {
    static final AddonRecord NONE = new AddonRecord("", "", "", false, false, List.of(), List.of());
    private static final int MAX_BYTES = 16 << 20;

    static String path(String addon) {
        return "/api/v1/namespaces/kube-system/secrets/davit-addon-" + addon;
    }

    static Optional<AddonRecord> read(KubeObjects api, String addon)
            throws StepEnded, IOException, InterruptedException {
        var secret = api.get(path(addon));
        if (secret.isEmpty()) {
            return Optional.empty();
        }
        JsonNode json =
                unzip(Base64.getDecoder().decode(secret.get().at("/data/record").asString("")));
        return Optional.of(
                new AddonRecord(
                        json.path("digest").asString(""),
                        json.path("text").asString(""),
                        json.path("releaseNamespace").asString(""),
                        json.path("sensitive").asBoolean(false),
                        json.path("handedOver").asBoolean(false),
                        objects(json.path("objects")),
                        objects(json.path("workloads"))));
    }

    static JsonNode unzip(byte[] gzip) throws IOException {
        try (var in = new GZIPInputStream(new ByteArrayInputStream(gzip))) {
            return Json.read(in.readNBytes(MAX_BYTES));
        }
    }

    private static List<KubeObject> objects(JsonNode list) {
        return list.valueStream()
                .map(it ->
                        new KubeObject(
                                it.path("id").asString(""),
                                it.path("path").asString(""),
                                it.path("fields").asString("")))
                .toList();
    }

    void write(KubeObjects api, String addon) throws StepEnded, IOException, InterruptedException {
        var json =
                Json.object()
                        .put("digest", digest)
                        .put("text", text)
                        .put("releaseNamespace", releaseNamespace)
                        .put("sensitive", sensitive)
                        .put("handedOver", handedOver);
        put(json.putArray("objects"), objects);
        put(json.putArray("workloads"), workloads);
        var gzip = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(gzip)) {
            out.write(Json.write(json).getBytes(StandardCharsets.UTF_8));
        }
        var secret = Json.object().put("apiVersion", "v1").put("kind", "Secret");
        secret.putObject("metadata").put("name", "davit-addon-" + addon);
        secret.putObject("data")
                .put("record", Base64.getEncoder().encodeToString(gzip.toByteArray()));
        api.apply(new KubeObject("the record of add-on " + addon, path(addon), ""), secret);
    }

    private static void put(ArrayNode list, List<KubeObject> objects) {
        objects.forEach(it ->
                list.addObject()
                        .put("id", it.id())
                        .put("path", it.path())
                        .put("fields", it.fields()));
    }
}
