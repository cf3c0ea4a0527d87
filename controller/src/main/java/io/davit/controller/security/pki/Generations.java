package io.davit.controller.security.pki;

import io.davit.controller.state.store.Reads;
import io.davit.controller.state.store.Table;
import io.davit.controller.state.store.Transaction;
import java.time.Instant;
import java.util.Optional;

/**
 * Which generations of the controller's own authorities count.
 *
 * @param trust counts up with each change; whoever got a certificate under a lower number is given
 *     another one, and with it the roots that count now
 * @param signing the generation that signs
 * @param beside another one that is trusted as well, while a rotation is under way
 * @param since when that rotation began
 * @param newest that was ever made; numbers are not used twice
 */
public record Generations(
        long trust, int signing, Optional<Integer> beside, Optional<Instant> since, int newest) {

    private static final Table<Generations> TABLE =
            new Table<>("authority-generations", Generations.class);
    private static final String ID = "controller";

    private static final Generations FIRST =
            new Generations(1, 1, Optional.empty(), Optional.empty(), 1);

    static Generations find(Reads reads) {
        return reads.find(TABLE, ID).orElse(FIRST);
    }

    void put(Transaction transaction) {
        transaction.put(TABLE, ID, this);
    }

    /** Another generation signs. */
    Generations next(Instant now) {
        return new Generations(
                trust + 1, newest + 1, Optional.of(signing), Optional.of(now), newest + 1);
    }

    /** The two change their places. */
    Generations back() {
        return new Generations(
                trust + 1, beside.orElseThrow(), Optional.of(signing), since, newest);
    }

    /** Only the one that signs is left. */
    Generations settled() {
        return new Generations(trust + 1, signing, Optional.empty(), Optional.empty(), newest);
    }

    /** No other one was made after the one that signs. */
    public boolean signsNewest() {
        return signing == newest;
    }

    /** A rotation is under way. */
    public boolean rotates() {
        return beside.isPresent();
    }
}
