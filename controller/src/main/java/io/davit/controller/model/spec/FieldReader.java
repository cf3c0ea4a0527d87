package io.davit.controller.model.spec;

import io.davit.common.Names;
import io.davit.common.Nearest;
import io.davit.controller.model.spec.YamlTree.Entry;
import io.davit.controller.model.spec.YamlTree.Fields;
import io.davit.controller.model.spec.YamlTree.Items;
import io.davit.controller.model.spec.YamlTree.Place;
import io.davit.controller.model.spec.YamlTree.Scalar;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Reads the fields of one map with their types. Every field that is asked for counts as known;
 * {@link #end} reports the others. A field that is missing or has the wrong type is reported once
 * and answered empty.
 */
final class FieldReader {

    private static final Pattern VARIABLE =
            Pattern.compile("\\$\\{[A-Z][A-Z0-9_]*(:?-.*)?}|\\{\\{.*}}");
    private static final Set<String> NULLS = Set.of("", "~", "null", "Null", "NULL");

    /** Keys of other installers, and the keys that Davit has for the same thing. */
    private static final Map<String, String> SYNONYMS =
            Map.of(
                    "ip", "address",
                    "host", "address",
                    "ansible_host", "address",
                    "hostname", "name",
                    "nodes", "hosts",
                    "vip", "virtualIp");

    private final Fields fields;
    private final String path;
    private final ProblemList problems;
    private final Places places;
    private final Set<String> known = new LinkedHashSet<>();

    FieldReader(Fields fields, String path, ProblemList problems, Places places) {
        this.fields = fields;
        this.path = path;
        this.problems = problems;
        this.places = places;
        places.put(path, fields.place());
    }

    /** A value with where it stands, for the rules that look at it later. */
    record Found<T>(T value, Place place, String path) {}

    /** The same fields under another path. */
    FieldReader withPath(String other) {
        return new FieldReader(fields, other, problems, places);
    }

    Place place() {
        return fields.place();
    }

    String path() {
        return path;
    }

    String path(String key) {
        return path.isEmpty() ? key : path + "." + key;
    }

    Optional<YamlTree> node(String key) {
        known.add(key);
        for (Entry entry : fields.entries()) {
            if (entry.key().equals(key)) {
                places.put(path(key), entry.value().place());
                return isNothing(entry.value()) ? Optional.empty() : Optional.of(entry.value());
            }
        }
        return Optional.empty();
    }

    private static boolean isNothing(YamlTree node) {
        return node instanceof Scalar s && s.plain() && NULLS.contains(s.text());
    }

    /** Whether the key stands there with a value, of whatever type. */
    boolean has(String key) {
        return node(key).isPresent();
    }

    /** The field must be there. */
    <T> Optional<T> required(String key, Optional<T> found) {
        if (found.isEmpty() && !problems.hasAt(path(key))) {
            problems.add(
                    place(),
                    path(key),
                    "missing",
                    "this field is required",
                    "add \"" + key + ":\"");
        }
        return found;
    }

    /** Returns whether the key is followed by nothing at all, not even "null". */
    boolean isBlank(String key) {
        return fields.entries().stream()
                .anyMatch(it ->
                        it.key().equals(key)
                                && it.value() instanceof Scalar s
                                && s.plain()
                                && s.text().isEmpty());
    }

    Optional<Found<String>> text(String key) {
        var text = node(key).flatMap(node -> asText(node, path(key)));
        text.ifPresent(it -> places.putText(it.path(), it.value()));
        return text;
    }

    Optional<Found<Long>> number(String key) {
        return scalar(key, Scalars::wholeNumber, "a whole number");
    }

    Optional<Found<Long>> bytes(String key) {
        return scalar(key, Scalars::bytes, "a size such as 8Gi");
    }

    Optional<Found<Boolean>> flag(String key) {
        return scalar(key, Scalars::truth, "true or false");
    }

    private <T> Optional<Found<T>> scalar(
            String key, Function<String, Optional<T>> parser, String wanted) {
        return node(key)
                .flatMap(node ->
                        (node instanceof Scalar s ? parser.apply(s.text()) : Optional.<T>empty())
                                .map(value -> new Found<>(value, node.place(), path(key)))
                                .or(() -> wrongType(node, path(key), wanted)));
    }

    /** The keys of a free map, in the order of the file. */
    List<String> keys() {
        return fields.entries().stream().map(Entry::key).toList();
    }

    /** A list of strings; empty when it is not there. */
    List<Found<String>> texts(String key) {
        return items(key).stream().flatMap(item -> text(item).stream()).toList();
    }

    Optional<Found<String>> text(Found<YamlTree> item) {
        return asText(item.value(), item.path());
    }

    List<Found<YamlTree>> items(String key) {
        var node = node(key);
        if (node.isEmpty()) {
            return List.of();
        }
        if (node.get() instanceof Fields map) {
            problems.add(
                    map.place(),
                    path(key),
                    "wrong-type",
                    "expected a list, found a map",
                    "start each item with \"- \"");
            return List.of();
        }
        if (node.get() instanceof Scalar scalar && typed(scalar) instanceof Boolean) {
            problems.add(
                    scalar.place(),
                    path(key),
                    "wrong-type",
                    "expected a list, found " + scalar.text(),
                    "write the items, or omit the field");
            return List.of();
        }
        // A single value stands for a list with that value.
        List<YamlTree> items =
                node.get() instanceof Items many ? many.nodes() : List.of(node.get());
        var found = new ArrayList<Found<YamlTree>>();
        for (int i = 0; i < items.size(); i++) {
            String where = path(key) + "[" + i + "]";
            places.put(where, items.get(i).place());
            found.add(new Found<>(items.get(i), items.get(i).place(), where));
        }
        return found;
    }

    /** A map with fields of its own; empty when it is not there. */
    Optional<FieldReader> section(String key) {
        return node(key).flatMap(node -> section(new Found<>(node, node.place(), path(key))));
    }

    Optional<FieldReader> section(Found<YamlTree> found) {
        if (found.value() instanceof Fields inner) {
            return Optional.of(new FieldReader(inner, found.path(), problems, places));
        }
        return wrongType(found.value(), found.path(), "a map of keys to values");
    }

    /**
     * The entries of a free map of sections, in the order of the file. One without a value is an
     * empty section: it is enough that it is there.
     */
    Map<String, FieldReader> sections(String key) {
        var map = new LinkedHashMap<String, FieldReader>();
        for (Entry entry : section(key).map(all -> all.fields.entries()).orElse(List.of())) {
            String where = path(key) + "." + Names.printable(entry.key());
            YamlTree value =
                    isNothing(entry.value())
                            ? new Fields(entry.keyPlace(), List.of())
                            : entry.value();
            section(new Found<>(value, value.place(), where))
                    .ifPresent(one -> map.put(entry.key(), one));
        }
        return map;
    }

    /** All entries of a free map of string to string. */
    Map<String, Found<String>> textMap(String key) {
        var map = new LinkedHashMap<String, Found<String>>();
        section(key)
                .ifPresent(inner ->
                        inner.fields
                                .entries()
                                .forEach(entry ->
                                        asText(entry.value(), inner.path(entry.key()))
                                                .ifPresent(value -> map.put(entry.key(), value))));
        return map;
    }

    /**
     * A scalar or a list of strings.
     *
     * @param plain String, Long, Boolean or List of String
     * @param texts each value of it as it is written, with its own place
     */
    record Value(Object plain, List<Found<String>> texts) {}

    /** All entries of a free map of scalars and lists of strings. */
    Map<String, Found<Value>> valueMap(String key) {
        var map = new LinkedHashMap<String, Found<Value>>();
        section(key)
                .ifPresent(inner ->
                        inner.fields
                                .entries()
                                .forEach(entry ->
                                        inner.value(entry)
                                                .ifPresent(value -> map.put(entry.key(), value))));
        return map;
    }

    private Optional<Found<Value>> value(Entry entry) {
        String where = path(Names.printable(entry.key()));
        places.put(where, entry.keyPlace());
        return switch (entry.value()) {
            case Scalar s ->
                    asText(s, where)
                            .map(text ->
                                    new Found<>(
                                            new Value(typed(s), List.of(text)),
                                            entry.keyPlace(),
                                            where));
            case Items items -> {
                var texts = new ArrayList<Found<String>>();
                for (int i = 0; i < items.nodes().size(); i++) {
                    asText(items.nodes().get(i), where + "[" + i + "]").ifPresent(texts::add);
                }
                var plain = texts.stream().map(Found::value).toList();
                yield Optional.of(new Found<>(new Value(plain, texts), entry.keyPlace(), where));
            }
            case Fields inner -> wrongType(inner, where, "a value or a list of strings");
        };
    }

    private static Object typed(Scalar scalar) {
        String text = scalar.text();
        if (!scalar.plain()) {
            return text;
        }
        if (text.equals("true") || text.equals("false")) {
            return Boolean.valueOf(text);
        }
        return Scalars.wholeNumber(text).<Object>map(number -> number).orElse(text);
    }

    /** Returns any scalar as it is written, so 1.30 stays "1.30". */
    private Optional<Found<String>> asText(YamlTree node, String where) {
        return node instanceof Scalar s && !isNothing(s) && !VARIABLE.matcher(s.text()).matches()
                ? Optional.of(new Found<>(s.text(), s.place(), where))
                : wrongType(node, where, "a single value");
    }

    private <T> Optional<T> wrongType(YamlTree node, String where, String wanted) {
        String found =
                switch (node) {
                    case Scalar s when isNothing(s) -> "no value";
                    case Scalar s -> "\"" + Names.printable(s.text()) + "\"";
                    case Items _ -> "a list";
                    case Fields _ -> "a map";
                };
        if (node instanceof Scalar s && VARIABLE.matcher(s.text()).matches()) {
            problems.add(
                    node.place(),
                    where,
                    "wrong-type",
                    "unexpanded variable " + found,
                    YamlText.SUBSTITUTE);
        } else {
            problems.add(
                    node.place(),
                    where,
                    "wrong-type",
                    "expected " + wanted + ", found " + found,
                    "write " + wanted + (isNothing(node) ? ", or \"\" for an empty one" : ""));
        }
        return Optional.empty();
    }

    /** Reports every key that the caller has not asked for. */
    void end() {
        for (Entry entry : fields.entries()) {
            if (!known.contains(entry.key())) {
                unknownKey(entry);
            }
        }
    }

    private void unknownKey(Entry entry) {
        String shown = Names.printable(entry.key());
        Optional<String> meant =
                Optional.ofNullable(SYNONYMS.get(entry.key()))
                        .filter(known::contains)
                        .or(() -> Nearest.of(entry.key(), known));
        meant.filter(key -> !has(key)).ifPresent(key -> problems.misspelled(path(key)));
        problems.add(
                entry.keyPlace(),
                path(shown),
                "unknown-key",
                "unknown key \"%s\"%s"
                        .formatted(
                                shown,
                                meant.map(it -> "; did you mean \"" + it + "\"?").orElse("")),
                "valid keys: " + String.join(", ", known));
    }
}
