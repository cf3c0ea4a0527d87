package io.davit.controller.plan.addon;

import io.davit.controller.model.spec.Addon;
import io.davit.controller.model.spec.ClusterSpec;
import io.davit.controller.model.spec.JsonText;
import io.davit.controller.model.spec.SpecValue;
import io.davit.controller.plan.material.Content;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The Kubernetes objects of an add-on.
 *
 * @param objects in the order in which they are applied; they contain no stored secret
 * @param secretValues the chart's values if they refer to secrets, and otherwise empty
 */
record AddonObjects(List<Map<String, Object>> objects, Content secretValues) {
    private static final String SYSTEM = "kube-system";
    private static final Set<String> FIRST = Set.of("Namespace", "CustomResourceDefinition");

    static AddonObjects of(Addon addon, ClusterSpec spec) {
        return switch (addon.source()) {
            case Addon.Removed _ -> new AddonObjects(List.of(), Content.of());
            case Addon.Manifest(var objects) ->
                    new AddonObjects(
                            objects.stream()
                                    .sorted(
                                            Comparator.comparing(it ->
                                                    !FIRST.contains(
                                                            String.valueOf(it.get("kind")))))
                                    .toList(),
                            Content.of());
            case Addon.Chart chart ->
                    chart(
                            addon,
                            chart,
                            addon.network() && spec.network().cni().equals("cilium")
                                    ? CiliumValues.of(spec, chart.values())
                                    : chart.values());
        };
    }

    /** Omits empty fields: the Helm controller's updates drop them, which would look like drift. */
    private static AddonObjects chart(Addon addon, Addon.Chart chart, Map<?, ?> values) {
        var spec =
                new HashMap<String, Object>(
                        Map.of(
                                "chart",
                                chart.name(),
                                "version",
                                chart.version(),
                                "targetNamespace",
                                addon.namespace(),
                                "createNamespace",
                                true));
        if (!chart.repo().isEmpty()) {
            spec.put("repo", chart.repo());
        }
        if (addon.network()) {
            spec.put("bootstrap", true); // the Job runs in the host network of a server
        }
        var helmChart = object("helm.cattle.io/v1", "HelmChart", addon.name(), "spec", spec);
        if (addon.secretNames().isEmpty()) {
            spec.put("valuesContent", JsonText.indented(values));
            return new AddonObjects(List.of(helmChart), Content.of());
        }
        // All values go into the Secret, because Helm does not merge lists from several files.
        String name = "davit-values-" + addon.name();
        spec.put("valuesSecrets", List.of(Map.of("name", name, "keys", List.of("values.yaml"))));
        var secret =
                object(
                        "v1",
                        "Secret",
                        name,
                        "stringData",
                        Map.of("values.yaml", JsonText.indented(values)));
        var parts =
                JsonText.parts(values).stream()
                        .<Content.Part>map(it ->
                                it instanceof SpecValue.SecretReference(var reference)
                                        ? Content.userSecret(reference)
                                        : new Content.Literal(it.toString()));
        return new AddonObjects(List.of(secret, helmChart), new Content(parts.toList()));
    }

    private static Map<String, Object> object(
            String apiVersion, String kind, String name, String key, Object body) {
        return Map.of(
                "apiVersion",
                apiVersion,
                "kind",
                kind,
                "metadata",
                Map.of("name", name, "namespace", SYSTEM),
                key,
                body);
    }

    /**
     * Returns the IDs that the agent may report for these objects, with and without a namespace.
     */
    Set<String> ids(String defaultNamespace) {
        var ids = new HashSet<String>();
        for (var object : objects) {
            String version = String.valueOf(object.get("apiVersion"));
            String kind =
                    object.get("kind")
                            + (version.contains("/")
                                    ? "." + version.substring(0, version.indexOf('/'))
                                    : "");
            if (object.get("metadata") instanceof Map<?, ?> metadata) {
                String namespace =
                        metadata.get("namespace") instanceof String own && !own.isEmpty()
                                ? own
                                : defaultNamespace;
                ids.add(kind + " " + metadata.get("name"));
                ids.add(kind + " " + namespace + "/" + metadata.get("name"));
            }
        }
        return ids;
    }
}
