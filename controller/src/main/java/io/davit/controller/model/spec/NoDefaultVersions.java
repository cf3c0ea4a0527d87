package io.davit.controller.model.spec;

import io.davit.controller.model.version.EtcdVersion;
import io.davit.controller.model.version.K3sVersion;
import java.util.Optional;

/** Nobody to ask. */
final class NoDefaultVersions implements DefaultVersions {

    private static final String NOBODY = "no source of versions is configured";

    @Override
    public Choice<K3sVersion> k3s(String cluster, String channel) {
        return new NotChosen<>(NOBODY);
    }

    @Override
    public Choice<EtcdVersion> etcd(String cluster, K3sVersion k3s, String minor) {
        return new NotChosen<>(NOBODY);
    }

    @Override
    public Publication publication(String cluster, K3sVersion version) {
        return new CannotTell(NOBODY);
    }

    @Override
    public Optional<String> warning(EtcdVersion version) {
        return Optional.empty();
    }
}
