package io.davit.controller.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.cli.view.StatusText;
import io.davit.common.ProbeDetails;
import io.davit.controller.Specs;
import io.davit.controller.cluster.status.TestReadings;
import io.davit.controller.fleet.health.HostHealth;
import io.davit.controller.fleet.health.HostHealth.CertificateLife;
import io.davit.controller.fleet.health.HostHealth.FileSystem;
import io.davit.controller.fleet.health.ProbeState;
import io.davit.controller.fleet.health.WatchedProbe;
import io.davit.controller.model.spec.Role;
import io.davit.controller.security.access.Answers;
import io.davit.proto.operator.v1.StatusResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What operators read of a cluster's condition. */
class StatusMessagesTest {

    private final TestReadings small = TestReadings.of(Specs.SMALL);
    private final TestReadings ha = TestReadings.of(Specs.HA);

    private static String text(TestReadings readings) {
        return StatusText.of(
                StatusResponse.newBuilder()
                        .addClusters(StatusMessages.cluster(readings.read()))
                        .setAskedAt(Answers.timestamp(TestReadings.NOW))
                        .build());
    }

    @Test
    void whoHasToInstallACniIsToldHow() {
        assertThat(text(small.waitingForCni("w2", Role.WORKER)))
                .contains("small  WaitingForCNI  generation 1")
                .containsPattern("w2 .* worker +- +WaitingForCNI no CNI")
                .contains("→ davit kubeconfig small --merge --use")
                .contains("cilium install")
                .contains("198.19.0.0/17")
                .contains("→ `davit status small` reports healthy")
                .doesNotContain("davit why");
    }

    @Test
    void aRoleThatIsNotOkIsToldWithItsProbe() {
        assertThat(text(ha.failed("e2", Role.LOAD_BALANCER, "backends", "none is up")))
                .contains("ha  degraded  generation 1")
                .containsPattern("load-balancer +- +UNHEALTHY backends: none is up")
                .contains("→ for causes and remedies: davit why ha");
    }

    @Test
    void deprecatedFieldsRepeatTheNewOnes() {
        ha.watched("e1", Role.ETCD, probe("health", ProbeState.OK, 300, "", 0));
        var status = StatusMessages.cluster(ha.virtualIpOn("e1", "e2").read());

        assertThat(status.getProblemsList()).containsExactly(status.getFindings(0).getError());
        var etcd = status.getHosts(0).getRoleStatus(0);
        assertThat(etcd.getStanding()).isEqualTo(etcd.getState()).isEqualTo("ok");
        assertThat(etcd.getProbes(0).getStanding()).isEqualTo("ok");
    }

    @Test
    void whoHasTheVirtualIpIsTold() {
        assertThat(text(ha)).containsPattern("endpoint .*, virtual IP on e1\n");
        assertThat(text(ha.virtualIpOn("e1", "e2")))
                .contains("! the virtual IP 198.18.0.100 is on 2 hosts: e1, e2");
    }

    @Test
    void aRoleIsToldWithWhatItsHostWatched() {
        small.watched(
                "e1",
                Role.ETCD,
                probe("health", ProbeState.OK, 300, "connection refused", 320),
                probe("numbers", ProbeState.OK, 9_000, "", 0));
        assertThat(text(small))
                .as("its last failure is history")
                .containsPattern("e1 .* 10s ago +etcd +5m +ok *\n");
        small.failed("e1", Role.ETCD, "health", "connection refused")
                .watched(
                        "e1",
                        Role.ETCD,
                        probe("health", ProbeState.FAILED, 60, "connection refused", 1));
        assertThat(text(small)).containsPattern("etcd +70s +UNHEALTHY health: connection refused");
    }

    @Test
    void extremesAreToldWithTheirHost() {
        var life =
                new CertificateLife("etcd", "etcd.peer", TestReadings.NOW.plus(Duration.ofDays(3)));
        var disk = new FileSystem("/var/lib/etcd", 1 << 30, 50 << 20);
        var report = new HostHealth(Map.of(), List.of(disk), 0, 0, List.of(life));
        assertThat(text(small.report("e1", report, TestReadings.AGE)))
                .contains("! /var/lib/etcd on e1 has only 50 of 1024 MiB free")
                .contains("! certificate etcd.peer on e1 expires in 3 days")
                .contains(
                        "oldest health report: 10s ago (e1); next certificate to expire: etcd.peer"
                                + " on e1, in 3d");
    }

    private static WatchedProbe probe(
            String name, ProbeState state, int since, String error, int errorAge) {
        return new WatchedProbe(
                name,
                state,
                Duration.ofSeconds(since),
                0,
                error,
                Duration.ofSeconds(errorAge),
                ProbeDetails.NONE);
    }
}
