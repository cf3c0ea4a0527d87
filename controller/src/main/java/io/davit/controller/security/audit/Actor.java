package io.davit.controller.security.audit;

import java.util.Set;

/**
 * Who does something.
 *
 * @param name identity from the certificate ("operator/anna", "host/3f…"), "root" on the local
 *     socket, or "controller"
 * @param access access level at that moment; empty where there is none
 * @param ip the peer's address; empty for the controller itself
 * @param clusters the only ones that they have to do with; empty: all
 */
public record Actor(String name, String access, String ip, Set<String> clusters) {

    public Actor {
        clusters = Set.copyOf(clusters);
    }

    /** With rights in all clusters. */
    public Actor(String name, String access, String ip) {
        this(name, access, ip, Set.of());
    }

    /** Whether they have to do with this cluster. */
    public boolean sees(String cluster) {
        return clusters.isEmpty() || clusters.contains(cluster);
    }

    /** The controller acting by itself. */
    public static Actor controller() {
        return new Actor("controller", "", "");
    }
}
