package io.davit.controller.fleet.session;

import io.davit.controller.security.audit.Actor;
import io.davit.controller.security.audit.Change;
import io.davit.controller.security.audit.Changes;
import io.davit.controller.state.store.Reads;
import io.davit.controller.state.store.Table;
import io.davit.controller.state.store.Transaction;
import java.util.random.RandomGenerator;

/**
 * The newest epoch of a state.
 *
 * @param number of the last that was begun
 */
public record StoredEpoch(long number) {

    /** What agents take at most at once, so that nobody can lock a controller out for ever. */
    public static final long LARGEST_JUMP = 1_000;

    private static final Table<StoredEpoch> TABLE = new Table<>("epoch", StoredEpoch.class);
    private static final String CURRENT = "current";

    /** Begins an epoch: one more than the last, durable before anybody hears of it. */
    public static Epoch next(Changes changes, RandomGenerator random) {
        long number =
                changes.make(
                        new Change(Actor.controller(), "start", "controller", ""),
                        transaction -> {
                            long next = last(transaction) + 1;
                            transaction.put(TABLE, CURRENT, new StoredEpoch(next));
                            return next;
                        });
        return new Epoch(number, random);
    }

    /** The number of the last that was begun on this state; 0 before the first. */
    public static long last(Reads reads) {
        return reads.find(TABLE, CURRENT).map(StoredEpoch::number).orElse(0L);
    }

    /** The next epoch will be above this one, too. */
    public static void raise(Transaction transaction, long number) {
        transaction.put(TABLE, CURRENT, new StoredEpoch(Math.max(last(transaction), number)));
    }
}
