package io.davit.controller.model.spec;

import io.davit.common.Cidr;
import io.davit.controller.model.spec.ClusterSpec.Endpoint;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.ClusterSpec.Network;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The rules for what stands before the control plane: who, under which address, on which port. */
final class BalancerRules {

    /** Ports that a role listens on, on all addresses or on loopback. */
    private static final Map<Role, List<Integer>> TAKEN =
            Map.of(
                    Role.ETCD, List.of(2379, 2380, 2381),
                    Role.CONTROL_PLANE,
                            List.of(6443, 6444, 10248, 10249, 10250, 10256, 10257, 10258, 10259),
                    Role.WORKER, List.of(6444, 10248, 10249, 10250, 10256));

    private final ProblemList problems;
    private final Places places;

    BalancerRules(ProblemList problems, Places places) {
        this.problems = problems;
        this.places = places;
    }

    void check(List<HostSpec> hosts, Network network, Endpoint endpoint, Optional<Integer> port) {
        var balancers = hosts.stream().filter(host -> host.has(Role.LOAD_BALANCER)).toList();
        long servers = hosts.stream().filter(host -> host.has(Role.CONTROL_PLANE)).count();
        standsForAll(balancers.size(), servers, endpoint);
        virtualIp(hosts, balancers, network, endpoint);
        port(balancers, port);
    }

    private void standsForAll(int balancers, long servers, Endpoint endpoint) {
        if (!endpoint.names().isEmpty() || endpoint.virtualIp().isPresent()) {
            return;
        }
        if (balancers == 0 && servers > 1) {
            add(
                    "hosts",
                    "no-endpoint",
                    servers + " control-plane hosts, but no common endpoint for them",
                    "set endpoint.names to the DNS name of your own load balancer, or add hosts"
                            + " with the role load-balancer");
        }
        if (balancers > 1) {
            add(
                    "hosts",
                    "no-endpoint",
                    balancers + " load balancers, but no common address for them",
                    "set endpoint.virtualIp, or set endpoint.names to a DNS name that resolves to"
                            + " them");
        }
    }

    private void virtualIp(
            List<HostSpec> hosts, List<HostSpec> balancers, Network network, Endpoint endpoint) {
        if (endpoint.virtualIp().isEmpty()) {
            return;
        }
        String path = "endpoint.virtualIp";
        String address = endpoint.virtualIp().get();
        if (balancers.isEmpty()) {
            add(
                    path,
                    "virtual-ip",
                    "a virtual IP is set, but no host has the role load-balancer",
                    "give that role to two hosts, or remove virtualIp");
        }
        hosts.stream()
                .filter(host -> host.address().equals(address))
                .findFirst()
                .ifPresent(host ->
                        add(
                                path,
                                "virtual-ip",
                                address + " is the address of host " + host.name(),
                                "choose an unused address in the load balancers' subnet"));
        var ranges = new LinkedHashMap<String, List<String>>();
        ranges.put("network.clusterCidrs", network.clusterCidrs());
        ranges.put("network.serviceCidrs", network.serviceCidrs());
        ranges.forEach((name, cidrs) ->
                cidrs.stream()
                        .flatMap(cidr -> Cidr.parse(cidr).stream())
                        .filter(cidr -> cidr.contains(address))
                        .forEach(cidr ->
                                add(
                                        path,
                                        "virtual-ip",
                                        address + " is inside " + cidr + " (" + name + ")",
                                        "choose an unused address in the load balancers' subnet")));
    }

    private void port(List<HostSpec> balancers, Optional<Integer> port) {
        String path = "loadBalancer.port";
        if (port.isEmpty()) {
            return;
        }
        if (balancers.isEmpty()) {
            add(
                    path,
                    "port",
                    "a load balancer port is set, but no host has the role load-balancer",
                    "give that role to a host, or remove loadBalancer");
        }
        balancers.stream()
                .flatMap(host ->
                        host.roles().stream().flatMap(role -> clash(host, role, port.get())))
                .findFirst()
                .ifPresent(clash ->
                        add(
                                path,
                                "port-conflict",
                                clash,
                                "choose another port, such as 8443, or move the role to another"
                                        + " host"));
    }

    private static Stream<String> clash(HostSpec host, Role role, int port) {
        return TAKEN.getOrDefault(role, List.of()).contains(port)
                ? Stream.of(
                        "port %s is already used on host %s by its role %s"
                                .formatted(port, host.name(), role))
                : Stream.of();
    }

    private void add(String path, String code, String message, String remedy) {
        problems.add(places.of(path), path, code, message, remedy);
    }
}
