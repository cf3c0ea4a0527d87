package io.davit.controller.cluster.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.controller.cluster.accepted.VersionDocuments;
import io.davit.controller.model.spec.Problem;
import io.davit.controller.model.spec.VersionNotes;
import io.davit.controller.security.audit.Actor;
import io.davit.controller.security.audit.AuditRow;
import io.davit.controller.state.store.Table;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clusters whose specs leave their versions to Davit, while channels move. */
@Timeout(120)
class ChosenVersionsTest {

    private final ClusterBench bench = new ClusterBench();

    ChosenVersionsTest() throws IOException {}

    @BeforeEach
    void publish() {
        bench.server.channel("stable", "v1.34.1+k3s1");
        bench.server.releases("v1.34.2+k3s1", "v1.34.1+k3s1", "v1.33.5+k3s1");
    }

    @AfterEach
    void stop() {
        bench.close();
    }

    private void theChannelMoves() {
        bench.server.channel("stable", "v1.34.2+k3s1");
        bench.clock.advance(Duration.ofHours(2));
    }

    private String versions(ClusterLifecycle.Planned planned) {
        return planned.spec().k3sVersion() + " and etcd " + planned.spec().etcdVersion();
    }

    private List<AuditRow> audited(String method) {
        return bench.records.all(new Table<>("audit", AuditRow.class)).stream()
                .map(row -> row.value())
                .filter(row -> row.method().equals(method))
                .toList();
    }

    @Test
    void theFirstPlanChoosesTheNewestStableOnceAndSaysSo() throws Exception {
        var planned = bench.planned(ClusterBench.BARE);
        assertThat(versions(planned)).isEqualTo("v1.34.1+k3s1 and etcd 3.6.14");
        assertThat(planned.notes())
                .isEqualTo(
                        new VersionNotes(
                                "newest stable on 2026-11-23",
                                "the default for K3s v1.34",
                                List.of()));
        bench.planned(ClusterBench.BARE);
        assertThat(audited("davit.operator.v1.Clusters/Plan"))
                .singleElement()
                .satisfies(row -> assertThat(row.target()).isEqualTo("cluster/small"));
    }

    @Test
    void applyDoesWhatThePlanShowedAlthoughTheChannelMovedBetween() throws Exception {
        var seen = bench.planned(ClusterBench.BARE);
        theChannelMoves();
        assertThat(bench.apply(ClusterBench.BARE, seen))
                .isInstanceOf(ClusterLifecycle.Started.class);
        assertThat(bench.clusters.load("small").spec().cluster().k3sVersion().toString())
                .isEqualTo("v1.34.1+k3s1");
        bench.idle();
    }

    @Test
    void aMovedChannelChangesNoAcceptedCluster() throws Exception {
        bench.apply(ClusterBench.BARE, bench.planned(ClusterBench.BARE));
        bench.idle();
        theChannelMoves();
        bench.clock.advance(Duration.ofDays(400));
        var again = bench.planned(ClusterBench.BARE);
        assertThat(versions(again)).isEqualTo("v1.34.1+k3s1 and etcd 3.6.14");
        assertThat(again.changes()).isEmpty();
        assertThat(again.notes().k3s()).isEqualTo("unchanged from the accepted spec");
        String named =
                ClusterBench.BARE.replace(
                        "  network:", "  k3s: {version: v1.34.1+k3s1}\n  network:");
        assertThat(bench.planned(named).changes()).as("written down, it is the same").isEmpty();
    }

    private static String withK3s(String version) {
        return ClusterBench.BARE.replace(
                "  network:", "  k3s: {version: " + version + "}\n  network:");
    }

    @Test
    void aChannelInTheSpecIsResolvedOnceAndDoesNotUpgradeTheCluster() throws Exception {
        bench.apply(withK3s("stable"), bench.planned(withK3s("stable")));
        bench.idle();
        theChannelMoves();

        var again = bench.planned(withK3s("stable"));

        assertThat(versions(again)).isEqualTo("v1.34.1+k3s1 and etcd 3.6.14");
        assertThat(again.changes()).isEmpty();
    }

    @Test
    void aMinorVersionKeepsItsPatchAndAnotherMinorVersionUpgrades() throws Exception {
        var first = bench.planned(withK3s("1.33"));
        assertThat(first.spec().k3sVersion()).hasToString("v1.33.5+k3s1");
        bench.apply(withK3s("1.33"), first);
        bench.idle();
        bench.server.releases("v1.34.2+k3s1", "v1.33.6+k3s1", "v1.33.5+k3s1");
        bench.clock.advance(Duration.ofHours(2));

        assertThat(bench.planned(withK3s("1.33")).changes()).isEmpty();
        assertThat(bench.planned(withK3s("v1.34")).spec().k3sVersion()).hasToString("v1.34.2+k3s1");
    }

    @Test
    void aFileThatStopsNamingItsVersionsKeepsThem() throws Exception {
        String named =
                ClusterBench.BARE.replace(
                        "  network:",
                        "  k3s: {version: v1.33.5+k3s1}\n  etcd: {version: 3.5.16}\n  network:");
        var first = bench.planned(named);
        assertThat(first.notes().warnings()).singleElement().asString().contains("3.5.33");
        bench.apply(named, first);
        bench.idle();
        var bare = bench.planned(ClusterBench.BARE);
        assertThat(versions(bare)).isEqualTo("v1.33.5+k3s1 and etcd 3.5.16");
        assertThat(bare.changes()).isEmpty();
    }

    @Test
    void aPlanOfLastMonthBindsNobody() throws Exception {
        bench.planned(ClusterBench.BARE);
        theChannelMoves();
        assertThat(versions(bench.planned(ClusterBench.BARE))).startsWith("v1.34.1+k3s1");
        bench.clock.advance(Duration.ofDays(8));
        assertThat(versions(bench.planned(ClusterBench.BARE))).startsWith("v1.34.2+k3s1");
    }

    @Test
    void aPlanOfSomebodyWhoMayOnlyLookKeepsNothingAndShowsTheSame() throws Exception {
        var viewer = new Actor("operator/vic", "viewer", "198.18.0.1");
        var seen = (ClusterLifecycle.Planned) bench.planAs(viewer, ClusterBench.BARE);
        assertThat(bench.records.all(VersionDocuments.CHOSEN)).isEmpty();
        assertThat(audited("davit.operator.v1.Clusters/Plan")).isEmpty();
        assertThat(versions(seen)).isEqualTo("v1.34.1+k3s1 and etcd 3.6.14");

        bench.planned(ClusterBench.BARE);
        theChannelMoves();
        assertThat(versions((ClusterLifecycle.Planned) bench.planAs(viewer, ClusterBench.BARE)))
                .as("what a maintainer's plan chose")
                .isEqualTo("v1.34.1+k3s1 and etcd 3.6.14");
    }

    @Test
    void aControllerThatOnlyLooksKeepsNothingOfAnybodysPlan() throws Exception {
        try (var adopting = new ClusterBench(true)) {
            adopting.server.channel("stable", "v1.34.1+k3s1");
            adopting.server.releases("v1.34.1+k3s1");
            var seen = adopting.planned(ClusterBench.BARE);
            assertThat(versions(seen)).isEqualTo("v1.34.1+k3s1 and etcd 3.6.14");
            assertThat(adopting.records.all(VersionDocuments.CHOSEN)).isEmpty();
        }
    }

    @Test
    void anotherK3sBeforeAcceptanceGetsItsOwnEtcd() throws Exception {
        bench.planned(ClusterBench.BARE);
        String other =
                ClusterBench.BARE.replace(
                        "  network:", "  k3s: {version: v1.30.4+k3s1}\n  network:");
        bench.server.releases("v1.34.1+k3s1", "v1.30.4+k3s1");
        bench.clock.advance(Duration.ofHours(2));
        assertThat(versions(bench.planned(other))).isEqualTo("v1.30.4+k3s1 and etcd 3.5.33");
    }

    @Test
    void whatCannotBeChosenIsAProblemAndNothingIsKept() throws Exception {
        bench.server.broken(true);
        var invalid = (ClusterLifecycle.Invalid) bench.plan(ClusterBench.BARE);
        assertThat(invalid.problems())
                .singleElement()
                .satisfies(problem -> {
                    assertThat(problem.path()).isEqualTo("k3s.version");
                    assertThat(problem.message()).contains("/channels answered 503");
                    assertThat(problem.remedy())
                            .isEqualTo("set k3s.version to an exact version, such as v1.34.1+k3s1");
                });
        String typo = ClusterBench.BARE.replace("roles: [worker]}", "roles: [worke]}");
        bench.server.broken(false);
        bench.clock.advance(Duration.ofMinutes(2));
        assertThat(bench.plan(typo)).isInstanceOf(ClusterLifecycle.Invalid.class);
        assertThat(bench.records.all(VersionDocuments.CHOSEN)).isEmpty();
    }

    @Test
    void anUnpublishedVersionIsRefusedWithTheNearestOnes() throws Exception {
        String typo =
                ClusterBench.BARE.replace(
                        "  network:", "  k3s: {version: v1.34.12+k3s1}\n  network:");
        assertThat(((ClusterLifecycle.Invalid) bench.plan(typo)).problems())
                .singleElement()
                .extracting(Problem::code, Problem::remedy)
                .containsExactly(
                        "unknown-k3s-version",
                        "the closest versions are v1.34.2+k3s1, v1.34.1+k3s1, v1.33.5+k3s1; `davit"
                                + " versions` lists more");
    }
}
