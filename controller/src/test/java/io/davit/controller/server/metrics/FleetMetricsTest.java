package io.davit.controller.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.HostId;
import io.davit.common.ProbeDetails.Workload;
import io.davit.controller.Specs;
import io.davit.controller.cluster.status.ClusterReadings;
import io.davit.controller.cluster.status.TestReadings;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.fleet.health.HealthReports.Reported;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.version.VersionConcern;
import io.davit.controller.plan.step.Drift;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The controller's page, from what hosts report. */
class FleetMetricsTest {

    private final TestReadings small = TestReadings.of(Specs.SMALL);

    @Test
    void connectionsThatALimitRefusedAreToldByPort() {
        assertThat(FleetMetrics.page(new View(small.read())))
                .contains("davit_controller_connections_refused{port=\"agents\"} 7.0\n");
    }

    @Test
    void whatKubeSystemLacksIsCountedByWorkload() {
        var dns = new Workload("coredns", 0, 2, "ImagePullBackOff: dns:1", Duration.ZERO);
        small.lacking("s1", dns);
        assertThat(FleetMetrics.page(new View(small.read())))
                .contains(
                        "davit_cluster_system_pods_lacking{cluster=\"small\",workload=\"coredns\"}"
                                + " 2.0\n");
        small.lacking("s1");
        assertThat(FleetMetrics.page(new View(small.read()))).doesNotContain("pods_lacking{");
    }

    @Test
    void howSafeSnapshotsAreIsTold() {
        assertThat(FleetMetrics.page(new View(small.read())))
                .contains(
                        "davit_etcd_snapshot_copy_last_success_timestamp_seconds{cluster=\"small\"}"
                                + " 0.0\n")
                .contains(
                        "davit_etcd_snapshot_trial_last_success_timestamp_seconds{cluster=\"small\"}"
                            + " 60.0\n");
    }

    @Test
    void whoNeedsARebootIsTold() {
        small.needsReboot("w1", "libc6").needsReboot("w2");
        assertThat(FleetMetrics.page(new View(small.read())))
                .contains(
                        "davit_cluster_host_reboot_needed{cluster=\"small\",host=\"w1\"} 1.0\n",
                        "davit_cluster_host_reboot_needed{cluster=\"small\",host=\"w2\"} 0.0\n")
                .doesNotContain("reboot_needed{cluster=\"small\",host=\"s1\"}");
    }

    @Test
    void versionsWithoutFixesAreTold() {
        var old =
                new VersionConcern("etcd", VersionConcern.Kind.KNOWN_HOLES, "it has", "upgrade it");
        assertThat(FleetMetrics.page(new View(TestReadings.of(Specs.SMALL).versions(old).read())))
                .contains(
                        "davit_cluster_version_outdated{cluster=\"small\",program=\"etcd\",why=\"known-holes\"}"
                            + " 1.0\n");
    }

    /** One cluster. */
    private record View(ClusterReadings readings) implements FleetView, ClusterSource {

        @Override
        public ClusterSource clusters() {
            return this;
        }

        @Override
        public List<ObservedHost> hosts() {
            return List.copyOf(readings.seen().values());
        }

        @Override
        public Optional<Reported> report(HostId host) {
            return Optional.ofNullable(readings.reports().get(host));
        }

        @Override
        public Optional<String> agentVersion(HostId host) {
            return Optional.empty();
        }

        @Override
        public Controller controller() {
            return new Controller("1", 1, TestReadings.NOW, Map.of("agents", 7));
        }

        @Override
        public List<AcceptedCluster> all() {
            return List.of(readings.cluster());
        }

        @Override
        public Optional<OperationRecord> newestOperation(String cluster) {
            return Optional.empty();
        }

        @Override
        public Optional<LastSnapshot> lastSnapshot(String cluster) {
            return Optional.of(new LastSnapshot(TestReadings.NOW, 7));
        }

        @Override
        public Optional<Instant> lastSnapshotCopy(String cluster) {
            return Optional.of(Instant.EPOCH);
        }

        @Override
        public Optional<Instant> lastSnapshotTrial(String cluster) {
            return Optional.of(Instant.ofEpochSecond(60));
        }

        @Override
        public Optional<Drift> drift(String cluster) {
            return readings.drift();
        }

        @Override
        public List<VersionConcern> versions(AcceptedCluster cluster) {
            return readings.versions();
        }
    }
}
