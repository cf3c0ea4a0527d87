package io.davit.controller.fleet.enroll;

import io.davit.controller.state.store.Table;

/**
 * A binding, seen from its host: spec host {@code name} of {@code cluster} is this host. A host has
 * at most one.
 */
public record HostBinding(String cluster, String name) {

    /** By HostId. */
    public static final Table<HostBinding> TABLE = new Table<>("binding", HostBinding.class);

    /** Returns whether the text is this host's NAME or CLUSTER/NAME. */
    public boolean isNamed(String text) {
        return text.equals(name) || text.equals(cluster + "/" + name);
    }
}
