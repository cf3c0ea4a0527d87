package io.davit.common;

import java.time.Duration;

/** Exponential backoff: the delay starts at {@code first} and doubles up to {@code max}. */
public record Backoff(Duration first, Duration max) {

    /** Returns the delay after this many consecutive failures, counted from 1. */
    public Duration delay(int failures) {
        Duration delay = first.multipliedBy(1L << Math.clamp(failures - 1L, 0, 30));
        return delay.compareTo(max) > 0 ? max : delay;
    }
}
