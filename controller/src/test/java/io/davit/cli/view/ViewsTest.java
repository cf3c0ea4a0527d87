package io.davit.cli.view;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Timestamp;
import io.davit.proto.operator.v1.BindingView;
import io.davit.proto.operator.v1.Blocker;
import io.davit.proto.operator.v1.ClusterStatus;
import io.davit.proto.operator.v1.HostStatus;
import io.davit.proto.operator.v1.Plan;
import io.davit.proto.operator.v1.PlannedStep;
import io.davit.proto.operator.v1.Problem;
import io.davit.proto.operator.v1.RoleStatus;
import io.davit.proto.operator.v1.StatusResponse;
import io.davit.proto.operator.v1.VersionsResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

class ViewsTest {

    private static PlannedStep.Builder step(
            String host, String role, String kind, String what, String effect) {
        return PlannedStep.newBuilder()
                .setId(host + "/" + role + "/" + what)
                .setHost(host)
                .setRole(role)
                .setKind(kind)
                .setWhat(what)
                .setTitle(kind.equals("EnsureService") ? effect + " " + what : "write " + what)
                .setReason("not there")
                .setEffect(effect);
    }

    @Test
    void anEmptyPlanSaysSo() {
        assertThat(PlanText.of(Plan.newBuilder().setCluster("small").setGeneration(2).build()))
                .isEqualTo(
                        "Cluster small, generation 2\n"
                                + "Nothing to do: the cluster matches the spec.\n");
    }

    @Test
    void aPlanTellsWhereItsVersionsComeFrom() {
        var plan =
                Plan.newBuilder()
                        .setCluster("small")
                        .setGeneration(1)
                        .setK3SVersion("v1.34.1+k3s1")
                        .setK3SVersionNote("newest stable on 2026-11-23")
                        .setEtcdVersion("3.5.16");
        assertThat(PlanText.of(plan.build()).lines().skip(1).findFirst())
                .contains("K3s v1.34.1+k3s1 (newest stable on 2026-11-23), etcd 3.5.16");
    }

    @Test
    void versionsTellTheirSourcesAndAges() {
        var answer =
                VersionsResponse.newBuilder().setNow(Timestamp.newBuilder().setSeconds(10_000));
        answer.addChannelsBuilder()
                .setName("stable")
                .setK3SVersion("v1.34.1+k3s1")
                .setEtcdVersion("3.6.14");
        answer.addChannelsBuilder().setName("v1.34").setK3SVersion("v1.34.1+k3s1");
        answer.addMinorsBuilder().setMinor("v1.34").setNewest("v1.34.1+k3s1").setReleases(2);
        answer.addSourcesBuilder()
                .setKind("channel server")
                .setPlace("https://c.example.test")
                .setAnsweredAt(Timestamp.newBuilder().setSeconds(8_200));
        answer.addSourcesBuilder()
                .setKind("list of releases")
                .setPlace("https://r.example.test")
                .setAnsweredAt(Timestamp.newBuilder().setSeconds(400))
                .setFailure("https://r.example.test answered 503");
        assertThat(VersionsText.of(answer.build()))
                .isEqualTo(
                        """
                        CHANNEL  K3S           ETCD
                        stable   v1.34.1+k3s1  3.6.14

                        MINOR  NEWEST        ETCD  RELEASES
                        v1.34  v1.34.1+k3s1  -     2

                        from the channel server https://c.example.test, checked 30m ago
                        ! cannot query the list of releases https://r.example.test: \
                        https://r.example.test answered 503; last checked 2h ago
                        """);
        assertThat(VersionsText.of(VersionsResponse.getDefaultInstance()))
                .startsWith("no source of version information");
    }

    @Test
    void aPlanTellsHostsDiffsBlockersAndCounts() {
        var plan =
                Plan.newBuilder()
                        .setCluster("small")
                        .setGeneration(1)
                        .addNewBindings(
                                BindingView.newBuilder()
                                        .setHost("e1")
                                        .setAddress("198.18.0.11")
                                        .setHostId("ab")
                                        .setFingerprintWords("lusab babad"))
                        .addSteps(
                                step("e1", "etcd", "WriteFile", "etcd.config", "change")
                                        .setDiff("-a\n+b"))
                        .addSteps(
                                step("e1", "etcd", "EnsureService", "etcd", "restart")
                                        .setDowntime("etcd is away"))
                        .addBlockers(
                                Blocker.newBuilder()
                                        .setHost("e2")
                                        .setRole("etcd")
                                        .setCause("port 2379 is taken")
                                        .setRemedy("free it"))
                        .build();
        assertThat(PlanText.of(plan))
                .isEqualTo(
                        """
                        Cluster small, generation 1

                        Downtime:   etcd is away (e1)
                        Data loss:  unknown until the problems that block the apply are fixed

                        ! Restart  1 etcd member  e1

                        New hosts (compare each fingerprint with `davit-agent fingerprint` on the host)
                          e1  198.18.0.11  ab  lusab babad

                        Apply is blocked:
                          e2 etcd: port 2379 is taken
                            → free it

                        2 steps on 1 host:

                        e1
                          ~ write etcd.config  (not there)
                              | -a
                              | +b
                          ! restart etcd  (not there)
                              downtime: etcd is away

                        Apply is blocked; the reasons are listed above the steps.
                        """);
    }

    /** Before the steps, of which there are hundreds. */
    @Test
    void anUpgradeIsToldFirst() {
        var plan =
                Plan.newBuilder()
                        .setCluster("small")
                        .setGeneration(2)
                        .addOutline("k3s v1.33.2+k3s1 → v1.34.1+k3s1")
                        .addOutline("  1. files to 1 host")
                        .addSteps(
                                step(
                                                "w1",
                                                "worker",
                                                "FetchArtifact",
                                                "k3s v1.34.1+k3s1 (amd64)",
                                                "none")
                                        .setTitle("download K3s v1.34.1+k3s1"))
                        .build();
        assertThat(PlanText.of(plan))
                .isEqualTo(
                        """
                        Cluster small, generation 2

                        Downtime:   none
                        Data loss:  none

                        Upgrade
                          k3s v1.33.2+k3s1 → v1.34.1+k3s1
                            1. files to 1 host

                        1 step on 1 host:

                        w1
                          + download K3s v1.34.1+k3s1  (not there)
                        """);
    }

    @Test
    void whatMayBreakIsToldWithWhatToDo() {
        var asked =
                Blocker.newBuilder()
                        .setRole("control-plane")
                        .setCause("clients asked for cronjobs of batch/v1beta1")
                        .setRemedy("bring them to batch/v1");
        var plan =
                Plan.newBuilder()
                        .addConcerns(asked.setHost("s1"))
                        .addConcerns(asked.setHost("s2"))
                        .build();
        assertThat(PlanText.of(plan))
                .endsWith(
                        """

                        This change may break workloads or clients:
                          s1, s2 control-plane: clients asked for cronjobs of batch/v1beta1
                            → bring them to batch/v1
                        """);
        assertThat(PlanText.of(Plan.getDefaultInstance())).doesNotContain("may break");
    }

    private static Blocker missing(String host, String role) {
        return Blocker.newBuilder()
                .setHost(host)
                .setRole(role)
                .setStep(host + "/" + role + "/artifact.etcd")
                .setCause("cannot find etcd 3.6.99 for amd64")
                .setRemedy("check the version")
                .build();
    }

    @Test
    void oneCauseOnSeveralHostsIsOneProblem() {
        assertThat(
                        PlanText.blockers(
                                List.of(
                                        missing("e1", "etcd"),
                                        Blocker.newBuilder().setHost("w1").setCause("away").build(),
                                        missing("e2", "etcd"),
                                        missing("e3", "etcd"))))
                .isEqualTo(
                        """
                          e1, e2, e3 etcd: cannot find etcd 3.6.99 for amd64
                            → check the version
                          w1: away
                        """);
        assertThat(
                        PlanText.blockers(
                                List.of(missing("s1", "control-plane"), missing("w1", "worker"))))
                .startsWith("  s1, w1: cannot find");
    }

    /** What was, belongs to davit why and davit events. */
    @Test
    void aRoleThatIsWellSaysNothingOfItsLastFailure() {
        var status =
                StatusResponse.newBuilder()
                        .setAskedAt(Timestamp.newBuilder().setSeconds(1_000))
                        .addClusters(
                                ClusterStatus.newBuilder()
                                        .setName("small")
                                        .addHosts(
                                                HostStatus.newBuilder()
                                                        .setName("e1")
                                                        .addRoleStatus(
                                                                RoleStatus.newBuilder()
                                                                        .setRole("etcd")
                                                                        .setOk(true)
                                                                        .setLastError(
                                                                                "unit etcd is"
                                                                                    + " inactive")
                                                                        .setLastErrorAt(
                                                                                Timestamp
                                                                                        .newBuilder()
                                                                                        .setSeconds(
                                                                                                990)))));
        assertThat(StatusText.of(status.build())).contains(" ok\n").doesNotContain("inactive");
    }

    @Test
    void aProblemNamesItsPlace() {
        var problem =
                Problem.newBuilder()
                        .setFile("cluster.yaml")
                        .setLine(14)
                        .setColumn(12)
                        .setPath("hosts[2].roles[0]")
                        .setMessage("unknown role \"worke\"; did you mean \"worker\"?");
        assertThat(PlanText.problems(List.of(problem.build())))
                .isEqualTo(
                        "cluster.yaml:14:12  hosts[2].roles[0]: unknown role \"worke\"; did you"
                                + " mean \"worker\"?\n");
    }

    @Test
    void whatAHostSaysCannotMoveTheCursor() {
        assertThat(SafeText.of("v1\u001b[2Jx\u0007\n→ ok\u202e"))
                .isEqualTo("v1\\u001b[2Jx\\u0007\n→ ok\\u202e");
    }
}
