package io.davit.controller.server.api;

import static java.util.Map.entry;

import java.util.Map;

/**
 * The path of each file slot on a host, for display only. The agent decides where it writes a file;
 * a test compares this table with the agent's reference page.
 */
final class SlotPaths {

    private static final String K3S = "/etc/rancher/k3s/";
    private static final String TLS = "/var/lib/rancher/k3s/server/tls/";
    private static final String LABELS = K3S + "config.yaml.d/50-davit-labels-and-taints.yaml";

    private static final Map<String, String> PATHS =
            Map.ofEntries(
                    entry("etcd.config", "/etc/etcd/etcd.yaml"),
                    entry("etcd.ca", "/etc/etcd/pki/ca.crt"),
                    entry("etcd.peer-ca", "/etc/etcd/pki/peer-ca.crt"),
                    entry("etcd.server", "/etc/etcd/pki/server.crt"),
                    entry("etcd.peer", "/etc/etcd/pki/peer.crt"),
                    entry("load-balancer.haproxy-config", "/etc/haproxy/haproxy.cfg"),
                    entry("load-balancer.server-ca", "/etc/haproxy/davit-server-ca.crt"),
                    entry("load-balancer.keepalived-config", "/etc/keepalived/keepalived.conf"),
                    entry("load-balancer.check-client", "/etc/haproxy/davit-check.pem"),
                    entry("control-plane.config", K3S + "config.yaml"),
                    entry("control-plane.registries", K3S + "registries.yaml"),
                    entry("control-plane.labels-and-taints", LABELS),
                    entry("control-plane.token", K3S + "token"),
                    entry("control-plane.next-token", K3S + "next-token"),
                    entry("control-plane.agent-token", K3S + "agent-token"),
                    entry("control-plane.etcd-ca", K3S + "etcd/ca.crt"),
                    entry("control-plane.etcd-client", K3S + "etcd/client.crt"),
                    entry("control-plane.server-ca-cert", TLS + "server-ca.crt"),
                    entry("control-plane.server-ca-key", TLS + "server-ca.key"),
                    entry("control-plane.client-ca-cert", TLS + "client-ca.crt"),
                    entry("control-plane.client-ca-key", TLS + "client-ca.key"),
                    entry("control-plane.request-header-ca-cert", TLS + "request-header-ca.crt"),
                    entry("control-plane.request-header-ca-key", TLS + "request-header-ca.key"),
                    entry("control-plane.etcd-peer-ca-cert", TLS + "etcd/peer-ca.crt"),
                    entry("control-plane.etcd-peer-ca-key", TLS + "etcd/peer-ca.key"),
                    entry("control-plane.etcd-server-ca-cert", TLS + "etcd/server-ca.crt"),
                    entry("control-plane.etcd-server-ca-key", TLS + "etcd/server-ca.key"),
                    entry("control-plane.service-key", TLS + "service.key"),
                    entry("worker.config", K3S + "config.yaml"),
                    entry("worker.registries", K3S + "registries.yaml"),
                    entry("worker.labels-and-taints", LABELS),
                    entry("worker.token", K3S + "token"));

    private SlotPaths() {}

    /** Returns the path, or the slot's name if the table does not list it. */
    static String of(String slot) {
        return PATHS.getOrDefault(slot, slot);
    }
}
