package io.davit.controller.simulate;

import io.davit.controller.engine.ports.Timer;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Optional;

/**
 * Time that passes only where somebody sleeps. A sleeper wakes when the fleet changes, and after a
 * moment anyway; the clock has then moved by what it wanted to sleep. On {@link SimulatedThreads}
 * it sleeps until its time has come.
 */
public final class SimulatedTimer implements Timer {

    private static final long MOMENT_MILLIS = 20;

    private final Optional<SimulatedThreads> threads;
    private Instant now;
    private long passed;
    private long changes;

    public SimulatedTimer(Instant start) {
        this(start, Optional.empty());
    }

    /** Of these threads. */
    public SimulatedTimer(Instant start, SimulatedThreads threads) {
        this(start, Optional.of(threads));
    }

    private SimulatedTimer(Instant start, Optional<SimulatedThreads> threads) {
        this.now = start;
        this.threads = threads;
    }

    @Override
    public synchronized Instant now() {
        return now.plusNanos(threads.map(SimulatedThreads::nanos).orElse(0L));
    }

    @Override
    public void sleep(Duration duration) throws InterruptedException {
        if (threads.isPresent()) {
            threads.get().sleep(duration);
        } else {
            sleepAMoment(duration);
        }
    }

    private synchronized void sleepAMoment(Duration duration) throws InterruptedException {
        long before = changes;
        long until = System.nanoTime() + MOMENT_MILLIS * 1_000_000;
        while (before == changes && System.nanoTime() < until) {
            wait(Math.max(1, (until - System.nanoTime()) / 1_000_000));
        }
        now = now.plus(duration);
        passed += duration.toNanos();
    }

    @Override
    public synchronized Moment moment() {
        return new Moment(passed + threads.map(SimulatedThreads::nanos).orElse(0L));
    }

    /** The same for who only wants to know what time it is. */
    public Clock clock() {
        return new Clock() {
            @Override
            public ZoneId getZone() {
                return ZoneOffset.UTC;
            }

            @Override
            public Clock withZone(ZoneId zone) {
                return this;
            }

            @Override
            public Instant instant() {
                return now();
            }
        };
    }

    /** Somebody sets the clock; no time passes. */
    public synchronized void set(Duration by) {
        now = now.plus(by);
    }

    /** Something happened that a sleeper may be waiting for. */
    synchronized void changed() {
        changes++;
        notifyAll();
    }
}
