package io.davit.controller.plan.role.controlplane;

import io.davit.common.ConfigYaml;
import io.davit.common.K3sKeys;
import io.davit.controller.model.spec.ClusterSpec;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.PassedFlags;
import io.davit.controller.model.spec.Role;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The text of a server's /etc/rancher/k3s/config.yaml. It holds no secret; tokens are in files of
 * their own.
 *
 * <p>What a spec passes through comes first; of the keys that follow it may only add names of the
 * certificate, and say who may read the kubeconfig. A key is written only for K3s versions that
 * have it, since an unknown key stops k3s.
 *
 * @see <a href="https://docs.k3s.io/cli/server">k3s server</a>
 */
final class ServerConfig {

    private static final String ETCD = "/etc/rancher/k3s/etcd/";

    private ServerConfig() {}

    /**
     * @param etcd addresses of its members
     * @param flannelInterface the one that has the host's address
     */
    static String render(
            K3sKeys keys,
            ClusterSpec spec,
            HostSpec host,
            List<String> etcd,
            Optional<String> flannelInterface) {
        return render(keys, spec, host, etcd, flannelInterface, spec.serverKeys());
    }

    /**
     * Renders the same settings as release 6719f907 did: without {@code flannel-iface}, and with
     * the agent's keys first.
     */
    static String renderEarlierForm(
            K3sKeys keys, ClusterSpec spec, HostSpec host, List<String> etcd) {
        var passedThrough = new LinkedHashMap<String, Object>(spec.agent());
        passedThrough.putAll(spec.serverKeys());
        return render(keys, spec, host, etcd, Optional.empty(), passedThrough);
    }

    private static String render(
            K3sKeys keys,
            ClusterSpec spec,
            HostSpec host,
            List<String> etcd,
            Optional<String> flannelInterface,
            Map<String, Object> passedThrough) {
        var config = new LinkedHashMap<String, Object>(passedThrough);
        config.put("token-file", "/etc/rancher/k3s/token");
        config.put("agent-token-file", "/etc/rancher/k3s/agent-token");
        config.put("datastore-endpoint", datastore(etcd));
        config.put("datastore-cafile", ETCD + "ca.crt");
        config.put("datastore-certfile", ETCD + "client.crt");
        config.put("datastore-keyfile", ETCD + "client.key");
        config.put("tls-san", names(spec, host, PassedFlags.list(config, "tls-san")));
        config.put("node-name", host.name());
        config.put("node-ip", host.address());
        config.put("cluster-cidr", String.join(",", spec.network().clusterCidrs()));
        config.put("service-cidr", String.join(",", spec.network().serviceCidrs()));
        config.put("cluster-dns", dns(spec));
        network(config, spec, flannelInterface);
        config.put("secrets-encryption", true);
        config.putIfAbsent("write-kubeconfig-mode", "0600");
        String version = spec.k3sVersion().toString();
        config.keySet().removeIf(key -> !keys.has(version, K3sKeys.Kind.SERVER, key));
        return ConfigYaml.render(config);
    }

    private static String datastore(List<String> etcd) {
        return String.join(
                ",", etcd.stream().map(address -> "https://" + address + ":2379").toList());
    }

    /**
     * Load balancers' addresses only without name and virtual IP, so that an added one restarts
     * nobody.
     */
    private static List<String> names(ClusterSpec spec, HostSpec host, List<String> others) {
        var names = new ArrayList<>(spec.endpoint().names());
        spec.endpoint().virtualIp().ifPresent(names::add);
        if (names.isEmpty()) {
            spec.hosts(Role.LOAD_BALANCER).forEach(balancer -> names.add(balancer.address()));
        }
        if (!names.contains(host.address())) {
            names.add(host.address());
        }
        names.addAll(others);
        return names.stream().distinct().toList();
    }

    /**
     * The tenth address of the service range, which has 16 or more, as k3s itself would take it.
     */
    private static String dns(ClusterSpec spec) {
        String range = spec.network().serviceCidrs().getFirst();
        int last = range.lastIndexOf('.') + 1;
        return range.substring(0, last)
                + (Integer.parseInt(range.substring(last, range.indexOf('/'))) + 10);
    }

    private static void network(
            Map<String, Object> config, ClusterSpec spec, Optional<String> flannelInterface) {
        if (!spec.network().cni().equals("flannel")) {
            config.put("flannel-backend", "none");
            config.put("disable-network-policy", true);
        } else {
            config.put("flannel-backend", spec.network().flannelBackend());
            flannelInterface.ifPresent(name -> config.putIfAbsent("flannel-iface", name));
        }
    }
}
