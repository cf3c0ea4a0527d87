package io.davit.controller.artifact.releases;

import io.davit.common.Resources;
import io.davit.controller.model.spec.DefaultVersions.Choice;
import io.davit.controller.model.spec.DefaultVersions.Chosen;
import io.davit.controller.model.spec.DefaultVersions.NotChosen;
import io.davit.controller.model.version.EtcdCatalog;
import io.davit.controller.model.version.EtcdVersion;
import io.davit.controller.model.version.K3sMinor;
import io.davit.controller.model.version.K3sVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Which etcd a cluster gets that names none: the one that the table {@code etcd-versions.tsv} has
 * for its K3s. Where etcd comes from a directory, the newest patch there of that minor version; for
 * a K3s that came in a bundle, the etcd that came, unless it is newer.
 */
public final class EtcdReleases {

    private final EtcdCatalog catalog;
    private final Optional<Path> directory;
    private final ImportedReleases brought;

    private EtcdReleases(EtcdCatalog catalog, Optional<Path> directory, ImportedReleases brought) {
        this.catalog = catalog;
        this.directory = directory;
        this.brought = brought;
    }

    /**
     * With the table that is built in.
     *
     * @param artifacts base URL or absolute directory of etcd's releases
     */
    public static EtcdReleases of(String artifacts) {
        return of(artifacts, ImportedReleases.NOTHING);
    }

    /** The same where bundles may have brought some. */
    public static EtcdReleases of(String artifacts, ImportedReleases brought) {
        return new EtcdReleases(
                EtcdCatalog.parse(Resources.text(EtcdReleases.class, "etcd-versions.tsv")),
                artifacts.startsWith("/") ? Optional.of(Path.of(artifacts)) : Optional.empty(),
                brought);
    }

    /** The etcd for this K3s. */
    public Choice<EtcdVersion> forK3s(K3sVersion k3s) {
        var fit = catalog.fit(k3s);
        var minor = K3sMinor.of(k3s);
        String note =
                fit.listedFor().equals(minor)
                        ? "the default for K3s " + minor
                        : "the default for K3s %s, because this version of Davit has no recommended etcd version for K3s %s"
                                .formatted(fit.listedFor(), minor);
        var came = came(k3s, fit.etcd());
        if (came.isPresent()) {
            return new Chosen<>(came.get(), note + ", chosen from the imported bundles");
        }
        return directory
                .map(d -> there(d, fit.etcd(), note))
                .orElseGet(() -> new Chosen<>(fit.etcd(), note));
    }

    /** Returns the newest known patch of a minor version such as "3.6". */
    public Choice<EtcdVersion> ofMinor(String minor) {
        return catalog.newestOf(minor)
                .<Choice<EtcdVersion>>map(
                        it -> new Chosen<>(offered(it), "newest known patch of " + minor))
                .orElseGet(() ->
                        new NotChosen<>(
                                "Davit knows of no maintained patch release of etcd " + minor));
    }

    /**
     * The newest patch of this one's minor version that can be had here; it alone where nobody
     * knows of others.
     */
    public EtcdVersion offered(EtcdVersion version) {
        var there =
                directory
                        .map(it -> there(it, version, ""))
                        .flatMap(it ->
                                it instanceof Chosen<EtcdVersion> chosen
                                        ? Optional.of(chosen.version())
                                        : Optional.empty());
        return there.or(() ->
                        brought.etcd().stream()
                                .filter(it -> it.major() == version.major())
                                .filter(it -> it.minor() == version.minor())
                                .max(EtcdVersion::compareTo))
                .orElse(version);
    }

    /** Of a minor version newer than that of the table nobody knows whether it fits. */
    private Optional<EtcdVersion> came(K3sVersion k3s, EtcdVersion wanted) {
        if (!brought.k3s().contains(k3s)) {
            return Optional.empty();
        }
        return brought.etcd().stream()
                .filter(v ->
                        v.major() < wanted.major()
                                || v.major() == wanted.major() && v.minor() <= wanted.minor())
                .max(EtcdVersion::compareTo);
    }

    private static Choice<EtcdVersion> there(Path directory, EtcdVersion wanted, String note) {
        try {
            return ReleaseDirectory.versions(
                            directory,
                            name ->
                                    name.startsWith("v")
                                            ? EtcdVersion.parse(name.substring(1))
                                            : Optional.empty())
                    .stream()
                    .filter(v -> v.major() == wanted.major() && v.minor() == wanted.minor())
                    .max(EtcdVersion::compareTo)
                    .<Choice<EtcdVersion>>map(
                            v -> new Chosen<>(v, note + ", newest in " + directory))
                    .orElseGet(() ->
                            new NotChosen<>(
                                    "there is no etcd %d.%d in %s"
                                            .formatted(wanted.major(), wanted.minor(), directory)));
        } catch (IOException e) {
            return new NotChosen<>(String.valueOf(e.getMessage()));
        }
    }

    /**
     * The oldest patch of this etcd's minor version that has all known holes mended, if it is
     * newer.
     */
    Optional<EtcdVersion> saferThan(EtcdVersion etcd) {
        return catalog.saferThan(etcd);
    }

    /** What a person should know of this etcd; empty where there is nothing. */
    public Optional<String> warning(EtcdVersion etcd) {
        if (!catalog.maintained(etcd)) {
            return Optional.of(
                    "etcd %s belongs to a minor version that no longer receives security fixes"
                            .formatted(etcd));
        }
        return catalog.saferThan(etcd)
                .map(floor ->
                        "etcd %s has known vulnerabilities that are fixed in %s"
                                .formatted(etcd, floor));
    }
}
