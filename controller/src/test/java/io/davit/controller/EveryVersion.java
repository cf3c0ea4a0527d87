package io.davit.controller;

import io.davit.common.Digests;
import io.davit.controller.engine.ports.ArtifactCatalog;
import io.davit.controller.engine.run.ArtifactStaging;
import io.davit.controller.model.version.EtcdVersion;
import io.davit.controller.model.version.K3sVersion;
import io.davit.controller.plan.step.Catalog;
import io.davit.controller.plan.step.Catalog.ArtifactFile;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;

/** Publishes whatever it is asked for. */
public final class EveryVersion implements ArtifactCatalog, ArtifactStaging {

    @Override
    public Catalog known(K3sVersion k3s, EtcdVersion etcd, Set<String> archs) {
        return catalog(k3s, etcd, archs);
    }

    @Override
    public Catalog catalog(K3sVersion k3s, EtcdVersion etcd, Set<String> archs) {
        return Catalog.of(
                List.of(
                        file("k3s", k3s.toString()),
                        file("k3s-images", k3s.toString()),
                        file("etcd", etcd.toString())));
    }

    private static ArtifactFile file(String artifact, String version) {
        return new ArtifactFile(
                artifact,
                version,
                "amd64",
                artifact,
                Digests.sha256Hex((artifact + version).getBytes(StandardCharsets.UTF_8)),
                60 << 20);
    }

    @Override
    public void stage(ArtifactFile file) {}
}
