package io.davit.controller.fleet.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.HostId;
import io.davit.controller.TestClock;
import io.davit.controller.fleet.health.EventLog.HostEvent;
import io.davit.controller.fleet.health.EventLog.Kind;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class EventLogTest {

    private static final HostId LOUD = new HostId("1".repeat(32));
    private static final HostId QUIET = new HostId("2".repeat(32));

    private final EventLog events = new EventLog(new TestClock(Instant.EPOCH));

    @Test
    void aHostThatSaysMuchPushesOutItsOwnEventsOnly() {
        events.add(QUIET, Kind.FAILED, "etcd", "health");
        for (int i = 0; i < 10_000; i++) {
            events.add(LOUD, Kind.FAILED, "worker", "" + i);
        }

        var kept = events.since(Instant.EPOCH);

        assertThat(kept).hasSize(1 + EventLog.MOST_OF_A_HOST);
        assertThat(kept.getFirst().host()).isEqualTo(QUIET);
        assertThat(kept).last().extracting(HostEvent::text).isEqualTo("9999");
    }

    @Test
    void ofAllHostsTheNewestAreKept() {
        for (int i = 0; i < 6_000; i++) {
            events.add(new HostId(String.format("%032x", i % 100)), Kind.HOST_UP, "", "" + i);
        }

        assertThat(events.since(Instant.EPOCH))
                .hasSize(5_000)
                .first()
                .extracting(HostEvent::text)
                .isEqualTo("1000");
    }
}
