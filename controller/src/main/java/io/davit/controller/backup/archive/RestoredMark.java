package io.davit.controller.backup.archive;

import io.davit.controller.state.store.Reads;
import io.davit.controller.state.store.Table;
import io.davit.controller.state.store.Transaction;
import java.time.Instant;
import java.util.Optional;

/**
 * Stands in a state that came from a backup until a person adopts it. While it stands, the
 * controller is in adopt mode.
 *
 * @param epoch the last one begun before the backup
 */
public record RestoredMark(Instant backedUpAt, Instant restoredAt, long epoch) {

    private static final Table<RestoredMark> TABLE = new Table<>("restored", RestoredMark.class);
    private static final String CURRENT = "current";

    /** The mark, if it stands. */
    public static Optional<RestoredMark> find(Reads reads) {
        return reads.find(TABLE, CURRENT);
    }

    void put(Transaction transaction) {
        transaction.put(TABLE, CURRENT, this);
    }

    public static void remove(Transaction transaction) {
        transaction.remove(TABLE, CURRENT);
    }

    /** Why calls are refused, for whoever made one. */
    public String why() {
        return "this controller was restored from a backup taken at %s and changes no hosts until an admin confirms it; review with `davit adopt`, then run `davit adopt --confirm`"
                .formatted(backedUpAt);
    }
}
