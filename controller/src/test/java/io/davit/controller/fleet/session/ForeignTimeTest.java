package io.davit.controller.fleet.session;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import io.davit.controller.model.observed.Observation;
import io.davit.proto.agent.v1.CertificateLife;
import io.davit.proto.agent.v1.HealthReport;
import io.davit.proto.agent.v1.Outcome;
import io.davit.proto.agent.v1.Retry;
import io.davit.proto.agent.v1.WatchedProbe;
import io.davit.proto.agent.v1.WatchedRole;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Whatever number a host says for a time, it can be added, shown and stored. */
final class ForeignTimeTest {

    private static final List<Long> WILD =
            List.of(Long.MIN_VALUE, -9_000_000_000_000_000L, -1L, 0L, 1L << 53, Long.MAX_VALUE);

    private static void isSound(Instant instant) {
        assertThat(Timestamps.isValid(Timestamps.fromMillis(instant.toEpochMilli()))).isTrue();
        assertThat(instant.plus(Duration.ofDays(36_500))).isAfter(Instant.EPOCH.minusSeconds(1));
    }

    private static void isSound(Duration length) {
        assertThat(length).isBetween(Duration.ZERO, Duration.ofDays(36_500));
        assertThat(Durations.isValid(Durations.fromMillis(length.toMillis()))).isTrue();
    }

    @Test
    void ofAnObservation() {
        for (long said : WILD) {
            Observation observation =
                    FromWire.observation(
                            io.davit.proto.agent.v1.Observation.newBuilder()
                                    .setObservedAtMs(said)
                                    .build());
            isSound(observation.observedAt());
        }
    }

    @Test
    void ofAHealthReport() {
        for (long said : WILD) {
            var probe = WatchedProbe.newBuilder().setSinceMs(said).setLastErrorMs(said);
            var health =
                    HealthFromWire.report(
                            HealthReport.newBuilder()
                                    .addRoles(
                                            WatchedRole.newBuilder()
                                                    .setRole("etcd")
                                                    .addProbes(probe))
                                    .addCertificates(
                                            CertificateLife.newBuilder().setNotAfterMs(said))
                                    .build());
            isSound(health.role("etcd").getFirst().since());
            isSound(health.role("etcd").getFirst().lastErrorAge());
            isSound(health.certificates().getFirst().notAfter());
        }
    }

    @Test
    void ofAStepThatIsToBeTriedAgain() {
        for (long said : WILD) {
            var after = com.google.protobuf.Duration.newBuilder().setSeconds(said).setNanos(-7);
            var outcome =
                    FromWire.outcome(
                            Outcome.newBuilder()
                                    .setRetry(Retry.newBuilder().setAfter(after))
                                    .build());
            isSound(((StepOutcome.Retry) outcome).after());
        }
    }
}
