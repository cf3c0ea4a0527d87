package io.davit.controller.fleet.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.HostId;
import io.davit.common.ProbeDetails;
import io.davit.controller.TestClock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class HealthReportsTest {

    private final AtomicLong nanos = new AtomicLong();
    private final EventLog events = new EventLog(new TestClock(Instant.EPOCH));
    private final HealthReports reports = new HealthReports(events, nanos::get);
    private final HostId host = new HostId("0".repeat(31) + "1");

    private static HostHealth health(long memory) {
        return new HostHealth(Map.of(), List.of(), memory, 0, List.of());
    }

    @Test
    void theNewestAloneCountsAndGrowsOld() {
        assertThat(reports.find(host)).isEmpty();
        reports.received(host, health(1));
        nanos.addAndGet(Duration.ofSeconds(30).toNanos());
        reports.received(host, health(2));
        nanos.addAndGet(Duration.ofSeconds(75).toNanos());
        var reported = reports.find(host).orElseThrow();
        assertThat(reported.health().memoryBytes()).isEqualTo(2);
        assertThat(reported.age()).isEqualTo(Duration.ofSeconds(75));
        assertThat(reported.fresh()).isTrue();
        nanos.addAndGet(1);
        assertThat(reports.find(host).orElseThrow().fresh()).isFalse();
    }

    private static HostHealth probe(ProbeState state, boolean held) {
        return new HostHealth(
                Map.of(
                        "etcd",
                        List.of(
                                new WatchedProbe(
                                        "health",
                                        state,
                                        Duration.ZERO,
                                        0,
                                        "connection refused",
                                        Duration.ZERO,
                                        new ProbeDetails.VirtualIp("a", held)))),
                List.of(),
                0,
                0,
                List.of());
    }

    @Test
    void whatChangesFromOneReportToTheNextIsAnEvent() {
        reports.received(host, probe(ProbeState.OK, false));
        reports.received(host, probe(ProbeState.FAILED, false));
        reports.received(host, probe(ProbeState.FAILED, false));
        reports.received(host, probe(ProbeState.OK, true));
        reports.received(host, probe(ProbeState.OK, true));
        assertThat(events.since(Instant.EPOCH))
                .extracting(it -> it.kind().text() + " " + it.role() + " " + it.text())
                .containsExactly(
                        "failed etcd health: connection refused",
                        "ok etcd health",
                        "address etcd has the virtual IP a");
    }

    @Test
    void aHostThatIsRemovedIsForgotten() {
        reports.received(host, health(1));
        reports.forget(host);
        assertThat(reports.find(host)).isEmpty();
    }
}
