package io.davit.controller.model.spec;

import io.davit.common.Digests;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A Helm chart or a manifest that Davit installs in the cluster.
 *
 * <p>Values and objects are trees of Map, List, String, Boolean, BigDecimal and {@link Null}.
 * Values may also contain a {@link SpecValue.SecretReference}.
 *
 * @param namespace the namespace of the release, or of the objects that name none
 * @param network the add-on provides the Pod network
 * @param once Davit installs the add-on and then stops managing it
 */
public record Addon(
        String name,
        String namespace,
        Source source,
        boolean network,
        boolean once,
        Duration timeout) {
    /** What the add-on consists of. */
    public sealed interface Source {}

    /** A Helm chart. {@code repo} is empty if {@code name} is an OCI reference. */
    public record Chart(String repo, String name, String version, Map<String, Object> values)
            implements Source {}

    /** Kubernetes objects, in the order of the file. */
    public record Manifest(List<Map<String, Object>> objects) implements Source {}

    /** Nothing: the spec says {@code remove: true}. */
    public record Removed() implements Source {}

    /** YAML's null, which deletes a default value of a chart. */
    public enum Null {
        NULL
    }

    /** Returns the names of the secrets that the values refer to. */
    public List<String> secretNames() {
        return source instanceof Chart chart ? secretNames(chart.values()).toList() : List.of();
    }

    private static Stream<String> secretNames(Object tree) {
        return switch (tree) {
            case SpecValue.SecretReference(var secret) -> Stream.of(secret);
            case Map<?, ?> map -> map.values().stream().flatMap(Addon::secretNames);
            case List<?> list -> list.stream().flatMap(Addon::secretNames);
            default -> Stream.empty();
        };
    }

    /** Returns the fields for a comparison of specs. Values and objects appear as digests. */
    Map<String, String> fields() {
        var fields = new TreeMap<String, String>();
        String path = "addons[" + name + "].";
        switch (source) {
            case Removed _ -> {
                return Map.of(path + "remove", "true");
            }
            case Chart chart -> {
                fields.put(
                        path + "chart",
                        (chart.repo() + " " + chart.name() + " " + chart.version()).strip());
                if (!chart.values().isEmpty()) {
                    fields.put(path + "values", digest(chart.values()));
                }
            }
            case Manifest manifest -> fields.put(path + "manifest", digest(manifest.objects()));
        }
        fields.put(path + "namespace", namespace);
        fields.put(path + "timeout", DurationText.of(timeout));
        if (network) {
            fields.put(path + "network", "true");
        }
        if (once) {
            fields.put(path + "once", "true");
        }
        return fields;
    }

    private static String digest(Object tree) {
        return "sha256:" + Digests.sha256Hex(JsonText.compact(tree)).substring(0, 16);
    }
}
