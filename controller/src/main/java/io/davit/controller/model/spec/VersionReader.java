package io.davit.controller.model.spec;

import io.davit.common.Names;
import io.davit.controller.model.spec.DefaultVersions.CannotTell;
import io.davit.controller.model.spec.DefaultVersions.Choice;
import io.davit.controller.model.spec.DefaultVersions.Chosen;
import io.davit.controller.model.spec.DefaultVersions.NotChosen;
import io.davit.controller.model.spec.DefaultVersions.NotPublished;
import io.davit.controller.model.spec.DefaultVersions.Published;
import io.davit.controller.model.spec.FieldReader.Found;
import io.davit.controller.model.spec.YamlTree.Place;
import io.davit.controller.model.version.EtcdVersion;
import io.davit.controller.model.version.K3sVersion;
import io.davit.controller.model.version.KnownReleases;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Reads {@code k3s.version} and {@code etcd.version}. Each may be exact, a minor version or absent;
 * that of K3s may also be a channel. {@link DefaultVersions} chooses what is not exact.
 */
final class VersionReader {

    private static final Set<String> CHANNELS = Set.of(KnownReleases.STABLE, "latest", "testing");
    private static final Pattern MINOR = Pattern.compile("v?([0-9]{1,4}\\.[0-9]{1,4})(?:\\.x)?");

    /** Image tags write "-k3s1" and URLs "%2Bk3s1" for "+k3s1". */
    private static final Pattern K3S =
            Pattern.compile("v?([0-9.]+(?:-(?:alpha|beta|rc)[0-9]+)?)(?:(?:[+-]|%2B)(k3s[0-9]+))?");

    private final DefaultVersions defaults;
    private final ProblemList problems;
    private String k3sNote = "";
    private String etcdNote = "";

    VersionReader(DefaultVersions defaults, ProblemList problems) {
        this.defaults = defaults;
        this.problems = problems;
    }

    VersionNotes notes() {
        return new VersionNotes(k3sNote, etcdNote, problems.warnings());
    }

    /**
     * @param k3s the section; the caller reads its other fields
     * @param cluster empty if its name is invalid
     */
    Optional<K3sVersion> k3s(
            FieldReader body, Optional<FieldReader> k3s, Optional<String> cluster) {
        var version = k3s.flatMap(section -> section.text("version"));
        var channelField = k3s.flatMap(section -> section.text("channel"));
        if (version.isPresent() && channelField.isPresent()) {
            add(
                    channelField.get(),
                    "k3s-version",
                    "both version and channel are set",
                    "keep one of them",
                    problems);
        }
        var found = version.or(() -> channelField);
        var channel =
                found.isEmpty() ? Optional.of(KnownReleases.STABLE) : channel(found.get().value());
        if (channel.isEmpty() && version.isPresent()) {
            var exact = k3s(version.get(), problems);
            exact.ifPresent(it -> requirePublished(version.get(), cluster.orElse(""), it));
            return exact;
        }
        if (channel.isEmpty()) {
            add(
                    found.orElseThrow(),
                    "k3s-version",
                    "unknown channel " + shown(found.orElseThrow()),
                    "write stable, latest, testing or a minor version such as v1.34",
                    problems);
            return Optional.empty();
        }
        if (cluster.isEmpty() || (found.isEmpty() && isUnreadable(body, "k3s", k3s))) {
            return Optional.empty();
        }
        return chosen(
                        defaults.k3s(cluster.get(), channel.get()),
                        place(found, k3s, body),
                        "k3s.version")
                .map(chosen -> {
                    k3sNote = chosen.note();
                    return chosen.version();
                });
    }

    private static Optional<String> channel(String text) {
        return CHANNELS.contains(text) ? Optional.of(text) : minor(text).map(it -> "v" + it);
    }

    private static Optional<String> minor(String text) {
        var minor = MINOR.matcher(text);
        return minor.matches() ? Optional.of(minor.group(1)) : Optional.empty();
    }

    /** Reads an exact version. Without a suffix it is the first K3s release of that patch. */
    static Optional<K3sVersion> k3s(Found<String> found, ProblemList problems) {
        var parts = K3S.matcher(found.value());
        Optional<K3sVersion> version =
                parts.matches()
                        ? K3sVersion.parse(
                                "v"
                                        + parts.group(1)
                                        + "+"
                                        + Objects.requireNonNullElse(parts.group(2), "k3s1"))
                        : Optional.empty();
        if (version.isEmpty()) {
            add(
                    found,
                    "k3s-version",
                    shown(found) + " is not a K3s version",
                    "write one such as v1.34.1+k3s1; davit versions lists them",
                    problems);
        }
        return version;
    }

    private void requirePublished(Found<String> found, String cluster, K3sVersion version) {
        switch (defaults.publication(cluster, version)) {
            case NotPublished not ->
                    problems.add(
                            found,
                            "unknown-k3s-version",
                            "K3s " + version + " is not published in " + not.place(),
                            not.nearest().isEmpty()
                                    ? "choose a published version; `davit versions` lists them"
                                    : "the closest versions are %s; `davit versions` lists more"
                                            .formatted(
                                                    not.nearest().stream()
                                                            .map(K3sVersion::toString)
                                                            .collect(Collectors.joining(", "))));
            case Published _, CannotTell _ -> {
                // where nobody can tell, it shows when its files are looked for
            }
        }
    }

    Optional<EtcdVersion> etcd(
            FieldReader body,
            Optional<FieldReader> etcd,
            Optional<String> cluster,
            Optional<K3sVersion> k3s) {
        var found = etcd.flatMap(section -> section.text("version"));
        var minor = found.isEmpty() ? Optional.of("") : minor(found.get().value());
        Optional<EtcdVersion> version = Optional.empty();
        if (minor.isEmpty()) {
            version = etcd(found.orElseThrow());
        } else if (cluster.isPresent()
                && k3s.isPresent()
                && (found.isPresent() || !isUnreadable(body, "etcd", etcd))) {
            var chosen =
                    chosen(
                            defaults.etcd(cluster.get(), k3s.get(), minor.get()),
                            place(found, etcd, body),
                            "etcd.version");
            etcdNote = chosen.map(Chosen::note).orElse("");
            version = chosen.map(Chosen::version);
        }
        version.flatMap(defaults::warning).ifPresent(problems::warn);
        return version;
    }

    private Optional<EtcdVersion> etcd(Found<String> text) {
        String omit = "or omit the field to get the etcd that goes with this K3s";
        var version = EtcdVersion.parse(text.value().replaceFirst("^v", ""));
        if (version.isEmpty()) {
            add(
                    text,
                    "etcd-version",
                    shown(text) + " is not an etcd version",
                    "write one such as 3.6 or 3.6.14, " + omit,
                    problems);
        } else if (!version.get().atLeast(3, 4)) {
            add(
                    text,
                    "etcd-too-old",
                    "etcd " + version.get() + " is older than 3.4",
                    "write 3.4 or newer, " + omit,
                    problems);
            return Optional.empty();
        }
        return version;
    }

    private <V> Optional<Chosen<V>> chosen(Choice<V> choice, Place place, String path) {
        return switch (choice) {
            case Chosen<V> chosen -> Optional.of(chosen);
            case NotChosen<V> not -> {
                problems.add(
                        place,
                        path,
                        "missing",
                        "cannot choose a version: " + not.why(),
                        "set %s to an exact version, such as %s"
                                .formatted(
                                        path, path.contains("etcd") ? "3.5.16" : "v1.34.1+k3s1"));
                yield Optional.empty();
            }
        };
    }

    private static Place place(
            Optional<Found<String>> field, Optional<FieldReader> section, FieldReader body) {
        return field.map(Found::place)
                .or(() -> section.map(FieldReader::place))
                .orElse(body.place());
    }

    private static String shown(Found<String> found) {
        return "\"" + Names.printable(found.value()) + "\"";
    }

    private static void add(
            Found<?> at, String code, String message, String remedy, ProblemList problems) {
        problems.add(at, code, message, remedy);
    }

    /** Something stands there that is no section, or no version: a problem already. */
    private static boolean isUnreadable(
            FieldReader body, String key, Optional<FieldReader> section) {
        return section.isEmpty() ? body.has(key) : section.get().has("version");
    }
}
