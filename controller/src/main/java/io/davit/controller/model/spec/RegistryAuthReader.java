package io.davit.controller.model.spec;

import io.davit.common.Names;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Reads a registry's credentials. An error never repeats a value, which may be a password. */
record RegistryAuthReader(ProblemList problems) {

    private static final String USERNAME = "username";

    /** Returns the credentials by their keys in K3s' registries.yaml. */
    Map<String, SpecValue> read(FieldReader config) {
        var node = config.node("auth");
        if (node.isPresent() && !(node.get() instanceof YamlTree.Fields)) {
            problems.add(
                    node.get().place(),
                    config.path("auth"),
                    "wrong-type",
                    "expected a map",
                    "write auth: {username: NAME, password: {secret: NAME}}");
            return Map.of();
        }
        var values = new TreeMap<String, SpecValue>();
        config.section("auth")
                .ifPresent(auth -> {
                    for (String key : List.of(USERNAME, "password", "auth", "identity_token")) {
                        value(auth, key).ifPresent(it -> values.put(key, it));
                    }
                    if (auth.has(USERNAME) != auth.has("password")) {
                        problems.add(
                                auth.place(),
                                auth.path(),
                                "missing",
                                "one of username and password is missing",
                                "set both, or neither");
                    }
                    auth.end();
                });
        return values;
    }

    private Optional<SpecValue> value(FieldReader auth, String key) {
        var node = auth.node(key);
        if (node.isEmpty()) {
            return Optional.empty();
        }
        if (node.get() instanceof YamlTree.Fields) {
            return auth.section(key).flatMap(this::reference);
        }
        if (key.equals(USERNAME)) {
            return auth.text(key)
                    .filter(it ->
                            Writable.check(it.value(), it.place(), it.path(), "username", problems))
                    .map(it -> new SpecValue.Text(it.value()));
        }
        problems.add(
                node.get().place(),
                auth.path(key),
                "not-yet",
                "a spec must not contain passwords",
                "store the value with `davit secret set CLUSTER NAME`, and write %s: {secret: NAME}"
                        .formatted(key));
        return Optional.empty();
    }

    private Optional<SpecValue> reference(FieldReader fields) {
        var name = fields.required("secret", fields.text("secret"));
        fields.end();
        if (name.isPresent() && !Names.isLabel(name.get().value())) {
            problems.add(
                    name.get(),
                    "secret-name",
                    "this is not a valid name of a secret",
                    "write the secret's name, not its value: up to 63 lower-case letters, digits"
                            + " and hyphens");
            return Optional.empty();
        }
        return name.map(it -> new SpecValue.SecretReference(it.value()));
    }
}
