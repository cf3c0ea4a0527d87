package io.davit.controller.plan.addon;

import io.davit.controller.model.spec.ClusterSpec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The values that Cilium's chart needs on K3s. Values in the spec override them. */
final class CiliumValues {
    /** K3s serves the API on this loopback port of every node, without a Pod network. */
    private static final int LOCAL_API_PORT = 6444;

    /**
     * The operator must start on a dedicated server that is not Ready, but leave a drained node.
     */
    private static final List<String> TOLERATED =
            List.of(
                    "CriticalAddonsOnly",
                    "node-role.kubernetes.io/control-plane",
                    "node.kubernetes.io/not-ready",
                    "node.cloudprovider.kubernetes.io/uninitialized",
                    "node.cilium.io/agent-not-ready");

    private CiliumValues() {}

    static Map<?, ?> of(ClusterSpec spec, Map<String, Object> own) {
        var ranges = new HashMap<String, Object>();
        for (String range : spec.network().clusterCidrs()) {
            boolean ipv6 = range.contains(":");
            ranges.put(
                    ipv6 ? "clusterPoolIPv6PodCIDRList" : "clusterPoolIPv4PodCIDRList",
                    List.of(range));
            if (ipv6) { // Cilium splits a range into at most 2^16 node ranges
                int prefix = Integer.parseInt(range.substring(range.indexOf('/') + 1));
                ranges.put("clusterPoolIPv6MaskSize", Math.min(120, prefix + 16));
            }
        }
        // Replicas need different nodes. Members of pools come and go, so they do not count.
        long nodes = spec.hosts().stream().filter(it -> it.isNode() && it.pool().isEmpty()).count();
        var tolerations =
                TOLERATED.stream().map(it -> Map.of("key", it, "operator", "Exists")).toList();
        return merged(
                Map.of(
                        "rollOutCiliumPods",
                        true,
                        "k8sServiceHost",
                        "127.0.0.1",
                        "k8sServicePort",
                        LOCAL_API_PORT,
                        "kubeProxyReplacement",
                        String.valueOf(spec.server().get("disable-kube-proxy")).equals("true"),
                        "ipam",
                        Map.of("mode", "cluster-pool", "operator", ranges),
                        "ipv6",
                        Map.of("enabled", ranges.containsKey("clusterPoolIPv6PodCIDRList")),
                        "operator",
                        Map.of(
                                "replicas",
                                Math.min(2, nodes),
                                "tolerations",
                                tolerations,
                                "rollOutPods",
                                true)),
                own);
    }

    /** Merges as Helm does: maps key by key, and everything else by replacement. */
    private static Map<?, ?> merged(Map<?, ?> defaults, Map<?, ?> own) {
        var all = new HashMap<Object, Object>(defaults);
        own.forEach((key, value) ->
                all.merge(
                        key,
                        value,
                        (a, b) ->
                                a instanceof Map<?, ?> first && b instanceof Map<?, ?> second
                                        ? merged(first, second)
                                        : b));
        return all;
    }
}
