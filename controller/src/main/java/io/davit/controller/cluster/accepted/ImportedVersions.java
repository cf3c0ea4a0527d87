package io.davit.controller.cluster.accepted;

import io.davit.controller.artifact.cache.Imported;
import io.davit.controller.artifact.cache.ReleaseCatalog;
import io.davit.controller.artifact.releases.ImportedReleases;
import io.davit.controller.model.version.EtcdVersion;
import io.davit.controller.model.version.K3sVersion;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The versions of the imported releases that are held. */
public record ImportedVersions(ReleaseCatalog catalog) implements ImportedReleases {

    @Override
    public List<K3sVersion> k3s() {
        return versions("k3s", K3sVersion::parse);
    }

    @Override
    public List<EtcdVersion> etcd() {
        return versions("etcd", EtcdVersion::parse);
    }

    private <V> List<V> versions(String product, Function<String, Optional<V>> grammar) {
        return catalog.imported().stream()
                .filter(release -> release.product().equals(product))
                .map(Imported.Release::version)
                .distinct()
                .flatMap(version -> grammar.apply(version).stream())
                .toList();
    }
}
