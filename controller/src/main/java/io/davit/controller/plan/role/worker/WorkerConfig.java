package io.davit.controller.plan.role.worker;

import io.davit.common.ConfigYaml;
import io.davit.common.K3sKeys;
import io.davit.controller.model.spec.ClusterSpec;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.plan.role.Endpoint;
import java.util.LinkedHashMap;
import java.util.Optional;

/**
 * The text of a worker's /etc/rancher/k3s/config.yaml: no secret and no key of a server.
 *
 * @see <a href="https://docs.k3s.io/cli/agent">k3s agent</a>
 */
final class WorkerConfig {

    private WorkerConfig() {}

    /**
     * @param flannelInterface the one that has the host's address
     */
    static String render(
            K3sKeys keys, ClusterSpec spec, HostSpec host, Optional<String> flannelInterface) {
        var config = new LinkedHashMap<String, Object>(spec.agent());
        config.put("server", Endpoint.of(spec).url());
        config.put("token-file", "/etc/rancher/k3s/token");
        config.put("node-name", host.name());
        config.put("node-ip", host.address());
        if (spec.network().cni().equals("flannel")) {
            flannelInterface.ifPresent(name -> config.putIfAbsent("flannel-iface", name));
        }
        String version = spec.workerVersion().toString();
        config.keySet().removeIf(key -> !keys.has(version, K3sKeys.Kind.AGENT, key));
        return ConfigYaml.render(config);
    }
}
