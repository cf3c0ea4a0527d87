package io.davit.controller.plan.context;

import io.davit.common.NodeState;
import io.davit.controller.model.observed.RoleInventory;
import io.davit.controller.model.observed.RoleInventory.UnitState;
import io.davit.controller.model.spec.Role;
import io.davit.controller.model.version.EtcdVersion;
import io.davit.controller.model.version.K3sVersion;
import io.davit.controller.model.version.Span;
import io.davit.controller.plan.step.BoundHost;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Which version of k3s and etcd a host runs, or ran last; not which was accepted or lies there.
 *
 * <p>It is that of the program in place, if the service was started with just that one; else k3s is
 * known by what its node says. A service that Davit has stopped tells nothing of its start: the
 * program in place counts for a server and a member then, if they had the data that count now.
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
                .or(() -> stoppedServer(host))
                .flatMap(K3sVersion::parse)
                .filter(it -> !hasMissedTheWayBack(host, it));
    }

    /** It was off while the others went back: the data of today know nothing of its version. */
    private boolean hasMissedTheWayBack(BoundHost host, K3sVersion its) {
        return host.has(Role.CONTROL_PLANE)
                && its.compareTo(context.spec().k3sVersion()) > 0
                && host.k3s()
                        .filter(unit -> context.record().restored().isNewTo(unit.parameters()))
                        .isPresent();
    }

    /** Of etcd; empty where it never ran, or nobody knows. */
    public Optional<EtcdVersion> etcd(BoundHost host) {
        var inventory = host.inventory(Role.ETCD.text());
        return started(inventory, inventory.unit("etcd"), "etcd")
                .or(() -> stoppedMember(host))
                .flatMap(EtcdVersion::parse);
    }

    private Optional<String> stoppedServer(BoundHost host) {
        String role = Role.CONTROL_PLANE.text();
        var record = context.record();
        return stopped(
                host.inventory(role),
                "k3s",
                unit ->
                        record.hasJoined(role, host.name(), host.id())
                                && !record.restored().isNewTo(unit.parameters()));
    }

    private Optional<String> stoppedMember(BoundHost host) {
        return stopped(
                host.inventory(Role.ETCD.text()),
                "etcd",
                unit ->
                        context.record().etcd().members().stream()
                                .filter(it -> it.hostId().equals(host.id()))
                                .anyMatch(it ->
                                        it.dataDirectory()
                                                .equals(unit.parameters().get("data-dir"))));
    }

    private static Optional<String> stopped(
            RoleInventory inventory, String program, Predicate<UnitState> hadTheData) {
        return inventory
                .unit(program)
                .filter(unit ->
                        !unit.running() && (!unit.enabled() || unit.startedWith().isEmpty()))
                .filter(hadTheData)
                .flatMap(_ -> inventory.artifact(program))
                .map(placed -> placed.version());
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
        return k3s(host).filter(it -> !it.equals(wanted(host))).isPresent();
    }

    /** The same, and it is not on its way back. */
    public boolean isOlderK3s(BoundHost host) {
        return k3s(host).filter(it -> it.compareTo(wanted(host)) < 0).isPresent();
    }

    private K3sVersion wanted(BoundHost host) {
        return context.spec().k3sVersion(host.spec());
    }

    /** etcd of this host is known to run another version than the spec's. */
    public boolean isOtherEtcd(BoundHost host) {
        return etcd(host).filter(it -> !it.equals(context.spec().etcdVersion())).isPresent();
    }

    /** The same, and it is not on its way back. */
    public boolean isOlderEtcd(BoundHost host) {
        return etcd(host).filter(it -> it.compareTo(context.spec().etcdVersion()) < 0).isPresent();
    }

    /** A server of this cluster is known to run another version than the spec's. */
    public boolean anyOtherServer() {
        return context.hosts(Role.CONTROL_PLANE).stream().anyMatch(this::isOtherK3s);
    }

    /** A worker that is no server is known to run the spec's version. */
    public boolean anyWorkerAsWanted() {
        return context.hosts(Role.WORKER).stream()
                .filter(host -> !host.has(Role.CONTROL_PLANE))
                .flatMap(host -> k3s(host).stream())
                .anyMatch(context.spec().workerVersion()::equals);
    }

    /** The node of a worker that can be reached says that it has an older minor version. */
    public boolean anyWorkerBehind(K3sVersion version) {
        return context.hosts(Role.WORKER).stream()
                .filter(host -> host.observed().connected())
                .flatMap(host -> context.node(host.name()).stream())
                .flatMap(node -> K3sVersion.parse(node.kubeletVersion()).stream())
                .anyMatch(it ->
                        it.minor()
                                < Math.min(
                                        version.minor(), context.spec().workerVersion().minor()));
    }
}
