package io.davit.cli.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.controller.Specs;
import io.davit.controller.model.spec.VersionNotes;
import io.davit.controller.plan.step.AgentWork.Disposal;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.server.api.PlanMessages;
import io.davit.proto.operator.v1.Plan;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PlanSummaryTest {

    /** Returns the default output, with the padding of columns reduced to two spaces. */
    private static String summary(Plan plan) {
        return PlanText.of(plan, false).replaceAll(" {2,}", "  ");
    }

    @Test
    void aNewClusterFitsOneScreenAndItsStepsFollowOnRequest() throws IOException {
        var plan = RealPlans.of(RealPlans.fresh(RealPlans.haExample()));

        assertThat(summary(plan))
                .startsWith(
                        """
                        Cluster ha, generation 1

                        Downtime:  none
                        Data loss:  none

                        + Create  cluster  ha
                          3 etcd members  e1, e2, e3
                          2 load balancers  e1, e2
                          3 servers  s1, s2, s3
                          2 workers  w1, w2

                        New hosts\
                        """)
                .endsWith(" on 8 hosts. Add --verbose to see every step and diff.\n")
                .doesNotContain("write ");
        assertThat(summary(plan).lines()).hasSizeLessThan(24);
        assertThat(PlanText.of(plan, true)).contains("+ write /etc/etcd/etcd.yaml");
    }

    @Test
    void aRemovalNamesItsDataLossFirstAndShowsItsFewSteps() throws IOException {
        String spec = RealPlans.haExample();

        assertThat(summary(RealPlans.change(spec, spec.replaceAll(".*name: w2.*\n", ""))))
                .containsSubsequence(
                        "Downtime:  Pods are evicted (w2)\n",
                        "Data loss:  emptyDir and ephemeral volumes of evicted Pods (w2)\n",
                        "the local K3s data, such as container images (w2)\n",
                        "- Remove  1 worker  w2\n",
                        "- drain node w2")
                .doesNotContain("server  w2", "~ Change", "--verbose");
    }

    @Test
    void anUpgradeListsChangesAndRestartsByRole() {
        assertThat(summary(RealPlans.change(Specs.HA, Specs.HA.replace("v1.34.1", "v1.34.2"))))
                .containsSubsequence(
                        "Downtime:  none",
                        "~ Change  3 servers  s1, s2, s3: ",
                        "! Restart  3 servers  s1, s2, s3\n  2 workers  w1, w2\n")
                .doesNotContain("+ Create", "etcd member  ", "load balancers  ");
    }

    @Test
    void theRestartOfTheOnlyServerIsDowntime() {
        var plan = RealPlans.change(Specs.SMALL, Specs.SMALL.replace("v1.34.1", "v1.34.2"));

        assertThat(summary(plan)).containsPattern("Downtime:  .*API.* \\(s1\\)\n");
    }

    @Test
    void theRebootOfTheOnlyServerIsDowntime() {
        var bench = RealPlans.running(Specs.SMALL);
        bench.allowDowntime = true;
        bench.reboot = Optional.of(new Intent.Reboot(Map.of("s1", "boot-0")));

        assertThat(summary(RealPlans.of(bench)))
                .contains("the Kubernetes API is unavailable", "! Reboot  1 host  s1\n");
    }

    @Test
    void removingTheClusterIsDowntimeAndDataLoss() {
        var bench = RealPlans.running(Specs.HA);
        bench.takeDown = Optional.of(Disposal.DESTROY);

        assertThat(summary(RealPlans.of(bench)))
                .contains(
                        "Downtime:  the cluster and all its Pods stop permanently",
                        "the etcd database with all Kubernetes objects (",
                        "- Remove  cluster  ");
    }

    @Test
    void tenThousandHostsFitOneScreenAndNoProblemIsHidden() {
        var plan = Plan.newBuilder().setCluster("big");
        for (int i = 1; i <= 10_000; i++) {
            String host = "w" + i;
            plan.addNewBindingsBuilder().setHost(host);
            plan.addStepsBuilder()
                    .setHost(host)
                    .setRole("worker")
                    .setKind("EnsureService")
                    .setTitle("start k3s-agent")
                    .setEffect("start")
                    .setCheck(i == 9_000 ? "would fail: disk full" : "");
            plan.addWarnings(host + ": swap is on");
            plan.addBlockersBuilder().setHost(host).setCause(i == 7_000 ? "rare" : "common");
        }

        String summary = summary(plan.build());

        assertThat(summary.lines()).hasSizeLessThan(25).allMatch(line -> line.length() <= 80);
        assertThat(summary)
                .contains(
                        "+ Create  10000 workers  w1, w2 and 9998 more\n",
                        "and 9997 more (--verbose lists all)\n",
                        "warning: w1, w2 and 9998 more: swap is on\n",
                        "w9000: start k3s-agent: disk full\n",
                        "w1, w2 and 9997 more: common\n",
                        "w7000: rare\n");
        assertThat(PlanText.of(plan.build(), true))
                .contains("  w10000\n", "w10000: swap is on")
                .contains("w10000: common");
    }

    @Test
    void aNewServerWithTheWorkerRoleIsAlsoListedAsAWorker() throws IOException {
        String spec =
                RealPlans.haExample().replaceFirst("\\[control-plane]", "[control-plane, worker]");

        var bench = RealPlans.fresh(spec);
        var preview =
                PlanMessages.plan(
                        bench.plan(), Map.of(), List.of(), bench.spec.cluster(), VersionNotes.NONE);

        assertThat(summary(preview)).contains("3 workers  w1, w2, s1\n");
    }

    @Test
    void aReplacedServerKeepsItsWorkerRole() {
        var plan = Plan.newBuilder();
        plan.addNewBindingsBuilder().setHost("vm3");
        plan.addRemovalsBuilder().setHost("vm3").addRoles("control-plane").addRoles("worker");
        plan.addStepsBuilder()
                .setHost("vm3")
                .setRole("control-plane")
                .setKind("EnsureService")
                .setEffect("start");

        assertThat(summary(plan.build()))
                .contains("+ Create  1 server  vm3\n  1 worker  vm3\n- Remove");
    }

    @Test
    void aLongWarningHasOneSentencePerLine() {
        String sentence = "Make sure that the machine at 192.0.2.1 is powered off.";
        var plan =
                Plan.newBuilder()
                        .addWarnings("w1: it is offline. " + sentence + " " + sentence)
                        .addWarnings("w2: swap is on. Turn it off.");

        assertThat(PlanText.of(plan.build()))
                .contains(
                        "warning: w1: it is offline.\n  " + sentence + "\n  " + sentence + "\n",
                        "warning: w2: swap is on. Turn it off.\n");
    }

    @Test
    void aRemovedFieldIsMarked() {
        var plan = Plan.newBuilder();
        plan.addChangesBuilder().setPath("hosts[w1].address").setOldValue("192.0.2.1");

        assertThat(PlanText.of(plan.build())).contains("192.0.2.1 → (removed)");
    }
}
