package io.davit.controller.artifact.releases;

import io.davit.controller.model.version.EtcdVersion;
import io.davit.controller.model.version.K3sVersion;
import java.util.Collection;
import java.util.List;

/** Which versions people brought in bundles, and are held still. */
public interface ImportedReleases {

    /** Nothing was brought. */
    ImportedReleases NOTHING =
            new ImportedReleases() {
                @Override
                public Collection<K3sVersion> k3s() {
                    return List.of();
                }

                @Override
                public Collection<EtcdVersion> etcd() {
                    return List.of();
                }
            };

    /** Versions of K3s. */
    Collection<K3sVersion> k3s();

    /** Versions of etcd. */
    Collection<EtcdVersion> etcd();
}
