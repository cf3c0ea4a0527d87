package io.davit.controller.fleet.enroll;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Test;

class PeerRateTest {

    private static final InetAddress FIRST = InetAddress.ofLiteral("198.18.0.11");
    private static final InetAddress SECOND = InetAddress.ofLiteral("198.18.0.12");

    private Instant now = Instant.EPOCH;

    private final InstantSource source = () -> now;
    private final Clock clock = source.withZone(ZoneOffset.UTC);

    @Test
    void anAddressMayBurstAndThenGoesAtItsRateWithoutSlowingOthers() {
        var rate = new PeerRate(1, 5, clock);
        for (int i = 0; i < 5; i++) {
            assertThat(rate.admit(FIRST)).isTrue();
        }
        assertThat(rate.admit(FIRST)).isFalse();
        assertThat(rate.admit(SECOND)).isTrue();
        now = now.plus(Duration.ofMillis(999));
        assertThat(rate.admit(FIRST)).isFalse();
        now = now.plus(Duration.ofMillis(2));
        assertThat(rate.admit(FIRST)).isTrue();
        assertThat(rate.admit(FIRST)).isFalse();
        now = now.plus(Duration.ofHours(1));
        int admitted = 0;
        for (int i = 0; i < 20; i++) {
            admitted += rate.admit(FIRST) ? 1 : 0;
        }
        assertThat(admitted).as("a rest saves up no more than one burst").isEqualTo(5);
    }

    @Test
    void aMachineWithAWholeIpv6NetworkGoesAtTheRateOfOne() {
        var rate = new PeerRate(1, 5, clock);
        int admitted = 0;
        for (int i = 1; i <= 20; i++) {
            admitted += rate.admit(InetAddress.ofLiteral("2001:db8:1:2::" + i)) ? 1 : 0;
        }
        assertThat(admitted).isEqualTo(5);
        assertThat(rate.admit(InetAddress.ofLiteral("2001:db8:1:3::1"))).isTrue();
    }
}
