package io.davit.agent.step.kube;

import io.davit.agent.step.context.StepEnded;
import io.davit.agent.system.Printable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/** Reads a Helm release from the Secrets in which Helm stores its revisions. */
record HelmRelease(KubeObjects api, String name, String namespace) {
    private static final Map<String, String> WORKLOADS =
            new TreeMap<>(
                    Map.of(
                            "Deployment",
                            "deployments",
                            "DaemonSet",
                            "daemonsets",
                            "StatefulSet",
                            "statefulsets"));

    /** One installation or upgrade. {@code status} is Helm's, such as "deployed" or "failed". */
    record Revision(int number, String status, String uid, String path) {
        boolean is(String wanted) {
            return status.equals(wanted);
        }
    }

    /** Returns the revisions, newest first. */
    List<Revision> revisions() throws StepEnded, IOException, InterruptedException {
        String secrets = "/api/v1/namespaces/" + namespace + "/secrets";
        return api.list(secrets, "owner=helm,name=" + name).stream()
                .map(it -> it.path("metadata"))
                .map(it ->
                        new Revision(
                                Integer.parseInt(it.at("/labels/version").asString("0")),
                                it.at("/labels/status").asString(""),
                                it.path("uid").asString(""),
                                secrets + "/" + it.path("name").asString("")))
                .sorted(Comparator.comparingInt(Revision::number).reversed())
                .toList();
    }

    /** Returns the status of a revision, with Helm's description unless it may contain a secret. */
    String describe(Revision revision, boolean sensitive)
            throws StepEnded, IOException, InterruptedException {
        String text =
                "revision %d of %s is %s".formatted(revision.number(), this, revision.status());
        var stored =
                sensitive
                        ? ""
                        : api.get(revision.path())
                                .map(it -> it.at("/data/release").asString(""))
                                .orElse("");
        if (stored.isEmpty()) {
            return text;
        }
        var base64 = Base64.getDecoder(); // once by Kubernetes, and once by Helm
        JsonNode release = AddonRecord.unzip(base64.decode(base64.decode(stored)));
        return text + ": " + Printable.line(release.at("/info/description").asString(""), 500);
    }

    /** Finds the workloads by the label and annotations that Helm adds to all its objects. */
    List<KubeObject> workloads() throws StepEnded, IOException, InterruptedException {
        var found = new ArrayList<KubeObject>();
        for (var kind : WORKLOADS.entrySet()) {
            for (JsonNode item :
                    api.list(
                            "/apis/apps/v1/" + kind.getValue(),
                            "app.kubernetes.io/managed-by=Helm")) {
                JsonNode metadata = item.path("metadata");
                JsonNode annotations = metadata.path("annotations");
                // Operators copy these annotations to the workloads that they own.
                if (annotations.path("meta.helm.sh/release-name").asString("").equals(name)
                        && annotations
                                .path("meta.helm.sh/release-namespace")
                                .asString("")
                                .equals(namespace)
                        && metadata.path("ownerReferences").isEmpty()) {
                    String in = metadata.path("namespace").asString("");
                    String own = metadata.path("name").asString("");
                    found.add(
                            new KubeObject(
                                    "%s.apps %s/%s".formatted(kind.getKey(), in, own),
                                    "/apis/apps/v1/namespaces/%s/%s/%s"
                                            .formatted(in, kind.getValue(), own),
                                    ""));
                }
            }
        }
        return found;
    }

    @Override
    public String toString() {
        return "Helm release " + namespace + "/" + name;
    }
}
