package io.davit.controller.plan.role;

import static io.davit.common.ConfigYaml.quoted;

import io.davit.controller.model.spec.ClusterSpec.Registries;
import io.davit.controller.model.spec.SpecValue;
import io.davit.controller.plan.host.HostWork;
import io.davit.controller.plan.host.SlotPlace;
import io.davit.controller.plan.material.Content;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The text of /etc/rancher/k3s/registries.yaml, on every node that pulls images. Three levels deep,
 * with quoted keys: {@code ConfigYaml} writes no such thing, since its reader refuses it.
 *
 * @see <a href="https://docs.k3s.io/installation/private-registry">private registry</a>
 */
public final class RegistriesConfig {

    private RegistriesConfig() {}

    /** Drafts the file where a spec has registries, or had some once. */
    public static void draft(HostWork work, String role, Registries registries) {
        var place =
                new SlotPlace(
                        role + ".registries", "0600", "root", "root", !registries.auth().isEmpty());
        if (!registries.isEmpty() || work.has(place)) {
            work.file(place, content(registries), true);
        }
    }

    static Content content(Registries registries) {
        if (registries.isEmpty()) {
            return Content.text("{}\n");
        }
        var parts = new ArrayList<Content.Part>();
        var text = new StringBuilder();
        if (!registries.mirrors().isEmpty()) {
            text.append("mirrors:\n");
        }
        registries
                .mirrors()
                .forEach((name, mirror) -> {
                    text.append("  ").append(quoted(name)).append(":\n");
                    list(text, "endpoint", mirror.endpoints());
                    map(text, "rewrite", mirror.rewrites());
                });
        if (!registries.tls().isEmpty()) {
            text.append("configs:\n");
        }
        registries
                .tls()
                .forEach((name, tls) -> {
                    text.append("  ").append(quoted(name)).append(":\n    tls:\n");
                    tls.caFile().ifPresent(file -> file(text, "ca_file", file));
                    tls.client()
                            .ifPresent(client -> {
                                file(text, "cert_file", client.certificate());
                                file(text, "key_file", client.key());
                            });
                    text.append("      insecure_skip_verify: ")
                            .append(tls.insecureSkipVerify())
                            .append('\n');
                    auth(registries.auth().getOrDefault(name, Map.of()), text, parts);
                });
        parts.add(new Content.Literal(text.toString()));
        return new Content(parts);
    }

    /** Moves the text to the parts before each secret. */
    private static void auth(
            Map<String, SpecValue> auth, StringBuilder text, List<Content.Part> parts) {
        text.append(auth.isEmpty() ? "" : "    auth:\n");
        auth.forEach((key, value) -> {
            text.append("      ").append(key).append(": ");
            switch (value) {
                case SpecValue.Text(var plain) -> text.append(quoted(plain));
                case SpecValue.SecretReference(var name) -> {
                    parts.add(new Content.Literal(text.toString()));
                    parts.add(Content.userSecret(name));
                    text.setLength(0);
                }
            }
            text.append('\n');
        });
    }

    private static void file(StringBuilder text, String key, String path) {
        text.append("      ").append(key).append(": ").append(quoted(path)).append('\n');
    }

    private static void list(StringBuilder text, String key, List<String> values) {
        text.append("    ").append(key).append(values.isEmpty() ? ": []\n" : ":\n");
        values.forEach(value -> text.append("      - ").append(quoted(value)).append('\n'));
    }

    private static void map(StringBuilder text, String key, Map<String, String> values) {
        if (!values.isEmpty()) {
            text.append("    ").append(key).append(":\n");
            values.forEach((from, to) ->
                    text.append("      ")
                            .append(quoted(from))
                            .append(": ")
                            .append(quoted(to))
                            .append('\n'));
        }
    }
}
