package io.davit.agent.health;

import io.davit.common.ProbeDetails;
import io.davit.common.ProbeDetails.PersistentVolume;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Lists the PersistentVolumes that are directories on hosts.
 *
 * @see <a href="https://kubernetes.io/docs/concepts/storage/volumes/#local">Volumes: local</a>
 */
final class PersistentVolumes {

    private static final int PAGE_SIZE = 50;

    /** K3s sets this label, and this field, to the node's name. */
    private static final Set<String> NODE_NAME = Set.of("kubernetes.io/hostname", "metadata.name");

    private PersistentVolumes() {}

    static ProbeDetails page(ApiReader api, String page)
            throws ProbeFailedException, IOException, InterruptedException {
        var found = new ArrayList<PersistentVolume>();
        String next =
                api.page(
                        "/api/v1/persistentvolumes",
                        List.of(),
                        PAGE_SIZE,
                        page,
                        volume -> {
                            JsonNode spec = volume.path("spec");
                            if (spec.has("local") || spec.has("hostPath")) {
                                found.add(describe(volume, api));
                            }
                        });
        return new ProbeDetails.PersistentVolumes(found, next);
    }

    private static PersistentVolume describe(JsonNode volume, ApiReader api)
            throws ProbeFailedException, IOException, InterruptedException {
        JsonNode spec = volume.path("spec");
        String path = spec.path(spec.has("local") ? "local" : "hostPath").path("path").asString("");
        String namespace = spec.at("/claimRef/namespace").asString("");
        String claim = spec.at("/claimRef/name").asString("");
        boolean claimed = !namespace.isEmpty() && !claim.isEmpty();
        boolean bound = claimed && volume.at("/status/phase").asString("").equals("Bound");
        return new PersistentVolume(
                volume.at("/metadata/name").asString(""),
                normalized(path),
                node(spec.at("/nodeAffinity/required/nodeSelectorTerms")),
                claimed ? namespace + "/" + claim : "",
                spec.path("persistentVolumeReclaimPolicy").asString(""),
                spec.at("/capacity/storage").asString(""),
                bound && isOwnedByPod(namespace, claim, api));
    }

    /** The API server rejects ".." in these paths. */
    private static String normalized(String path) {
        var parts = Stream.of(path.split("/", -1)).filter(it -> !it.isEmpty() && !it.equals("."));
        return "/" + String.join("/", parts.toList());
    }

    /** Returns the only node that the terms allow, or "" if they may allow several. */
    private static String node(JsonNode terms) {
        var nodes = new TreeSet<String>();
        for (JsonNode term : terms) {
            List<String> named =
                    Stream.of("matchExpressions", "matchFields")
                            .flatMap(kind -> term.path(kind).valueStream())
                            .filter(it -> NODE_NAME.contains(it.path("key").asString("")))
                            .filter(it -> it.path("operator").asString("").equals("In"))
                            .flatMap(it -> it.path("values").valueStream())
                            .map(it -> it.asString(""))
                            .toList();
            if (named.isEmpty()) {
                return "";
            }
            nodes.addAll(named);
        }
        return nodes.size() == 1 ? nodes.first() : "";
    }

    private static boolean isOwnedByPod(String namespace, String claim, ApiReader api)
            throws ProbeFailedException, IOException, InterruptedException {
        var owners = new ArrayList<String>();
        api.metadata(
                "/api/v1/namespaces/" + namespace + "/persistentvolumeclaims",
                List.of(ApiReader.parameter("fieldSelector", "metadata.name=" + claim)),
                it ->
                        it.at("/metadata/ownerReferences")
                                .forEach(owner -> owners.add(owner.path("kind").asString(""))));
        return owners.contains("Pod");
    }
}
