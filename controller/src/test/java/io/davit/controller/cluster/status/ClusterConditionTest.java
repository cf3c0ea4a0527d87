package io.davit.controller.cluster.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.ProbeDetails;
import io.davit.common.ProbeDetails.Workload;
import io.davit.controller.Specs;
import io.davit.controller.cluster.snapshot.Safekeeping;
import io.davit.controller.cluster.status.ClusterCondition.NearestExpiry;
import io.davit.controller.cluster.status.ClusterCondition.OldestReport;
import io.davit.controller.cluster.status.Finding.CertificateEnds;
import io.davit.controller.cluster.status.Finding.ClockOff;
import io.davit.controller.cluster.status.Finding.DiskNearlyFull;
import io.davit.controller.cluster.status.Finding.NotAsApplied;
import io.davit.controller.cluster.status.Finding.RoleNotOk;
import io.davit.controller.cluster.status.Finding.ServicesChangedByOthers;
import io.davit.controller.cluster.status.Finding.VirtualIpMisplaced;
import io.davit.controller.cluster.status.RoleHealth.State;
import io.davit.controller.fleet.health.HostHealth;
import io.davit.controller.fleet.health.HostHealth.CertificateLife;
import io.davit.controller.fleet.health.HostHealth.FileSystem;
import io.davit.controller.fleet.health.ProbeState;
import io.davit.controller.fleet.health.WatchedProbe;
import io.davit.controller.model.spec.Role;
import io.davit.controller.model.version.VersionConcern;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** From what is known of a cluster to what is wrong with it. */
class ClusterConditionTest {

    private final TestReadings small = TestReadings.of(Specs.SMALL);
    private final TestReadings ha = TestReadings.of(Specs.HA);

    private static void onlyFinding(TestReadings readings, Finding finding, String text) {
        var condition = readings.condition();
        assertThat(condition.findings()).containsExactly(finding);
        assertThat(finding.text()).isEqualTo(text);
        assertThat(condition.health()).isEqualTo(Health.DEGRADED);
    }

    @Test
    void aVersionThatLacksFixesIsToldAndTakesNothingFromTheHealth() {
        var old = new VersionConcern("k3s", VersionConcern.Kind.UNSUPPORTED, "no fixes", "upgrade");
        var condition = TestReadings.of(Specs.SMALL).versions(old).condition();
        assertThat(condition.health()).isEqualTo(Health.HEALTHY);
        assertThat(condition.problems()).extracting(Finding::text).containsExactly("no fixes");
    }

    @Test
    void aChangedAddressIsTheFirstFindingAndNamesTheNewAddress() {
        var moved =
                small.connectsFrom("w1", "198.18.0.25", "198.18.0.25")
                        .failed("s1", Role.CONTROL_PLANE, "readyz", "503")
                        .condition();

        assertThat(moved.findings().getFirst().text()).contains("w1", "connects from 198.18.0.25");
        assertThat(moved.findings().getFirst().remedy())
                .startsWith("set the address of w1 to 198.18.0.25 in the spec");
    }

    @Test
    void aTranslatedAddressIsNotOfferedForTheSpec() {
        assertThat(small.connectsFrom("w1", "198.18.0.15", "198.18.0.125").condition().findings())
                .extracting(Finding::remedy)
                .singleElement()
                .asString()
                .contains("does not support hosts behind NAT");
    }

    @Test
    void withoutFindingsAClusterIsHealthy() {
        var condition = ha.condition();
        assertThat(condition.findings()).isEmpty();
        assertThat(condition.health()).isEqualTo(Health.HEALTHY);
        assertThat(condition.faultTolerance().text())
                .isEqualTo("can lose 1 of 3 etcd members and 2 of 3 servers");
    }

    @Test
    void aRoleThatIsNotOkIsFoundWithItsProbe() {
        onlyFinding(
                ha.failed("s2", Role.CONTROL_PLANE, "readyz", "503"),
                new RoleNotOk(
                        "s2",
                        new RoleHealth(Role.CONTROL_PLANE, State.NOT_OK, "readyz", "503"),
                        Optional.empty()),
                "s2 control-plane: readyz: 503");
        assertThat(ha.condition().faultTolerance().spareServers()).isEqualTo(1);
    }

    @Test
    void aRoleIsNotOkSinceTheFirstOfItsWatchedProbesFailed() {
        var failed = probe("numbers", ProbeState.FAILED, 60);
        var failedFirst = probe("health", ProbeState.FAILED, 300);
        ha.failed("e3", Role.ETCD, "health", "refused")
                .watched("e3", Role.ETCD, failed, failedFirst);
        assertThat(ha.condition().findings())
                .singleElement()
                .isInstanceOfSatisfying(
                        RoleNotOk.class,
                        role ->
                                assertThat(role.since())
                                        .contains(TestReadings.NOW.minusSeconds(310)));
        ha.watched("e3", Role.ETCD, probe("health", ProbeState.OK, 300));
        assertThat(ha.condition().findings())
                .singleElement()
                .isInstanceOfSatisfying(
                        RoleNotOk.class,
                        role ->
                                assertThat(role.since())
                                        .as("what is asked now and what was watched differ")
                                        .isEmpty());
    }

    @Test
    void aVirtualIpBelongsOnOneHost() {
        onlyFinding(
                ha.virtualIpOn(),
                new VirtualIpMisplaced("198.18.0.100", List.of()),
                "no host has the virtual IP 198.18.0.100");
        onlyFinding(
                ha.virtualIpOn("e1", "e2"),
                new VirtualIpMisplaced("198.18.0.100", List.of("e1", "e2")),
                "the virtual IP 198.18.0.100 is on 2 hosts: e1, e2");
    }

    private static Workload coredns(int seconds) {
        return new Workload(
                "coredns", 0, 1, "ImagePullBackOff: dns:1", Duration.ofSeconds(seconds));
    }

    /** All roles are well, and no name is resolved. */
    @Test
    void aClusterWhoseDnsCannotStartIsNotHealthy() {
        small.lacking("s1", coredns(119));
        assertThat(small.condition().health()).isEqualTo(Health.HEALTHY);
        small.lacking("s1", coredns(120));
        assertThat(small.condition().health()).isEqualTo(Health.DEGRADED);
        assertThat(small.condition().findings())
                .extracting(Finding::text)
                .containsExactly("coredns in kube-system has 0 of 1 Pods: ImagePullBackOff: dns:1");
        small.waitingForCni("s1", Role.CONTROL_PLANE);
        assertThat(small.condition().health()).isEqualTo(Health.WAITING_FOR_CNI);
    }

    @Test
    void aDiskWithLessThanATenthLeftIsNearlyFull() {
        var disk = new FileSystem("/var/lib/etcd", 1 << 30, 50 << 20);
        onlyFinding(
                small.disk("e1", disk),
                new DiskNearlyFull("e1", disk),
                "/var/lib/etcd on e1 has only 50 of 1024 MiB free");
        small.disk("e1", new FileSystem("/var/lib/etcd", 1 << 30, 110 << 20));
        assertThat(small.condition().findings()).isEmpty();
    }

    @Test
    void aCertificateIsToldOfTwoWeeksBeforeItEnds() {
        var left = Duration.ofDays(3);
        var life = new CertificateLife("etcd", "etcd.peer", TestReadings.NOW.plus(left));
        onlyFinding(
                small.certificate("e1", "etcd.peer", left),
                new CertificateEnds("e1", life, left),
                "certificate etcd.peer on e1 expires in 3 days");
        assertThat(small.condition().nearestExpiry()).contains(new NearestExpiry("e1", life));
        assertThat(small.certificate("e1", "etcd.peer", Duration.ofDays(-1)).condition().findings())
                .extracting(Finding::text)
                .containsExactly("certificate etcd.peer on e1 has expired");
        small.certificate("e1", "etcd.peer", Duration.ofDays(15));
        assertThat(small.condition().findings()).isEmpty();
    }

    @Test
    void whatK3sMadeForItselfIsRenewedByARestart() {
        small.certificate("s1", "k3s", Duration.ofDays(3));
        assertThat(small.condition().findings())
                .singleElement()
                .satisfies(found -> {
                    assertThat(found.text()).isEqualTo("certificate k3s on s1 expires in 3 days");
                    assertThat(found.remedy()).contains("renews its certificates when it starts");
                });
    }

    @Test
    void aClockMayBeOffByFiveSeconds() {
        var offset = Duration.ofSeconds(-6);
        onlyFinding(
                small.clockOffset("w1", offset),
                new ClockOff("w1", offset),
                "the clock of w1 is off by -6 s");
        assertThat(small.clockOffset("w1", Duration.ofSeconds(5)).condition().findings()).isEmpty();
    }

    @Test
    void whatIsNotAsAppliedIsFound() {
        onlyFinding(
                small.notAsApplied("e1").notAsApplied("w1", "write-file a", "ensure-service b"),
                new NotAsApplied("w1", List.of("write-file a", "ensure-service b")),
                "w1 has drifted from the applied spec: write-file a, and 1 more");
    }

    @Test
    void whatOthersAddedIsToldAndLeavesTheClusterHealthy() {
        var condition = small.added("w1", "/etc/default/k3s-agent sets K3S_URL").condition();
        assertThat(condition.findings())
                .containsExactly(
                        new ServicesChangedByOthers(
                                "w1", List.of("/etc/default/k3s-agent sets K3S_URL")));
        assertThat(condition.health()).isEqualTo(Health.HEALTHY);
    }

    @Test
    void snapshotsThatAreNotSafeAreToldAndTakeNothingFromTheClustersHealth() {
        var trial = new Safekeeping.Tried("one", TestReadings.NOW, "no room", Optional.empty());
        var condition =
                small.snapshots(
                                new Safekeeping.Problems(
                                        Optional.of("there is no folder /mnt/nas"),
                                        Optional.of(trial)))
                        .condition();
        assertThat(condition.findings())
                .extracting(Finding::text)
                .containsExactly(
                        "cannot copy etcd snapshots to the off-site location: there is no"
                                + " folder /mnt/nas",
                        "the test restore of etcd snapshot one failed: no room");
        assertThat(condition.health()).isEqualTo(Health.HEALTHY);
    }

    @Test
    void aSpareMachineThatSteppedInIsToldUntilTheFileNamesIt() {
        var condition = small.steppedIn("w2", "198.18.0.50").condition();
        assertThat(condition.findings())
                .singleElement()
                .satisfies(it -> {
                    assertThat(it.host()).isEqualTo("w2");
                    assertThat(it.text())
                            .startsWith("the spare machine at 198.18.0.50 replaced host w2");
                    assertThat(it.remedy())
                            .startsWith(
                                    "in your spec, set address: 198.18.0.50 for host w2 (the old"
                                            + " address is 198.18.0.16); until then");
                });
        assertThat(condition.health()).isEqualTo(Health.HEALTHY);
    }

    @Test
    void hostsThatNeedARebootLeaveTheClusterHealthy() {
        var condition =
                small.needsReboot("e1", "libc6")
                        .needsReboot("e2")
                        .needsReboot("w1", "linux-base", "libc6")
                        .condition();
        assertThat(condition.findings())
                .singleElement()
                .satisfies(it -> {
                    assertThat(it.text()).isEqualTo("e1, w1 need a reboot: libc6, linux-base");
                    assertThat(it.remedy()).startsWith("run `davit hosts reboot --needed small` ");
                });
        assertThat(condition.health()).isEqualTo(Health.HEALTHY);
    }

    @Test
    void anOldReportSaysNothingOfNowButHowOldItIs() {
        var full = new FileSystem("/var/lib/etcd", 1 << 30, 0);
        var report = new HostHealth(Map.of(), List.of(full), 0, 0, List.of());
        small.disk("e2", new FileSystem("/", 1, 1)).report("e1", report, Duration.ofMinutes(5));
        assertThat(small.condition().findings()).isEmpty();
        assertThat(small.condition().oldestReport())
                .contains(new OldestReport("e1", Duration.ofMinutes(5)));
        assertThat(small.disk("e1", full).away("e1").condition().findings()).isEmpty();
    }

    @Test
    void aClusterThatLacksOnlyACniWaitsForIt() {
        small.waitingForCni("s1", Role.CONTROL_PLANE).waitingForCni("w1", Role.WORKER);
        assertThat(small.condition().health()).isEqualTo(Health.WAITING_FOR_CNI);
        assertThat(small.condition().findings()).extracting(Finding::host).contains("s1", "w1");
        assertThat(small.failed("w2", Role.WORKER, "kubelet", "dead").condition().health())
                .isEqualTo(Health.DEGRADED);
    }

    @Test
    void withoutAServerOrAQuorumAClusterIsDown() {
        assertThat(small.failed("s1", Role.CONTROL_PLANE, "readyz", "503").condition().health())
                .isEqualTo(Health.DOWN);
        ha.failed("e1", Role.ETCD, "health", "refused");
        assertThat(ha.condition().health()).isEqualTo(Health.DEGRADED);
        ha.failed("e2", Role.ETCD, "health", "refused");
        assertThat(ha.condition().health()).isEqualTo(Health.DOWN);
    }

    @Test
    void onlyWhatBrokeIsWorse() {
        assertThat(Health.WAITING_FOR_CNI.isWorseThan(Health.HEALTHY)).isFalse();
        assertThat(Health.DEGRADED.isWorseThan(Health.WAITING_FOR_CNI)).isTrue();
        assertThat(Health.DOWN.isWorseThan(Health.DEGRADED)).isTrue();
        assertThat(Health.DEGRADED.isWorseThan(Health.DEGRADED)).isFalse();
    }

    private static WatchedProbe probe(String name, ProbeState state, int sinceSeconds) {
        return new WatchedProbe(
                name,
                state,
                Duration.ofSeconds(sinceSeconds),
                0,
                "",
                Duration.ZERO,
                ProbeDetails.NONE);
    }
}
