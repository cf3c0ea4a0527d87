package io.davit.controller.engine.ports;

import io.davit.controller.model.version.EtcdVersion;
import io.davit.controller.model.version.K3sVersion;
import io.davit.controller.plan.step.Catalog;
import java.util.List;
import java.util.Set;

/** Which files are published. */
public interface ArtifactCatalog {

    /**
     * What is published for these versions. "k3s-images" is there only where the source has it.
     *
     * @param archs "amd64", "arm64"
     * @throws ArtifactException when the source cannot be read or does not know a version
     */
    Catalog catalog(K3sVersion k3s, EtcdVersion etcd, Set<String> archs)
            throws ArtifactException, InterruptedException;

    /** The same for a plan: what cannot be had is told with its cause, and all else is there. */
    default Catalog planned(K3sVersion k3s, EtcdVersion etcd, Set<String> archs)
            throws InterruptedException {
        try {
            return catalog(k3s, etcd, archs);
        } catch (ArtifactException e) {
            return Catalog.unknown(String.valueOf(e.getMessage()), e.remedy());
        }
    }

    /** The same, as far as it was asked for before; asks nobody now. */
    Catalog known(K3sVersion k3s, EtcdVersion etcd, Set<String> archs);

    /** The sets of OS packages that are held; nobody is asked. */
    default List<Catalog.PackageSet> packageSets() {
        return List.of();
    }

    /** "cannot fetch etcd 3.5.16: …" */
    final class ArtifactException extends Exception {

        private static final long serialVersionUID = 1L;

        private final String remedy;

        public ArtifactException(String message, String remedy) {
            super(message);
            this.remedy = remedy;
        }

        public String remedy() {
            return remedy;
        }
    }
}
