package io.davit.controller.fleet.session;

import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/**
 * One run of the controller, from its start to its end. Agents obey the highest epoch that they met
 * and refuse what comes from an older one, and from an older operation of the same.
 */
public final class Epoch {

    private final long number;
    private final String id;
    private final AtomicLong operations = new AtomicLong();

    /**
     * An epoch that begins.
     *
     * @param number higher at each start of the controller; 0 is obeyed by no agent
     * @param random for its id
     */
    public Epoch(long number, RandomGenerator random) {
        this.number = number;
        var bytes = new byte[16];
        random.nextBytes(bytes);
        this.id = HexFormat.of().formatHex(bytes);
    }

    /** That of a controller that only looks: no agent obeys it, or takes it for the highest. */
    public static Epoch onlyLooking(RandomGenerator random) {
        return new Epoch(0, random);
    }

    /** Higher at each start of the controller. */
    public long number() {
        return number;
    }

    /**
     * Of this start alone and stored nowhere: a second controller that was started from the same
     * state may have the same number, and never the same id.
     */
    String id() {
        return id;
    }

    boolean onlyLooks() {
        return number == 0;
    }

    /** Higher at each call; counts from 1. */
    public long nextOperationSequence() {
        return operations.incrementAndGet();
    }
}
