package io.davit.cli.common;

import java.time.Duration;
import java.util.Optional;

/** The time limit of a command that polls the controller. */
public final class Deadline {

    private final long start = System.nanoTime();
    private final Optional<Duration> limit;

    /** Starts the clock for the value of {@code --timeout}. As in kubectl, zero means no limit. */
    public Deadline(Optional<String> timeout) {
        this.limit = timeout.map(Times::parse).filter(Duration::isPositive);
    }

    public boolean hasPassed() {
        return limit.isPresent() && elapsed().compareTo(limit.get()) >= 0;
    }

    /** Waits for the next poll, and returns false if the time is up. */
    public boolean pause(Duration interval) throws InterruptedException {
        Thread.sleep(
                limit.map(it -> it.minus(elapsed()))
                        .filter(left -> left.compareTo(interval) < 0)
                        .orElse(interval));
        return !hasPassed();
    }

    private Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - start);
    }
}
