package io.davit.controller.model.spec;

import io.davit.common.Names;
import io.davit.controller.model.spec.YamlTree.Fields;
import io.davit.controller.model.spec.YamlTree.Items;
import io.davit.controller.model.spec.YamlTree.Scalar;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Converts the YAML of chart values and manifests, with the YAML 1.1 types of Helm and kubectl. */
record AddonContent(ProblemList problems) {
    private static final Set<String> NULLS = Set.of("", "~", "null", "Null", "NULL");
    private static final Pattern OCTAL = Pattern.compile("0o?[0-7]{1,20}");
    private static final Pattern HEX = Pattern.compile("0x[0-9a-fA-F]{1,15}");
    private static final Pattern DECIMAL =
            Pattern.compile(
                    "[-+]?([0-9]{1,19}(\\.[0-9]{0,30})?|\\.[0-9]{1,30})([eE][-+]?[0-9]{1,2})?");
    private static final Pattern API_VERSION = Pattern.compile("([a-z0-9][a-z0-9.-]*/)?[a-z0-9]+");

    /** Returns chart values, in which {@code {secret: NAME}} refers to a stored secret. */
    Map<String, Object> values(YamlTree tree, String path) {
        if (tree instanceof Fields fields) {
            return map(fields, true, path);
        }
        problems.add(
                tree.place(),
                path,
                "wrong-type",
                "expected a map of chart values",
                "write KEY: VALUE; to read the values from a file, use valuesFile");
        return Map.of();
    }

    /** Returns the objects of a manifest. A List stands for its items. */
    List<Map<String, Object>> objects(List<YamlTree> documents) {
        var objects = new ArrayList<Map<String, Object>>();
        for (YamlTree document : documents) {
            if (text(document, "kind").equals("List")
                    && child(document, "items").orElse(document) instanceof Items items) {
                objects.addAll(objects(items.nodes()));
            } else if (document instanceof Fields fields
                    && API_VERSION.matcher(text(fields, "apiVersion")).matches()
                    && !text(fields, "kind").isEmpty()
                    && child(fields, "metadata")
                            .filter(it -> !text(it, "name").isEmpty())
                            .isPresent()) {
                objects.add(map(fields, false, ""));
            } else {
                problems.add(
                        document.place(),
                        "",
                        "wrong-type",
                        "this document is not a Kubernetes object",
                        "give each document a valid apiVersion, kind and metadata.name");
            }
        }
        return List.copyOf(objects);
    }

    static Optional<YamlTree> child(YamlTree tree, String key) {
        return tree instanceof Fields fields
                ? fields.entries().stream()
                        .filter(it -> it.key().equals(key))
                        .map(YamlTree.Entry::value)
                        .findFirst()
                : Optional.empty();
    }

    static String text(YamlTree tree, String key) {
        return child(tree, key).orElse(null) instanceof Scalar scalar ? scalar.text() : "";
    }

    private Map<String, Object> map(Fields fields, boolean secrets, String path) {
        var map = new TreeMap<String, Object>();
        fields.entries().forEach(it -> map.put(it.key(), convert(it.value(), secrets, path)));
        return Collections.unmodifiableMap(map);
    }

    private Object convert(YamlTree tree, boolean secrets, String path) {
        return switch (tree) {
            case Scalar scalar -> scalar.plain() ? typed(scalar.text()) : scalar.text();
            case Items items ->
                    items.nodes().stream().map(it -> convert(it, secrets, path)).toList();
            case Fields fields ->
                    only(fields, "secret")
                            .filter(_ -> secrets)
                            .flatMap(it -> reference(it, path))
                            .orElseGet(() -> map(fields, secrets, path));
        };
    }

    private static Optional<YamlTree> only(YamlTree tree, String key) {
        return child(tree, key).filter(_ -> ((Fields) tree).entries().size() == 1);
    }

    private Optional<Object> reference(YamlTree value, String path) {
        if (!(value instanceof Scalar name)) {
            return only(value, "literal").map(it -> Map.of("secret", convert(it, false, path)));
        }
        if (!Names.isLabel(name.text())) {
            problems.add(
                    name.place(),
                    path,
                    "secret-name",
                    "this is not a valid name of a secret",
                    "write the name that you gave to `davit secret set`; if the chart itself has a"
                            + " key named secret, write {secret: {literal: VALUE}}");
            return Optional.empty();
        }
        return Optional.of(new SpecValue.SecretReference(name.text()));
    }

    private static Object typed(String text) {
        if (NULLS.contains(text)) {
            return Addon.Null.NULL;
        }
        if (OCTAL.matcher(text).matches()) {
            return BigDecimal.valueOf(Long.parseLong(text.replace("o", ""), 8));
        }
        if (HEX.matcher(text).matches()) {
            return BigDecimal.valueOf(Long.parseLong(text.substring(2), 16));
        }
        if (DECIMAL.matcher(text).matches()) {
            return new BigDecimal(text);
        }
        return Scalars.truth(text).<Object>map(it -> it).orElse(text);
    }
}
