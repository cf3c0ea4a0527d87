package io.davit.controller.fleet.enroll;

import io.davit.controller.state.store.Reads;
import io.davit.controller.state.store.Table;
import io.davit.controller.state.store.Transaction;
import java.time.Instant;

/**
 * A time in which hosts come back by certificates that ended however long ago.
 *
 * @param until when it is over
 */
public record Readmission(Instant until) {

    public static final Table<Readmission> TABLE = new Table<>("readmission", Readmission.class);

    /** There is one for all hosts. */
    private static final String ID = "hosts";

    static boolean isOpen(Reads reads, Instant now) {
        return reads.find(TABLE, ID).filter(it -> now.isBefore(it.until())).isPresent();
    }

    void put(Transaction transaction) {
        transaction.put(TABLE, ID, this);
    }
}
