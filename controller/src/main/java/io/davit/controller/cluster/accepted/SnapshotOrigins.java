package io.davit.controller.cluster.accepted;

import io.davit.common.HostId;
import io.davit.controller.cluster.snapshot.Snapshot;
import io.davit.controller.cluster.snapshot.SnapshotStore;
import io.davit.controller.engine.operation.OperationStore;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.engine.ports.MaterialSource;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.model.spec.Role;
import io.davit.controller.model.version.K3sVersion;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.security.audit.Actor;
import java.util.Comparator;
import java.util.Map;

/** What a cluster is when a snapshot of it arrives. */
public final class SnapshotOrigins implements SnapshotStore.Origins {

    private final AcceptedClusters clusters;
    private final MaterialSource material;
    private final Agents agents;
    private final OperationStore operations;

    public SnapshotOrigins(
            AcceptedClusters clusters,
            MaterialSource material,
            Agents agents,
            OperationStore operations) {
        this.clusters = clusters;
        this.material = material;
        this.agents = agents;
        this.operations = operations;
    }

    @Override
    public int most(String cluster, int usually) {
        return clusters.load(cluster).spec().cluster().snapshots().keep().orElse(usually);
    }

    /** It has the name of the operation that took it. */
    @Override
    public boolean isAskedFor(String name) {
        return operations
                .find(name)
                .filter(it -> it.approval().intent() instanceof Intent.Snapshot)
                .filter(it -> !it.operator().equals(Actor.controller().name()))
                .isPresent();
    }

    @Override
    public Snapshot.Origin of(String cluster, HostId host) {
        var accepted = clusters.load(cluster);
        String name =
                accepted.bindings().byName().entrySet().stream()
                        .filter(binding -> binding.getValue().equals(host))
                        .map(Map.Entry::getKey)
                        .findFirst()
                        .orElseThrow(() ->
                                new IllegalStateException(
                                        "host " + host + " is not bound in cluster " + cluster));
        return new Snapshot.Origin(
                name,
                host.value(),
                accepted.spec().generation(),
                k3sVersion(accepted).toString(),
                clusters.specYaml(cluster).orElse(""),
                material.material(cluster).serverCredentials().given(),
                accepted.record().joined());
    }

    /** What its servers have: one from before an upgrade is taken when the next file counts. */
    private K3sVersion k3sVersion(AcceptedCluster accepted) {
        var spec = accepted.spec().cluster();
        var servers = accepted.bindings().hosts(spec, Role.CONTROL_PLANE);
        return agents.hosts().stream()
                .filter(it -> servers.contains(it.hostId()))
                .flatMap(it -> it.role(Role.CONTROL_PLANE.text()).artifact("k3s").stream())
                .flatMap(it -> K3sVersion.parse(it.version()).stream())
                .max(Comparator.naturalOrder())
                .orElse(spec.k3sVersion());
    }
}
