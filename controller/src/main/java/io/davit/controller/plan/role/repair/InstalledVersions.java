package io.davit.controller.plan.role.repair;

import io.davit.controller.model.observed.RoleInventory;
import io.davit.controller.model.spec.ClusterSpec;
import io.davit.controller.model.spec.Role;
import io.davit.controller.model.version.EtcdVersion;
import io.davit.controller.model.version.K3sVersion;
import io.davit.controller.plan.step.BoundHost;
import java.util.Optional;

/**
 * Keeps a repair from changing versions. After an interrupted upgrade the spec is ahead of some
 * hosts, and only an apply upgrades them in a safe order.
 */
final class InstalledVersions {

    private InstalledVersions() {}

    /** Returns the spec with the versions of K3s and etcd that are installed on the host. */
    static ClusterSpec of(ClusterSpec spec, BoundHost host) {
        return spec.withVersions(
                installed(host, host.k3sRole(), "k3s")
                        .flatMap(K3sVersion::parse)
                        .filter(it -> !it.equals(spec.k3sVersion(host.spec())))
                        .orElse(spec.k3sVersion()),
                installed(host, Role.ETCD, "etcd")
                        .flatMap(EtcdVersion::parse)
                        .orElse(spec.etcdVersion()));
    }

    private static Optional<String> installed(BoundHost host, Role role, String program) {
        return host.inventory(role.text())
                .artifact(program)
                .map(RoleInventory.ArtifactState::version);
    }
}
