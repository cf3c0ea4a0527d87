package io.davit.controller.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Timestamp;
import io.davit.cli.view.WhyText;
import io.davit.controller.cluster.status.Finding.NotAsApplied;
import io.davit.controller.cluster.status.Finding.RoleNotOk;
import io.davit.controller.cluster.status.Finding.VirtualIpMisplaced;
import io.davit.controller.cluster.status.KnownCauses;
import io.davit.controller.cluster.status.RoleHealth;
import io.davit.controller.cluster.status.RoleHealth.State;
import io.davit.controller.model.spec.Role;
import io.davit.proto.operator.v1.Finding;
import io.davit.proto.operator.v1.WhyResponse;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WhyTest {

    private static final Timestamp NOW = Timestamp.newBuilder().setSeconds(1_000).build();

    private final WhyMessages messages = new WhyMessages(KnownCauses.compiledIn());

    private static String text(Finding... findings) {
        return WhyText.of(
                WhyResponse.newBuilder()
                        .setSummary("host e1 of cluster small is connected, its roles are not ok")
                        .addAllFindings(List.of(findings))
                        .setNow(NOW)
                        .build());
    }

    @Test
    void aRoleThatIsNotOkIsToldWithProbeLogCauseAndRemedy() {
        var role = new RoleHealth(Role.ETCD, State.NOT_OK, "health", "exit code 1");
        var finding =
                messages.role(
                        new RoleNotOk("e1", role, Optional.of(Instant.ofEpochSecond(930))),
                        List.of("started", "write: no space left on device"));
        assertThat(finding.getProbe()).isEqualTo("health");
        assertThat(text(finding))
                .isEqualTo(
                        """
                        host e1 of cluster small is connected, its roles are not ok

                        e1 etcd: unhealthy for 70s
                          health: exit code 1
                          | started
                          | write: no space left on device
                          cause: a file system is full
                          → free up space or enlarge the file system \
                        (docs/alerts.md#davitdisknearlyfull); the services then restart automatically
                        """);
    }

    @Test
    void whatIsWrongBesideTheRolesIsToldOfItsHost() {
        var drift = messages.problem(new NotAsApplied("w10", List.of("write-file a")));
        assertThat(drift.getHost()).isEqualTo("w10");
        assertThat(drift.getError())
                .isEqualTo("w10 has drifted from the applied spec: write-file a");
        assertThat(drift.getCause()).contains("changed outside Davit");
        assertThat(drift.getRemedy()).contains("davit plan -f FILE");
        assertThat(messages.problem(new VirtualIpMisplaced("198.18.0.100", List.of())).getHost())
                .isEmpty();
    }

    private Finding unhealthy(String host, Role role, String error, String... log) {
        var health = new RoleHealth(role, State.NOT_OK, "", error);
        return messages.role(new RoleNotOk(host, health, Optional.empty()), List.of(log));
    }

    @Test
    void oneCauseIsReportedOnceWithAllItsHosts() {
        String zap = "{\"level\":\"warn\",\"ts\":\"2026-11-23T12:00:01.5Z\",\"msg\":\"no leader\"}";

        assertThat(
                        text(
                                unhealthy("e1", Role.ETCD, "etcdserver: no leader", zap),
                                unhealthy("w1", Role.WORKER, "something new"),
                                unhealthy("e2", Role.ETCD, "etcdserver: no leader", zap),
                                unhealthy("s1", Role.CONTROL_PLANE, "500: etcd failed"),
                                unhealthy("w2", Role.WORKER, "something else")))
                .endsWith(
                        """

                        e1, e2 etcd: unhealthy
                          etcdserver: no leader
                        s1 control-plane: unhealthy
                          500: etcd failed
                          log of e1:
                          | 2026-11-23T12:00:01Z warn no leader
                          cause: etcd has no quorum, or responds too slowly
                          → find the unhealthy members with `davit status`; start them, and check \
                        their disks

                        w1 worker: unhealthy
                          something new

                        w2 worker: unhealthy
                          something else
                        """);
    }

    @Test
    void manyHostsWithOneCauseTakeAFewLines() {
        var findings =
                IntStream.rangeClosed(1, 300)
                        .mapToObj(i -> unhealthy("w" + i, Role.WORKER, "w" + i + ": i/o timeout"))
                        .toArray(Finding[]::new);

        assertThat(text(findings))
                .containsOnlyOnce("cause: ")
                .contains("w6, w7 and 293 more: the same cause")
                .hasLineCount(15);
    }

    @Test
    void theRemedyForOneHostCanBePasted() {
        assertThat(
                        text(
                                unhealthy(
                                        "e3",
                                        Role.ETCD,
                                        "connection refused",
                                        "panic: failed to open database")))
                .contains("is damaged", "→ run `davit repair e3`");
    }

    @Test
    void whereNothingIsWrongThatIsSaid() {
        assertThat(text()).endsWith("No problems found.\n");
    }

    @Test
    void theSummaryOfAHostNamesItsUnhealthyRoles() {
        var etcd = new RoleHealth(Role.ETCD, RoleHealth.State.OK, "", "");
        var worker = new RoleHealth(Role.WORKER, RoleHealth.State.NOT_OK, "", "");

        assertThat(Explanations.rolesSummary(List.of(etcd))).isEqualTo("its roles are healthy");
        assertThat(Explanations.rolesSummary(List.of(etcd, worker)))
                .isEqualTo("unhealthy roles: worker");
    }
}
