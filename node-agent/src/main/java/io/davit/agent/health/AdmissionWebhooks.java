package io.davit.agent.health;

import io.davit.common.ProbeDetails;
import io.davit.common.ProbeDetails.Webhook;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;

/**
 * Admission webhooks that stand in the way, or may.
 *
 * <ol>
 *   <li>Only those count without which the API refuses a request (failurePolicy Fail), and that a
 *       service of the cluster answers.
 *   <li>One whose service has no ready endpoint refuses all that it is asked about.
 *   <li>One that Pods of a single node answer does so while that node is away. It is told only if
 *       it is asked about new Pods of kube-system: K3s starts its own anew with another version.
 * </ol>
 *
 * What selectors select is left to the API server. A webhook with conditions of its own (CEL) may
 * be asked about nothing, and does not count as asked.
 *
 * @see <a
 *     href="https://kubernetes.io/docs/reference/access-authn-authz/extensible-admission-controllers/">Dynamic
 *     Admission Control</a>
 */
final class AdmissionWebhooks {

    private static final String CONFIGURATIONS = "/apis/admissionregistration.k8s.io/v1/";
    private static final List<String> KINDS =
            List.of("mutatingwebhookconfiguration", "validatingwebhookconfiguration");
    private static final String SYSTEM = "kube-system";

    private final ApiReader api;
    private final Map<String, Set<String>> answering = new HashMap<>();
    private final List<Webhook> found = new ArrayList<>();

    private AdmissionWebhooks(ApiReader api) {
        this.api = api;
    }

    static ProbeDetails read(ApiReader api)
            throws ProbeFailedException, IOException, InterruptedException {
        var webhooks = new AdmissionWebhooks(api);
        for (String kind : KINDS) {
            api.objects(CONFIGURATIONS + kind + "s", List.of(), it -> webhooks.add(kind, it));
        }
        return new ProbeDetails.Webhooks(ApiReader.forOneReply(webhooks.found, "webhooks at risk"));
    }

    private void add(String kind, JsonNode configuration)
            throws ProbeFailedException, IOException, InterruptedException {
        String name = configuration.path("metadata").path("name").asString("");
        for (JsonNode webhook : configuration.path("webhooks")) {
            JsonNode service = webhook.path("clientConfig").path("service");
            boolean needed = webhook.path("failurePolicy").asString("Fail").equals("Fail");
            if (!needed || !service.isObject()) {
                continue;
            }
            var nodes =
                    nodes(
                            service.path("namespace").asString(""),
                            service.path("name").asString(""));
            if (nodes.size() > 1 || nodes.contains("")) {
                continue;
            }
            boolean asked = isAskedAboutSystemPods(webhook);
            if (nodes.isEmpty() || asked) {
                found.add(
                        new Webhook(
                                kind + "/" + name,
                                webhook.path("name").asString(""),
                                service.path("namespace").asString("")
                                        + "/"
                                        + service.path("name").asString(""),
                                String.join("", nodes),
                                asked));
            }
        }
    }

    /** Where its ready endpoints are; an empty name is somewhere outside the cluster. */
    private Set<String> nodes(String namespace, String service)
            throws ProbeFailedException, IOException, InterruptedException {
        var known = answering.get(namespace + "/" + service);
        if (known != null) {
            return known;
        }
        var nodes = new TreeSet<String>();
        api.objects(
                "/apis/discovery.k8s.io/v1/namespaces/" + namespace + "/endpointslices",
                List.of(
                        ApiReader.parameter(
                                "labelSelector", "kubernetes.io/service-name=" + service)),
                slice -> {
                    for (JsonNode endpoint : slice.path("endpoints")) {
                        // unknown counts as ready, as the API has it
                        if (endpoint.path("conditions").path("ready").asBoolean(true)) {
                            nodes.add(endpoint.path("nodeName").asString(""));
                        }
                    }
                });
        if (nodes.isEmpty()) {
            api.objects(
                    "/api/v1/namespaces/" + namespace + "/services",
                    List.of(ApiReader.parameter("fieldSelector", "metadata.name=" + service)),
                    it -> {
                        if (it.path("spec").path("type").asString("").equals("ExternalName")) {
                            nodes.add("");
                        }
                    });
        }
        answering.put(namespace + "/" + service, nodes);
        return nodes;
    }

    private boolean isAskedAboutSystemPods(JsonNode webhook)
            throws ProbeFailedException, IOException, InterruptedException {
        return webhook.path("matchConditions").isEmpty()
                && webhook.path("rules").valueStream().anyMatch(AdmissionWebhooks::isAboutNewPods)
                && selects(
                        webhook.path("namespaceSelector"),
                        "/api/v1/namespaces",
                        ApiReader.parameter("fieldSelector", "metadata.name=" + SYSTEM))
                && selects(
                        webhook.path("objectSelector"), "/api/v1/namespaces/" + SYSTEM + "/pods");
    }

    private static boolean isAboutNewPods(JsonNode rule) {
        return has(rule, "operations", "CREATE")
                && has(rule, "apiGroups", "")
                && has(rule, "apiVersions", "v1")
                && (has(rule, "resources", "pods") || has(rule, "resources", "*/*"))
                && !rule.path("scope").asString("*").equals("Cluster");
    }

    private static boolean has(JsonNode rule, String field, String wanted) {
        return rule.path(field)
                .valueStream()
                .map(it -> it.asString(""))
                .anyMatch(it -> it.equals("*") || it.equals(wanted));
    }

    private boolean selects(JsonNode selector, String path, String... parameters)
            throws ProbeFailedException, IOException, InterruptedException {
        String text = LabelSelector.text(selector);
        var query = new ArrayList<>(List.of(parameters));
        query.add(ApiReader.parameter("labelSelector", text));
        return text.isEmpty() || api.any(path, query);
    }
}
