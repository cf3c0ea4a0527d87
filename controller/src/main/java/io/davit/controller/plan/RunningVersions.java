package io.davit.controller.plan;

import io.davit.controller.observe.NodeState;
import io.davit.controller.observe.RoleInventory;
import io.davit.controller.observe.RoleInventory.UnitState;
import io.davit.controller.release.EtcdVersion;
import io.davit.controller.release.K3sVersion;
import io.davit.controller.release.Span;
import io.davit.controller.spec.Role;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Which version of k3s and etcd a host runs, or ran last; not which was accepted or lies there.
 *
 * <p>It is that of the program in place, if the service was started with just that one; else k3s is
 * known by what its node says.
 */
public final class RunningVersions {

    private final PlanContext context;

    public RunningVersions(PlanContext context) {
        this.context = context;
    }

    /** Of k3s; empty where it never ran, or nobody knows. */
    public Optional<K3sVersion> k3s(BoundHost host) {
        if (host.here() && host.k3s().isEmpty()) {
            return Optional.empty(); // a node of its name is another machine's
        }
        return started(host.inventory(host.k3sRole().text()), host.k3s(), "k3s")
                .or(() -> context.node(host.name()).map(NodeState::kubeletVersion))
                .flatMap(K3sVersion::parse);
    }

    /** Of etcd; empty where it never ran, or nobody knows. */
    public Optional<EtcdVersion> etcd(BoundHost host) {
        var inventory = host.inventory(Role.ETCD.text());
        return started(inventory, inventory.unit("etcd"), "etcd").flatMap(EtcdVersion::parse);
    }

    private static Optional<String> started(
            RoleInventory inventory, Optional<UnitState> unit, String program) {
        var with = unit.map(it -> it.startedWith().getOrDefault(program, ""));
        return inventory
                .artifact(program)
                .filter(placed -> with.filter(placed.sha256()::equals).isPresent())
                .map(placed -> placed.version());
    }

    /** The oldest and newest k3s of all servers, also of those that leave. */
    public Optional<Span<K3sVersion>> ofServers() {
        return Span.of(
                Stream.concat(
                                context.hosts(Role.CONTROL_PLANE).stream(),
                                context.leaving(Role.CONTROL_PLANE).stream())
                        .flatMap(host -> k3s(host).stream())
                        .toList());
    }

    /** The same of etcd. */
    public Optional<Span<EtcdVersion>> ofMembers() {
        return Span.of(
                context.hosts(Role.ETCD).stream().flatMap(host -> etcd(host).stream()).toList());
    }

    /** k3s of this host is known to run another version than the spec's. */
    public boolean isOtherK3s(BoundHost host) {
        return k3s(host).filter(it -> !it.equals(context.spec().k3sVersion())).isPresent();
    }

    /** The same of etcd. */
    boolean isOtherEtcd(BoundHost host) {
        return etcd(host).filter(it -> !it.equals(context.spec().etcdVersion())).isPresent();
    }

    /** The same, and it is not on its way back. */
    boolean isOlderEtcd(BoundHost host) {
        return etcd(host).filter(it -> it.compareTo(context.spec().etcdVersion()) < 0).isPresent();
    }

    /** A server of this cluster is known to run another version than the spec's. */
    public boolean anyOtherServer() {
        return context.hosts(Role.CONTROL_PLANE).stream().anyMatch(this::isOtherK3s);
    }
}
