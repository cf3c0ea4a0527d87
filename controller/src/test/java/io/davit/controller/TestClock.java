package io.davit.controller;

import io.davit.controller.engine.ports.Timer;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/** Time that stands until a test moves it. */
public final class TestClock extends Clock {

    private final AtomicReference<Instant> now;
    private final AtomicLong passed = new AtomicLong();

    public TestClock(Instant start) {
        this.now = new AtomicReference<>(start);
    }

    public void advance(Duration by) {
        now.updateAndGet(at -> at.plus(by));
        passed.addAndGet(by.toNanos());
    }

    /** Somebody sets it; no time passes. */
    public void set(Duration by) {
        now.updateAndGet(at -> at.plus(by));
    }

    /** The same time for who sleeps, and measures how long something lasts. */
    public Timer timer() {
        return new Timer() {
            @Override
            public Instant now() {
                return instant();
            }

            @Override
            public Moment moment() {
                return new Moment(passed.get());
            }

            @Override
            public void sleep(Duration duration) {
                advance(duration);
            }
        };
    }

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
        return now.get();
    }
}
