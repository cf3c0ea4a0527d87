package io.davit.controller.lifetime;

import io.davit.controller.model.spec.Role;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The file that a person edits.
 *
 * @param hosts by name
 * @param k3s index of its version in {@link #K3S}
 * @param etcd index of its version in {@link #ETCD}
 * @param setting of the API server, which restarts all of them when it changes
 * @param upgrade its settings for upgrades and reboots, as a YAML map
 */
record ClusterFile(
        SortedMap<String, Host> hosts,
        int k3s,
        int etcd,
        boolean virtualIp,
        boolean otherPort,
        int setting,
        String upgrade) {

    static final String NAME = "life";
    private static final Pattern HOLD = Pattern.compile("holdWorkersAt: (\\S+), ");

    static final List<String> K3S =
            List.of("v1.33.2+k3s1", "v1.34.1+k3s1", "v1.35.0+k3s1", "v1.36.4+k3s1");
    static final List<String> ETCD = List.of("3.5.33", "3.6.14");

    ClusterFile {
        hosts = Collections.unmodifiableSortedMap(new TreeMap<>(hosts));
    }

    /**
     * One of its hosts.
     *
     * @param number which its name and its address end with
     * @param label of its node, 0 for none
     */
    record Host(int number, Set<Role> roles, int label) {

        Host {
            roles = Collections.unmodifiableSortedSet(new TreeSet<>(roles));
        }

        String name() {
            return "h" + number;
        }

        boolean has(Role role) {
            return roles.contains(role);
        }

        boolean isNode() {
            return has(Role.WORKER) || has(Role.CONTROL_PLANE);
        }

        Host with(Role role, boolean given) {
            var next = new TreeSet<>(roles);
            if (given) {
                next.add(role);
            } else {
                next.remove(role);
            }
            return new Host(number, next, label);
        }
    }

    List<Host> hosts(Predicate<Host> which) {
        return hosts.values().stream().filter(which).toList();
    }

    List<Host> hosts(Role role) {
        return hosts(host -> host.has(role));
    }

    Optional<Host> host(String name) {
        return Optional.ofNullable(hosts.get(name));
    }

    ClusterFile with(Host host) {
        var next = new TreeMap<>(hosts);
        next.put(host.name(), host);
        return with(next);
    }

    ClusterFile without(String name) {
        var next = new TreeMap<>(hosts);
        next.remove(name);
        return with(next);
    }

    private ClusterFile with(SortedMap<String, Host> next) {
        return new ClusterFile(next, k3s, etcd, virtualIp, otherPort, setting, upgrade);
    }

    /** The same where workers stay at this version, or follow again where they were held. */
    ClusterFile holdingWorkers(int at) {
        String next =
                HOLD.matcher(upgrade).find()
                        ? HOLD.matcher(upgrade).replaceFirst("")
                        : "{holdWorkersAt: %s, %s".formatted(K3S.get(at), upgrade.substring(1));
        return new ClusterFile(hosts, k3s, etcd, virtualIp, otherPort, setting, next);
    }

    /** What a node with these roles is to run. */
    String k3sOf(Set<Role> roles) {
        var held = HOLD.matcher(upgrade);
        return K3S.get(
                !roles.contains(Role.CONTROL_PLANE) && held.find()
                        ? Math.min(k3s, K3S.indexOf(held.group(1)))
                        : k3s);
    }

    ClusterFile withVersions(int nextK3s, int nextEtcd) {
        return new ClusterFile(hosts, nextK3s, nextEtcd, virtualIp, otherPort, setting, upgrade);
    }

    ClusterFile withEndpoint(boolean nextVirtualIp, boolean nextPort) {
        return new ClusterFile(hosts, k3s, etcd, nextVirtualIp, nextPort, setting, upgrade);
    }

    ClusterFile withSetting(int next) {
        return new ClusterFile(hosts, k3s, etcd, virtualIp, otherPort, next, upgrade);
    }

    /**
     * As YAML.
     *
     * @param addresses of hosts, by name
     */
    String text(UnaryOperator<String> addresses) {
        boolean balanced = !hosts(Role.LOAD_BALANCER).isEmpty();
        return """
        apiVersion: davit/v1
        kind: Cluster
        metadata:
          name: %s
        spec:
          k3s:
            version: %s
            server: {kube-apiserver-arg: ["event-ttl=%dh"]}
          etcd:
            version: %s
          network:
            cni: flannel
            flannelBackend: vxlan
            clusterCidrs: [198.19.0.0/17]
            serviceCidrs: [198.19.128.0/17]
          endpoint: %s
          upgrade: %s
          spares: {after: 15m}
          pools: [{name: web, role: worker, max: 40}]
        %s  hosts:
        %s\
        """
                .formatted(
                        NAME,
                        K3S.get(k3s),
                        setting + 1,
                        ETCD.get(etcd),
                        balanced && virtualIp
                                ? "{virtualIp: 198.18.0.250}"
                                : "{names: [api.example.test]}",
                        upgrade,
                        balanced && otherPort ? "  loadBalancer: {port: 8443}\n" : "",
                        hosts.values().stream()
                                .map(host -> line(host, addresses.apply(host.name())))
                                .collect(Collectors.joining()));
    }

    private static String line(Host host, String address) {
        String roles = host.roles().stream().map(Role::text).collect(Collectors.joining(", "));
        String labels =
                host.label() == 0 || !host.isNode()
                        ? ""
                        : ", labels: {example.test/mark: m%d}".formatted(host.label());
        return "    - {name: %s, address: %s, roles: [%s]%s}\n"
                .formatted(host.name(), address, roles, labels);
    }

    /** For people: "h1 etcd+control-plane, h2 worker". */
    @Override
    public String toString() {
        String all =
                hosts.values().stream()
                        .map(host ->
                                host.name()
                                        + " "
                                        + host.roles().stream()
                                                .map(Role::text)
                                                .collect(Collectors.joining("+")))
                        .collect(Collectors.joining(", "));
        return "%s; k3s %s, etcd %s%s%s, setting %d, %s"
                .formatted(
                        all,
                        K3S.get(k3s),
                        ETCD.get(etcd),
                        virtualIp ? ", virtual IP" : "",
                        otherPort ? ", port 8443" : "",
                        setting,
                        upgrade);
    }
}
