package io.davit.controller.model.spec;

import java.util.Arrays;
import java.util.Optional;

/** What a host does in a cluster, in the order in which roles of one host are worked on. */
public enum Role {
    ETCD("etcd"),
    LOAD_BALANCER("load-balancer"),
    CONTROL_PLANE("control-plane"),
    WORKER("worker");

    private final String text;

    Role(String text) {
        this.text = text;
    }

    /** As written in the spec and on the wire: "control-plane". */
    public String text() {
        return text;
    }

    /** Whether its hosts can read what only servers may know: those have it, and etcd stores it. */
    public boolean knowsServerCredentials() {
        return this == CONTROL_PLANE || this == ETCD;
    }

    public static Optional<Role> of(String text) {
        return Arrays.stream(values()).filter(role -> role.text.equals(text)).findFirst();
    }

    /** Also accepts the names that K3s, k3s-ansible, k3sup and k0sctl use. */
    static Optional<Role> ofSpec(String text) {
        return switch (text) {
            case "server", "master", "controller", "controlplane", "control_plane" ->
                    Optional.of(CONTROL_PLANE);
            case "agent", "node" -> Optional.of(WORKER);
            case "lb", "loadbalancer", "load_balancer" -> Optional.of(LOAD_BALANCER);
            default -> of(text);
        };
    }

    @Override
    public String toString() {
        return text;
    }
}
