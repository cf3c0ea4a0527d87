package io.davit.controller.model.spec;

import io.davit.common.LabelsAndTaints;
import io.davit.common.Names;
import io.davit.controller.model.spec.FieldReader.Found;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Reads labels and taints of nodes, by Kubernetes' grammar and without what stops a kubelet. */
final class LabelsAndTaintsReader {

    private static final Pattern NAME =
            Pattern.compile("[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?");

    private static final Pattern LABEL_VALUE =
            Pattern.compile("([A-Za-z0-9]([A-Za-z0-9._-]{0,61}[A-Za-z0-9])?)?");

    private static final Pattern TAINT =
            Pattern.compile("([^=:]+)(?:=([^=:]*))?:(NoSchedule|PreferNoSchedule|NoExecute)");

    private final ProblemList problems;

    LabelsAndTaintsReader(ProblemList problems) {
        this.problems = problems;
    }

    Map<String, String> labels(Map<String, Found<String>> found) {
        var labels = new TreeMap<String, String>();
        found.forEach((key, value) -> {
            if (LabelsAndTaints.isKubernetesOwn(key)) {
                problems.add(
                        value,
                        "reserved-label",
                        "label \"%s\" is reserved by Kubernetes: the kubelet either sets it itself or refuses to start with it"
                                .formatted(Names.printable(key)),
                        "set it with kubectl after the node has joined");
            } else if (!isKey(key) || !LABEL_VALUE.matcher(value.value()).matches()) {
                problems.add(
                        value,
                        "label",
                        "\"%s\" is not a valid Kubernetes label"
                                .formatted(Names.printable(key + "=" + value.value())),
                        "use at most 63 characters from A-Z, a-z, 0-9, -, _ and . for the name and"
                                + " for the value");
            } else {
                labels.put(key, value.value());
            }
        });
        return labels;
    }

    /** Kubernetes' grammar of keys: an optional DNS name, then a name of at most 63. */
    private static boolean isKey(String key) {
        int slash = key.indexOf('/');
        return (slash < 0 || Names.isDnsName(key.substring(0, slash)))
                && NAME.matcher(key.substring(slash + 1)).matches();
    }

    /** Reads the field {@code taints} of a host or pool. */
    List<String> taints(FieldReader owner) {
        return taints(
                owner.items("taints").stream()
                        .flatMap(item ->
                                (item.value() instanceof YamlTree.Fields
                                                ? owner.section(item).flatMap(this::fromMap)
                                                : owner.text(item))
                                        .stream())
                        .toList());
    }

    /** Converts a taint as a Node object has it to the form that kubectl takes. */
    private Optional<Found<String>> fromMap(FieldReader taint) {
        var key = taint.required("key", taint.text("key"));
        String value = taint.text("value").map(Found::value).orElse("");
        var effect = taint.required("effect", taint.text("effect"));
        taint.end();
        return key.flatMap(k -> effect.map(e -> k.value() + "=" + value + ":" + e.value()))
                .map(text -> new Found<>(text, taint.place(), taint.path()));
    }

    private List<String> taints(List<Found<String>> found) {
        var taints = new LinkedHashMap<String, String>();
        for (Found<String> text : found) {
            var match = TAINT.matcher(text.value());
            boolean good =
                    match.matches()
                            && isKey(match.group(1))
                            && (match.group(2) == null
                                    || LABEL_VALUE.matcher(match.group(2)).matches());
            if (!good || match.group(1).startsWith("node.kubernetes.io/")) {
                add(
                        text,
                        "\""
                                + Names.printable(text.value())
                                + "\" is not a valid taint, or is reserved",
                        "write KEY=VALUE:EFFECT with NoSchedule, PreferNoSchedule or NoExecute");
                continue;
            }
            String taint = text.value().replace("=:", ":");
            var other = taints.putIfAbsent(match.group(1) + ":" + match.group(3), taint);
            if (other != null && !other.equals(taint)) {
                add(
                        text,
                        "a node cannot have both %s and %s: they have the same key and effect"
                                .formatted(other, taint),
                        "keep one of them, or use different keys");
            }
        }
        return List.copyOf(taints.values());
    }

    private void add(Found<String> text, String message, String remedy) {
        problems.add(text, "taint", message, remedy);
    }
}
