package io.davit.controller.model.spec;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The k3s keys that a spec does not set: Davit does, from other fields, or they make no sense
 * beside it (embedded etcd, secrets in plain sight, other places for files). Each with what to
 * write instead.
 */
final class OwnedKeys {

    private static final String TOKENS = "remove it; Davit generates the tokens";
    private static final String ETCD = "remove it; etcd runs on the hosts with the role etcd";
    private static final String PORTS = "remove it; servers listen on port 6443 on all addresses";
    private static final String PARTS = "remove it; every server runs all control-plane components";
    private static final String PLACES =
            "remove it; the paths are fixed, so mount a dedicated disk at /var/lib/rancher instead";
    private static final String SECRETS = "remove it; a spec must not contain secrets";

    private static final Map<String, String> INSTEAD =
            new TreeMap<>(
                    Map.ofEntries(
                            Map.entry("token", TOKENS),
                            Map.entry("token-file", TOKENS),
                            Map.entry("agent-token", TOKENS),
                            Map.entry("agent-token-file", TOKENS),
                            Map.entry("cluster-secret", TOKENS),
                            Map.entry(
                                    "server",
                                    "remove it; workers reach the servers through spec.endpoint"),
                            Map.entry("cluster-init", ETCD),
                            Map.entry("cluster-reset", ETCD),
                            Map.entry("cluster-reset-restore-path", ETCD),
                            Map.entry("datastore-endpoint", ETCD),
                            Map.entry("datastore-cafile", ETCD),
                            Map.entry("datastore-certfile", ETCD),
                            Map.entry("datastore-keyfile", ETCD),
                            Map.entry("disable-etcd", ETCD),
                            Map.entry("kine-tls", ETCD),
                            Map.entry(
                                    "node-name",
                                    "remove it; a node always has the name of its host"),
                            Map.entry(
                                    "with-node-id",
                                    "remove it; a node always has the name of its host"),
                            Map.entry("node-ip", "remove it; Davit uses the host's address"),
                            Map.entry(
                                    "node-label", "use the field labels of a host or pool instead"),
                            Map.entry(
                                    "node-taint", "use the field taints of a host or pool instead"),
                            Map.entry("cluster-cidr", "use spec.network.clusterCidrs instead"),
                            Map.entry("service-cidr", "use spec.network.serviceCidrs instead"),
                            Map.entry(
                                    "cluster-dns",
                                    "remove it; Davit uses the tenth address of"
                                            + " spec.network.serviceCidrs"),
                            Map.entry(
                                    "flannel-backend",
                                    "use spec.network.flannelBackend instead, or set \"cni: none\""
                                            + " in spec.network"),
                            Map.entry("no-flannel", "write \"cni: none\" in spec.network"),
                            Map.entry("no-deploy", "use the key disable instead"),
                            Map.entry("private-registry", "use spec.registries instead"),
                            Map.entry(
                                    "write-kubeconfig",
                                    "remove it; use `davit kubeconfig` to write a kubeconfig"),
                            Map.entry("bind-address", PORTS),
                            Map.entry("https-listen-port", PORTS),
                            Map.entry("advertise-address", PORTS),
                            Map.entry("advertise-port", PORTS),
                            Map.entry("disable-agent", PARTS),
                            Map.entry("disable-apiserver", PARTS),
                            Map.entry("disable-controller-manager", PARTS),
                            Map.entry("disable-selinux", "use the key selinux instead"),
                            Map.entry("rootless", "remove it; K3s runs as root"),
                            Map.entry("log", "remove it; K3s logs to the systemd journal"),
                            Map.entry(
                                    "alsologtostderr",
                                    "remove it; K3s logs to the systemd journal"),
                            Map.entry("config", PLACES),
                            Map.entry("data-dir", PLACES),
                            Map.entry("default-local-storage-path", PLACES),
                            Map.entry("image-credential-provider-bin-dir", PLACES),
                            Map.entry("vpn-auth", SECRETS),
                            Map.entry("vpn-auth-file", SECRETS)));

    private OwnedKeys() {}

    static Map<String, String> all() {
        return INSTEAD;
    }

    /** What to write instead; empty for a key that a spec may set. */
    static Optional<String> instead(String key) {
        if (key.startsWith("etcd-")) {
            return Optional.of(
                    "remove it; Davit does not use the embedded etcd of K3s; see spec.etcd and"
                            + " `davit etcd snapshot`");
        }
        return Optional.ofNullable(INSTEAD.get(key));
    }
}
