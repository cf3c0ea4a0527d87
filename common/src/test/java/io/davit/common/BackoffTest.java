package io.davit.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BackoffTest {

    private final Backoff backoff = new Backoff(Duration.ofSeconds(15), Duration.ofMinutes(10));

    @Test
    void doublesUpToTheMaximum() {
        assertThat(IntStream.rangeClosed(1, 8).mapToObj(n -> backoff.delay(n).toSeconds()))
                .containsExactly(15L, 30L, 60L, 120L, 240L, 480L, 600L, 600L);
    }

    @Test
    void doesNotOverflow() {
        assertThat(IntStream.of(32, 64, 65, Integer.MAX_VALUE).mapToObj(backoff::delay))
                .containsOnly(backoff.max());
        assertThat(backoff.delay(0)).isEqualTo(backoff.first());
    }
}
