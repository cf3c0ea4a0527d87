package io.davit.agent.step.kube;

import io.davit.agent.json.Json;
import io.davit.common.Digests;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * An object of an add-on.
 *
 * @param id the kind, group, namespace and name, such as "Deployment.apps shop/web"
 * @param path the object's path in the API
 * @param fields the result of {@link #ownedFields} after the last apply
 */
record KubeObject(String id, String path, String fields) {
    static final String MANAGER = "davit";

    boolean isHelmChart() {
        return id.startsWith("HelmChart.helm.cattle.io ");
    }

    boolean isWorkload() {
        return id.matches("(Deployment|DaemonSet|StatefulSet)\\.apps .*");
    }

    /**
     * Returns a digest of the set of fields that Davit owns. The API server takes a field out of
     * the set when another client changes or deletes it, so defaults and additions are not drift.
     */
    static String ownedFields(JsonNode object) {
        return object.at("/metadata/managedFields")
                .valueStream()
                .filter(it ->
                        it.path("manager").asString("").equals(MANAGER)
                                && it.path("operation").asString("").equals("Apply"))
                .map(it -> Digests.sha256Hex(Json.write(it.path("fieldsV1"))))
                .collect(Collectors.joining());
    }
}
