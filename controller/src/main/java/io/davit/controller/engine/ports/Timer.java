package io.davit.controller.engine.ports;

import java.time.Duration;
import java.time.Instant;

/** Time, so that tests can make it run. */
public interface Timer {

    /** What the clock says, for people and records. Somebody may set it while something lasts. */
    Instant now();

    /** Only good for telling how long ago it was. */
    record Moment(long nanos) {}

    /** This moment, by a clock that nobody sets. */
    Moment moment();

    /** Whether more than the limit has passed since then. */
    default boolean isOver(Moment since, Duration limit) {
        return moment().nanos() - since.nanos() > limit.toNanos();
    }

    void sleep(Duration duration) throws InterruptedException;
}
