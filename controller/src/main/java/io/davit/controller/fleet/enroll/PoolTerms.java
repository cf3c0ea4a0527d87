package io.davit.controller.fleet.enroll;

import io.davit.controller.state.store.Table;

/**
 * What makes a token a pool token: its hosts are members of this pool.
 *
 * @param max how many members may be there by this token at a time
 * @param joinsPerMinute how many may come in a minute
 */
public record PoolTerms(String cluster, String pool, int max, int joinsPerMinute) {

    /** By the token's id. */
    public static final Table<PoolTerms> TABLE = new Table<>("token-pool", PoolTerms.class);

    /** As {@link PoolRecord} is stored, and as people write it. */
    public String target() {
        return cluster + "/" + pool;
    }
}
