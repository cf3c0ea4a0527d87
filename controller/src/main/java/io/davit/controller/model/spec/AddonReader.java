package io.davit.controller.model.spec;

import io.davit.common.Names;
import io.davit.controller.model.spec.FieldReader.Found;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Reads {@code addons}. */
final class AddonReader {
    private static final int MAX_ADDONS = 50;
    private static final int MAX_OBJECTS = 500;
    private static final int MAX_VALUES_BYTES = 256 << 10;

    /** The name of K3s' Job, helm-install-NAME, must be a valid label value. */
    private static final int MAX_NAME_LENGTH = 50;

    private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(5);
    private static final String CILIUM = "cilium";

    private final ProblemList problems;
    private final Map<String, String> files = new HashMap<>();

    AddonReader(FieldReader root, ProblemList problems) {
        this.problems = problems;
        root.section("files")
                .ifPresent(all ->
                        all.keys()
                                .forEach(name -> {
                                    if (all.node(name).orElse(null)
                                            instanceof YamlTree.Scalar text) {
                                        files.put(name, text.text());
                                    }
                                }));
    }

    List<Addon> read(FieldReader body, String cni, Map<String, Object> server) {
        var addons = new ArrayList<Addon>();
        for (var item : body.items("addons")) {
            body.section(item)
                    .flatMap(it -> addon(it, cni))
                    .ifPresent(addon -> {
                        check(item, addon, addons, cni);
                        if (addon.source() instanceof Addon.Chart
                                && String.valueOf(server.get("disable-helm-controller"))
                                        .equals("true")) {
                            problems.add(
                                    item,
                                    "addon",
                                    "a chart needs the Helm controller of K3s",
                                    "remove disable-helm-controller from k3s.server");
                        }
                        addons.add(addon);
                    });
        }
        if (cni.equals(CILIUM)
                && !problems.hasAt("addons")
                && addons.stream()
                        .noneMatch(it ->
                                it.name().equals(CILIUM) && it.source() instanceof Addon.Chart)) {
            problems.add(
                    body.section("network").orElse(body).place(),
                    "network.cni",
                    "missing",
                    "cni is cilium, but no add-on named cilium selects the chart and its version",
                    "add to spec.addons: {name: cilium, chart: {repo: \"https://helm.cilium.io\","
                            + " name: cilium, version: VERSION}}; see `davit spec example cilium`");
        }
        return addons;
    }

    private void check(Found<?> item, Addon addon, List<Addon> earlier, String cni) {
        if (earlier.size() == MAX_ADDONS) {
            problems.add(
                    item,
                    "too-large",
                    "the spec has more than " + MAX_ADDONS + " add-ons",
                    "install applications with a GitOps tool");
        }
        if (earlier.stream().anyMatch(it -> it.name().equals(addon.name()))) {
            problems.add(
                    item,
                    "duplicate",
                    "duplicate add-on name \"" + addon.name() + "\"",
                    "give each add-on its own name");
        }
        if (!addon.network()) {
            return;
        }
        if (cni.equals("flannel")) {
            problems.add(
                    item,
                    "addon",
                    "this add-on provides the network, but cni is flannel",
                    "set network.cni to none");
        } else if (earlier.stream().anyMatch(Addon::network)) {
            problems.add(
                    item,
                    "addon",
                    "an earlier add-on already provides the network",
                    "set network: true on one add-on only");
        } else if (addon.source() instanceof Addon.Removed) {
            problems.add(
                    item,
                    "addon",
                    "the add-on that provides the network cannot be removed",
                    "delete remove: true; to manage the network yourself, set once: true");
        }
    }

    private Optional<Addon> addon(FieldReader fields, String cni) {
        var name = fields.required("name", label(fields, "name", MAX_NAME_LENGTH));
        boolean network =
                flag(fields, "network") || (cni.equals(CILIUM) && name.equals(Optional.of(CILIUM)));
        var namespace = label(fields, "namespace", 63).orElse(network ? "kube-system" : "default");
        boolean once = flag(fields, "once");
        var timeout =
                fields.text("timeout")
                        .flatMap(it -> DurationText.read(it, "10s", "1h", "duration", problems))
                        .orElse(DEFAULT_TIMEOUT);
        var source = source(fields);
        fields.end();
        return name.flatMap(
                it -> source.map(from -> new Addon(it, namespace, from, network, once, timeout)));
    }

    private static boolean flag(FieldReader fields, String key) {
        return fields.flag(key).map(Found::value).orElse(false);
    }

    private Optional<String> label(FieldReader fields, String key, int length) {
        return matching(
                fields,
                key,
                "[a-z0-9]([a-z0-9-]{0," + (length - 2) + "}[a-z0-9])?",
                "use at most "
                        + length
                        + " of a-z, 0-9 and -, starting and ending with a letter or digit");
    }

    private Optional<String> matching(
            FieldReader fields, String key, String pattern, String remedy) {
        var text = fields.text(key);
        if (text.isPresent() && !text.get().value().matches(pattern)) {
            // A URL may contain a password.
            String shown = Names.printable(text.get().value().replaceAll("//.*@", "//***@"));
            problems.add(
                    text.get(), "wrong-value", "invalid %s \"%s\"".formatted(key, shown), remedy);
            return Optional.empty();
        }
        return text.map(Found::value);
    }

    private Optional<Addon.Source> source(FieldReader fields) {
        var sources = Stream.of("chart", "manifest", "manifestFile").filter(fields::has).toList();
        var values = Stream.of("values", "valuesFile").filter(fields::has).toList();
        if (flag(fields, "remove")) {
            return Optional.of(new Addon.Removed());
        }
        if (sources.size() != 1) {
            problems.add(
                    fields.place(),
                    fields.path(),
                    "addon",
                    "expected exactly one of chart, manifest and manifestFile, found "
                            + sources.size(),
                    "use one add-on for each chart or manifest");
            return Optional.empty();
        }
        boolean chart = fields.has("chart");
        if (values.size() > (chart ? 1 : 0)) {
            problems.add(
                    fields.place(),
                    fields.path(values.getLast()),
                    "addon",
                    chart ? "both values and valuesFile are set" : "a manifest has no values",
                    "remove " + values.getLast());
        }
        return chart
                ? fields.section("chart").flatMap(it -> chart(it, values(fields)))
                : manifest(fields, sources.getFirst());
    }

    private Optional<Addon.Source> chart(FieldReader chart, Map<String, Object> values) {
        var repo =
                matching(
                        chart,
                        "repo",
                        "https?://[A-Za-z0-9._~:/%+-]+",
                        "write an http or https URL without credentials; for an OCI registry, omit"
                                + " repo and write name: oci://HOST/PATH");
        var name =
                chart.required(
                        "name",
                        matching(
                                chart,
                                "name",
                                chart.has("repo")
                                        ? "[A-Za-z0-9][A-Za-z0-9._-]*"
                                        : "oci://[A-Za-z0-9._:/-]+",
                                "write the chart's name together with repo, or oci://HOST/PATH"
                                        + " without repo"));
        var version =
                chart.required(
                        "version",
                        matching(
                                chart,
                                "version",
                                "v?[0-9]+\\.[0-9]+\\.[0-9]+([-+][A-Za-z0-9.+-]+)?",
                                "write an exact version, such as 1.2.3"));
        chart.end();
        return name.flatMap(
                it -> version.map(exact -> new Addon.Chart(repo.orElse(""), it, exact, values)));
    }

    private Map<String, Object> values(FieldReader fields) {
        var values =
                fields.node("values")
                        .map(it -> new AddonContent(problems).values(it, fields.path("values")))
                        .or(() ->
                                fields.text("valuesFile")
                                        .flatMap(name ->
                                                file(name)
                                                        .map(text ->
                                                                nested(
                                                                        name,
                                                                        name.value(),
                                                                        inner ->
                                                                                new YamlReader(
                                                                                                inner)
                                                                                        .read(
                                                                                                text
                                                                                                        .getBytes(
                                                                                                                StandardCharsets
                                                                                                                        .UTF_8))
                                                                                        .map(it ->
                                                                                                new AddonContent(
                                                                                                                inner)
                                                                                                        .values(
                                                                                                                it,
                                                                                                                ""))
                                                                                        .orElse(
                                                                                                Map
                                                                                                        .of())))))
                        .orElse(Map.of());
        checkSize(
                fields,
                "the values have %d bytes as JSON",
                JsonText.indented(values).length(),
                MAX_VALUES_BYTES);
        return values;
    }

    private Optional<Addon.Source> manifest(FieldReader fields, String key) {
        boolean inline = key.equals("manifest");
        return fields.text(key)
                .flatMap(field ->
                        (inline ? Optional.of(field.value()) : file(field))
                                .map(text -> {
                                    var objects =
                                            nested(
                                                    field,
                                                    inline ? "the manifest" : field.value(),
                                                    inner ->
                                                            new AddonContent(inner)
                                                                    .objects(
                                                                            new YamlReader(inner)
                                                                                    .readAll(
                                                                                            text)));
                                    if (objects.isEmpty() && !problems.hasAt(field.path())) {
                                        problems.add(
                                                field,
                                                "missing",
                                                "the manifest has no objects",
                                                "add an object; to delete the add-on, set remove:"
                                                        + " true");
                                    }
                                    checkSize(
                                            fields,
                                            "the manifest has %d objects",
                                            objects.size(),
                                            MAX_OBJECTS);
                                    checkSize(
                                            fields,
                                            "the manifest has %d bytes as JSON",
                                            JsonText.compact(objects).length(),
                                            AddonFiles.MAX_BYTES);
                                    return new Addon.Manifest(objects);
                                }));
    }

    private void checkSize(FieldReader fields, String what, int size, int limit) {
        if (size > limit) {
            problems.add(
                    fields.place(),
                    fields.path(),
                    "too-large",
                    what.formatted(size) + "; the limit is " + limit,
                    "split the add-on, or make it smaller");
        }
    }

    private Optional<String> file(Found<String> name) {
        String shown = Names.printable(name.value());
        if (!AddonFiles.isBelowSpec(name.value())) {
            problems.add(
                    name,
                    "addon-file",
                    "the path \"" + shown + "\" is not inside the spec's directory",
                    "write a relative path with forward slashes and without ..");
            return Optional.empty();
        }
        if (!files.containsKey(name.value())) {
            problems.add(
                    name,
                    "addon-file",
                    "cannot find the file \"" + shown + "\"",
                    "put it in the spec's directory; if the spec has the top-level key files, add"
                            + " the file there or delete that key");
        }
        return Optional.ofNullable(files.get(name.value()));
    }

    /** Reads embedded YAML, and reports its problems at the field, with their position inside. */
    private <T> T nested(Found<?> field, String name, Function<ProblemList, T> reader) {
        var inner = new ProblemList();
        T result = reader.apply(inner);
        for (Problem it : inner.sorted()) {
            problems.add(
                    field,
                    it.code(),
                    "%s, line %d, column %d: %s"
                            .formatted(Names.printable(name), it.line(), it.column(), it.message()),
                    it.remedy());
        }
        return result;
    }
}
