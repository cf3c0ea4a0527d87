package io.davit.controller.model.spec;

import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.ClusterSpec.Network;
import io.davit.controller.model.spec.ClusterSpec.Registries;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * The rules between k3s' own keys and the rest of the spec: what k3s would silently do without, and
 * what is one node's alone but would be given to all.
 */
final class K3sRules {

    private static final Set<String> OF_ONE_NODE =
            Set.of("node-external-dns", "node-external-ip", "node-internal-dns");

    private static final Set<String> OF_MIRRORS =
            Set.of("disable-default-registry-endpoint", "embedded-registry");

    private final ProblemList problems;
    private final Places places;

    K3sRules(ProblemList problems, Places places) {
        this.problems = problems;
        this.places = places;
    }

    void check(
            Map<String, Object> server,
            Map<String, Object> agent,
            Network network,
            Registries registries,
            List<HostSpec> hosts,
            boolean pools) {
        long servers = hosts.stream().filter(host -> host.has(Role.CONTROL_PLANE)).count();
        long workers =
                hosts.stream()
                        .filter(host -> host.has(Role.WORKER) && !host.has(Role.CONTROL_PLANE))
                        .count();
        check("k3s.server.", server, network, registries, servers > 1);
        check("k3s.agent.", agent, network, registries, pools || servers + workers > 1);
    }

    /** k3s' servicelb brings what comes to these ports of a node to Traefik, past HAProxy. */
    void checkPort(Map<String, Object> server, int port, List<HostSpec> hosts) {
        String disabled = String.join(",", PassedFlags.list(server, "disable"));
        if (port != 80 && port != 443
                || disabled.contains("traefik")
                || disabled.contains("servicelb")) {
            return;
        }
        hosts.stream()
                .filter(host -> host.has(Role.LOAD_BALANCER))
                .filter(HostSpec::isNode)
                .findFirst()
                .ifPresent(host ->
                        add(
                                "loadBalancer.port",
                                "port-conflict",
                                "port %d on host %s is used by Traefik through the K3s ServiceLB"
                                        .formatted(port, host.name()),
                                "choose another port, such as 8443, or set k3s.server.disable:"
                                        + " [traefik]"));
    }

    private void check(
            String part,
            Map<String, Object> keys,
            Network network,
            Registries registries,
            boolean severalNodes) {
        keys.forEach((key, value) -> {
            if (!network.cni().equals("flannel")) {
                withoutFlannel(network.cni(), part + key, key, value);
            }
            if (OF_MIRRORS.contains(key) && isTrue(value) && registries.mirrors().isEmpty()) {
                add(
                        part + key,
                        "no-effect",
                        "\""
                                + key
                                + "\" applies only to mirrored registries, but none is configured",
                        "list the registries in spec.registries.mirrors; \"*\": {} selects all"
                                + " registries");
            }
            if (OF_ONE_NODE.contains(key) && severalNodes) {
                add(
                        part + key,
                        "one-node",
                        "\""
                                + key
                                + "\" is specific to one node, but would be set on several nodes",
                        "remove it; after the apply, set it in a separate file in"
                                + " /etc/rancher/k3s/config.yaml.d on that host, and restart K3s"
                                + " there");
            }
        });
    }

    private void withoutFlannel(String cni, String path, String key, Object value) {
        if (key.startsWith("flannel-")) {
            add(
                    path,
                    "no-effect",
                    "\"" + key + "\" is given, but cni is " + cni,
                    "remove it, or write \"cni: flannel\"");
        }
        if (key.equals("disable-network-policy") && !isTrue(value)) {
            add(
                    path,
                    "owned-key",
                    "\"disable-network-policy\" is already implied by \"cni: " + cni + "\"",
                    "remove it");
        }
    }

    private static boolean isTrue(Object value) {
        return Set.of("1", "t", "true").contains(value.toString().toLowerCase(Locale.ROOT));
    }

    private void add(String path, String code, String message, String remedy) {
        problems.add(places.of(path), path, code, message, remedy);
    }
}
