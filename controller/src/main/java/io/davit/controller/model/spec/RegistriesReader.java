package io.davit.controller.model.spec;

import io.davit.common.Names;
import io.davit.controller.model.spec.ClusterSpec.ClientFiles;
import io.davit.controller.model.spec.ClusterSpec.Mirror;
import io.davit.controller.model.spec.ClusterSpec.Registries;
import io.davit.controller.model.spec.ClusterSpec.RegistryTls;
import io.davit.controller.model.spec.FieldReader.Found;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * Reads {@code registries}, in k3s' own words: mirrors, and how a registry's certificate is judged.
 */
final class RegistriesReader {

    private static final Pattern URL =
            Pattern.compile("https?://[A-Za-z0-9.-]+(:[0-9]{1,5})?(/[A-Za-z0-9._~/-]*)?");

    /** k3s takes it for https; not on localhost, where that depends on the port. */
    private static final Pattern BARE =
            Pattern.compile("(?!localhost|127\\.)[A-Za-z0-9.-]+(:[0-9]{1,5})?(/[^:]*)?");

    private static final Pattern REGISTRY = Pattern.compile("\\*|[A-Za-z0-9.-]+(:[0-9]{1,5})?");

    /** HostsTomlTemplate of k3s' pkg/agent/templates puts a rewrite between quotes as it is. */
    private static final Pattern UNESCAPED = Pattern.compile("[\\\\\"]");

    private static final Pattern PATH = Pattern.compile("/[A-Za-z0-9._/-]+");

    private final ProblemList problems;

    RegistriesReader(ProblemList problems) {
        this.problems = problems;
    }

    Registries read(Optional<FieldReader> section) {
        if (section.isEmpty()) {
            return Registries.NONE;
        }
        var fields = section.get();
        var mirrors = new TreeMap<String, Mirror>();
        registries(fields, "mirrors")
                .forEach((name, mirror) -> {
                    reachable(name, mirror);
                    mirrors.put(name, mirror(mirror));
                });
        var tls = new TreeMap<String, RegistryTls>();
        var auth = new TreeMap<String, Map<String, SpecValue>>();
        registries(fields, "configs")
                .forEach((name, config) -> {
                    auth.put(name, new RegistryAuthReader(problems).read(config));
                    tls.put(name, config(config));
                });
        auth.values().removeIf(Map::isEmpty);
        fields.end();
        return new Registries(mirrors, tls, auth);
    }

    private Map<String, FieldReader> registries(FieldReader fields, String key) {
        var found = fields.sections(key);
        found.entrySet()
                .removeIf(one -> {
                    boolean good = REGISTRY.matcher(one.getKey()).matches();
                    if (!good) {
                        add(
                                one.getValue(),
                                "registry",
                                "\"" + Names.printable(one.getKey()) + "\" is not a registry",
                                "write its host name, with the port if it has one, or \"*\"");
                    }
                    return !good;
                });
        return found;
    }

    /** The first part of an image's name is a registry only with a dot or a port. */
    private void reachable(String name, FieldReader mirror) {
        if (!name.contains(".")
                && !name.contains(":")
                && !Set.of("*", "localhost").contains(name)) {
            add(
                    mirror,
                    "registry",
                    "\"%s\" is not a registry host: a name without a dot or a port refers to docker.io"
                            .formatted(name),
                    "write the registry as it appears in image names, such as"
                            + " registry.example.test");
        }
    }

    private Mirror mirror(FieldReader fields) {
        var endpoints = new ArrayList<String>();
        for (Found<String> endpoint : fields.texts("endpoint")) {
            String url = BARE.matcher(endpoint.value()).matches() ? "https://" : "";
            url += endpoint.value();
            if (!URL.matcher(url).matches()) {
                problems.add(
                        endpoint,
                        "registry-url",
                        "\"" + Names.printable(endpoint.value()) + "\" is not a valid registry URL",
                        "write it like https://mirror.example.test:5000, without user or password");
            } else if (endpoints.contains(url)) {
                problems.add(
                        endpoint,
                        "registry-url",
                        url
                                + " is given twice, so containerd would ignore all endpoints of"
                                + " this registry",
                        "keep one of them");
            }
            endpoints.add(url);
        }
        var rewrites = new TreeMap<String, String>();
        fields.textMap("rewrite")
                .forEach((pattern, replacement) -> {
                    String path = fields.path("rewrite") + "." + Names.printable(pattern);
                    if (!Writable.check(pattern, replacement.place(), path, "rewrite", problems)
                            || !Writable.check(
                                    replacement.value(),
                                    replacement.place(),
                                    path,
                                    "rewrite",
                                    problems)) {
                        return;
                    }
                    Optional<String> wrong = wrongIn(pattern);
                    if (wrong.isEmpty()
                            && UNESCAPED.matcher(pattern + replacement.value()).find()) {
                        problems.add(
                                replacement.place(),
                                path,
                                "rewrite",
                                "K3s does not escape \\ and \" for containerd, which would then"
                                        + " ignore this registry's configuration",
                                "write [.] instead of \\. and [0-9] instead of \\d");
                    } else if (wrong.isEmpty()) {
                        rewrites.put(pattern, replacement.value());
                    } else {
                        problems.add(
                                replacement.place(),
                                path,
                                "rewrite",
                                "\"%s\" is not a regular expression: %s"
                                        .formatted(Names.printable(pattern), wrong.get()),
                                "correct the expression");
                    }
                });
        fields.end();
        return new Mirror(endpoints, rewrites);
    }

    /** Why k3s, whose expressions are Go's, would not start with it. */
    private static Optional<String> wrongIn(String pattern) {
        try {
            Pattern.compile(pattern);
        } catch (PatternSyntaxException e) {
            return Optional.of(e.getDescription());
        }
        return GoExpressions.foreign(pattern)
                .map(part -> "K3s does not support \"" + Names.printable(part) + "\"");
    }

    /** One without anything counts: with it what "*" says is not for this registry. */
    private RegistryTls config(FieldReader fields) {
        var tls = fields.section("tls").map(this::tls);
        fields.end();
        return tls.orElse(RegistryTls.DEFAULT);
    }

    private RegistryTls tls(FieldReader fields) {
        var ca = fields.text("ca_file").filter(this::absolute).map(Found::value);
        var certificate = fields.text("cert_file").filter(this::absolute).map(Found::value);
        var key = fields.text("key_file").filter(this::absolute).map(Found::value);
        boolean skip = fields.flag("insecure_skip_verify").map(Found::value).orElse(false);
        if (fields.has("cert_file") != fields.has("key_file")) {
            add(
                    fields,
                    "missing",
                    "one of cert_file and key_file is missing",
                    "set both, or neither");
        }
        fields.end();
        return new RegistryTls(
                ca, certificate.flatMap(c -> key.map(k -> new ClientFiles(c, k))), skip);
    }

    private void add(FieldReader where, String code, String message, String remedy) {
        problems.add(where.place(), where.path(), code, message, remedy);
    }

    private boolean absolute(Found<String> file) {
        boolean good =
                PATH.matcher(file.value()).matches()
                        && !List.of(file.value().split("/")).contains("..");
        if (!good) {
            problems.add(
                    file,
                    "path",
                    "\""
                            + Names.printable(file.value())
                            + "\" is not a valid path to a file on the nodes",
                    "write an absolute path, such as /etc/ssl/registry-ca.pem");
        }
        return good;
    }
}
