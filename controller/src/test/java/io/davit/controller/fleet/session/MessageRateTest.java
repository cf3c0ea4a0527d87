package io.davit.controller.fleet.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class MessageRateTest {

    private static final int LONGEST = 512 << 10;

    private final AtomicLong nanos = new AtomicLong();
    private final MessageRate rate = new MessageRate(nanos::get);

    /** How long so many messages take of a host that never pauses by itself. */
    private Duration take(int messages, int bytes) {
        long begun = nanos.get();
        for (int i = 0; i < messages; i++) {
            nanos.addAndGet(rate.pauseAfter(bytes).toNanos());
        }
        return Duration.ofNanos(nanos.get() - begun);
    }

    @Test
    void whoSendsWithoutPauseIsReadAtASteadyRateWhetherItsMessagesAreLongOrShort() {
        assertThat(take(16, LONGEST)).as("at once").isZero();
        assertThat(take(200, LONGEST)).isBetween(Duration.ofSeconds(99), Duration.ofSeconds(101));
        assertThat(take(25_600, 2)).isBetween(Duration.ofSeconds(90), Duration.ofSeconds(101));
    }

    @Test
    void anAgentThatSaysMuchNowAndThenIsNeverWaitedFor() {
        for (int minute = 0; minute < 60; minute++) {
            assertThat(take(4, LONGEST)).isZero();
            assertThat(take(500, 300)).isZero();
            nanos.addAndGet(Duration.ofMinutes(1).toNanos());
        }
    }
}
