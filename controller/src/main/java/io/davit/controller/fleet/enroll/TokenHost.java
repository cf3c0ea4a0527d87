package io.davit.controller.fleet.enroll;

import io.davit.controller.state.store.Table;

/**
 * What makes a token one for a host that is known: its machine gets another identity by it, and
 * stays this host.
 */
public record TokenHost(String hostId) {

    /** By the token's id. */
    public static final Table<TokenHost> TABLE = new Table<>("token-host", TokenHost.class);
}
