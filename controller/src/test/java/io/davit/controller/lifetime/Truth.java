package io.davit.controller.lifetime;

import io.davit.common.HostId;
import io.davit.common.NodeState;
import io.davit.controller.lifetime.ClusterFile.Host;
import io.davit.controller.model.spec.Role;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What must be so on the machines themselves once the controller finds nothing left to do. */
final class Truth {

    private static final Map<Role, String> UNITS =
            Map.of(
                    Role.ETCD, "etcd",
                    Role.CONTROL_PLANE, "k3s",
                    Role.WORKER, "k3s-agent",
                    Role.LOAD_BALANCER, "haproxy");

    private static final HostId NOBODY = new HostId("0".repeat(32));

    private Truth() {}

    static void check(World world, ClusterFile file) {
        var fleet = world.fleet;
        var bindings = world.cluster().orElseThrow().bindings().byName();
        for (Host host : file.hosts().values()) {
            var id = bindings.getOrDefault(host.name(), NOBODY);
            for (Role role : host.roles()) {
                boolean own = role != Role.WORKER || !host.has(Role.CONTROL_PLANE);
                if (own && !fleet.runs(id, role.text(), UNITS.getOrDefault(role, ""))) {
                    throw new AssertionError(role + " does not run on " + host.name());
                }
            }
        }
        same("etcd's members", machines(bindings, file.hosts(Role.ETCD)), fleet.voters());
        same(
                "etcd's peer URLs",
                file.hosts(Role.ETCD).stream()
                        .map(it -> "https://" + world.address(it.name()) + ":2380")
                        .collect(Collectors.toSet()),
                Set.copyOf(fleet.peerUrls()));
        same(
                "nodes",
                Stream.concat(
                                file.hosts(Host::isNode).stream().map(Host::name),
                                world.members().stream())
                        .collect(Collectors.toSet()),
                fleet.nodes().stream().map(NodeState::name).collect(Collectors.toSet()));
        for (NodeState node : fleet.nodes()) {
            if (node.unschedulable()
                    || !node.ready().equals("True")
                    || !node.kubeletVersion()
                            .equals(
                                    file.k3sOf(
                                            file.host(node.name())
                                                    .map(Host::roles)
                                                    .orElse(Set.of())))) {
                throw new AssertionError("left so: " + node);
            }
        }
        for (HostId id : world.machinesHere()) {
            if (!bindings.containsValue(id) && !fleet.roles(id).isEmpty()) {
                throw new AssertionError(id + " is free, and has " + fleet.roles(id));
            }
        }
    }

    private static Set<String> machines(Map<String, HostId> bindings, List<Host> hosts) {
        return hosts.stream()
                .map(host -> bindings.getOrDefault(host.name(), NOBODY).value())
                .collect(Collectors.toSet());
    }

    private static void same(String what, Set<String> wanted, Set<String> there) {
        if (!new TreeSet<>(wanted).equals(new TreeSet<>(there))) {
            throw new AssertionError(
                    "%s are %s, and not %s"
                            .formatted(what, new TreeSet<>(there), new TreeSet<>(wanted)));
        }
    }
}
