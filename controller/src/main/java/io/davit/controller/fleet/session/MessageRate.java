package io.davit.controller.fleet.session;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * How much one host may say: {@value #BURST} bytes at once, then {@value #PER_SECOND} a second,
 * which no honest agent comes near. What is more is not refused but waited for, so that reading one
 * host leaves time for the others.
 */
final class MessageRate {

    static final int BURST = 8 << 20;
    static final int PER_SECOND = 1 << 20;

    /** What the shortest message counts: its handling takes time, too. */
    static final int LEAST = 4 << 10;

    /** So that a host whose copy says too much still tells in time that it is there. */
    private static final double LONGEST_PAUSE_SECONDS = 2;

    private final LongSupplier nanoTime;
    private double left = BURST;
    private long at;

    MessageRate(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.at = nanoTime.getAsLong();
    }

    /** Counts a message; how long to wait before the next one is read. */
    synchronized Duration pauseAfter(int bytes) {
        long now = nanoTime.getAsLong();
        left = Math.min(BURST, left + (now - at) / 1e9 * PER_SECOND) - Math.max(LEAST, bytes);
        left = Math.max(left, -LONGEST_PAUSE_SECONDS * PER_SECOND);
        at = now;
        return Duration.ofMillis((long) Math.max(0, -left * 1_000 / PER_SECOND));
    }
}
