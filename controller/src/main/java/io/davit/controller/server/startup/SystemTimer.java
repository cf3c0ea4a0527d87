package io.davit.controller.server.startup;

import io.davit.controller.engine.ports.Timer;
import io.davit.controller.engine.ports.Timer.Moment;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;

/** The real clock and real sleeps. */
record SystemTimer(Clock clock) implements Timer {

    @Override
    public Instant now() {
        return clock.instant();
    }

    @Override
    public Moment moment() {
        return new Moment(System.nanoTime());
    }

    @Override
    public void sleep(Duration duration) throws InterruptedException {
        Thread.sleep(duration);
    }
}
