package io.davit.controller.cluster.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.davit.cli.view.PlanText;
import io.davit.common.HostId;
import io.davit.common.ProbeDetails.LocalPath;
import io.davit.common.ProbeDetails.PersistentVolume;
import io.davit.controller.Specs;
import io.davit.controller.cluster.change.ClusterLifecycle.Answer;
import io.davit.controller.cluster.change.ClusterLifecycle.AsksFirst;
import io.davit.controller.cluster.change.ClusterLifecycle.Refused;
import io.davit.controller.cluster.change.ClusterLifecycle.Started;
import io.davit.controller.plan.material.CredentialRotation;
import io.davit.controller.plan.step.AgentWork.Disposal;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.plan.step.LocalVolume;
import io.davit.controller.plan.step.LocalVolume.Fate;
import io.davit.controller.plan.step.Plan;
import io.davit.controller.server.api.PlanMessages;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Worker w2 has a Retain volume, and leaves the cluster in every possible way. */
class VolumesTest {

    private static final String DB = "/var/lib/rancher/k3s/storage/pvc-1_shop_db";
    private static final String WITHOUT_W2 = Specs.SMALL.replaceAll(".*name: w2.*\n", "");
    private static final Approval KEEP = Approval.of(true);
    private static final Approval ERASE = KEEP.erasingVolumes(true);

    private ClusterBench bench;
    private HostId w2;

    @BeforeEach
    void bringUp() throws Exception {
        bench = new ClusterBench();
        bench.apply(Specs.SMALL, bench.planned(Specs.SMALL));
        bench.idle();
        w2 = bench.clusters.load("small").bindings().host("w2").orElseThrow();
        onDisk(DB, LocalPath.Kind.VOLUME);
        inApi("pvc-1", DB, "w2");
    }

    @AfterEach
    void stop() {
        bench.close();
    }

    private void onDisk(String path, LocalPath.Kind kind) {
        bench.fleet().store(w2, new LocalPath(path, kind, 3 << 20, false));
    }

    private void inApi(String name, String path, String node) {
        bench.fleet()
                .api()
                .volumes
                .add(new PersistentVolume(name, path, node, "shop/db", "Retain", "1Gi", false));
    }

    private Answer apply(
            String yaml, Approval approval, Set<String> removals, String digest, String... replaced)
            throws InterruptedException {
        return bench.lifecycle.run(
                ClusterBench.ANN,
                new ApplySpec(
                        yaml.getBytes(StandardCharsets.UTF_8),
                        approval,
                        removals,
                        CredentialRotation.NONE,
                        Set.of(replaced),
                        digest,
                        ""));
    }

    private Answer ask(String yaml, Approval approval) throws InterruptedException {
        return apply(yaml, approval, Set.of(), "");
    }

    private static Plan plan(Answer answer) {
        assertThat(answer).isInstanceOf(AsksFirst.class);
        return ((AsksFirst) answer).plan();
    }

    private static Blocker refusal(Answer answer) {
        assertThat(answer).isInstanceOf(Refused.class);
        assertThat(((Refused) answer).why()).hasSize(1);
        return ((Refused) answer).why().getFirst();
    }

    private static Set<String> ids(Plan plan) {
        return plan.removals().stream().map(it -> it.hostId().value()).collect(Collectors.toSet());
    }

    /** Does what --yes does, and returns the plan that was shown. */
    private Plan carryOut(String yaml, Approval approval) throws InterruptedException {
        Plan plan = plan(ask(yaml, approval));
        finish(apply(yaml, approval, ids(plan), plan.digest()));
        return plan;
    }

    private Plan takeDown(Disposal data) throws InterruptedException {
        Plan plan =
                plan(
                        bench.lifecycle.run(
                                ClusterBench.ANN,
                                new TakeDownCluster("small", data, Set.of(), Set.of())));
        finish(
                bench.lifecycle.run(
                        ClusterBench.ANN, new TakeDownCluster("small", data, Set.of(), ids(plan))));
        return plan;
    }

    private void finish(Answer answer) {
        assertThat(answer).isInstanceOf(Started.class);
        bench.idle();
        assertThat(bench.fleet().hosts())
                .filteredOn(host -> host.hostId().equals(w2))
                .noneMatch(host -> host.role("worker").installed());
    }

    private static String text(Plan plan) {
        return PlanText.notices(PlanMessages.plan(plan, Map.of(), List.of()), true);
    }

    @Test
    void aRemovalKeepsTheVolumeAndSaysWhereItIs() throws Exception {
        inApi("elsewhere", "/var/lib/rancher/k3s/storage/pvc-2_shop_db", "w1");

        assertThat(text(carryOut(WITHOUT_W2, KEEP)))
                .contains("Volumes that stay on their hosts' disks")
                .containsPattern("w2 +pvc-1 +shop/db +Retain +1Gi +3.0 MiB +" + DB)
                .doesNotContain("elsewhere");
        assertThat(bench.fleet().stored(w2)).containsExactly(DB);
    }

    @Test
    void theExplicitOptionErasesOnlyTheVolumesInK3sDirectory() throws Exception {
        inApi("ssd", "/mnt/ssd", "w2");
        onDisk("/var/lib/longhorn", LocalPath.Kind.EXTERNAL);

        Plan plan = carryOut(WITHOUT_W2, ERASE);

        assertThat(plan.volumes())
                .extracting(LocalVolume::path, LocalVolume::fate)
                .containsExactly(
                        tuple("/mnt/ssd", Fate.KEPT),
                        tuple("/var/lib/longhorn", Fate.KEPT),
                        tuple(DB, Fate.ERASED));
        assertThat(text(plan)).contains("Volumes that will be ERASED");
        assertThat(bench.fleet().stored(w2)).containsExactly("/var/lib/longhorn");
    }

    @Test
    void aWorkerThatBecomesAServerKeepsItsVolume() throws Exception {
        String converted =
                Specs.SMALL
                        .replace(
                                "198.18.0.16, roles: [worker]",
                                "198.18.0.16, roles: [control-plane]")
                        .replace(
                                "roles: [etcd]}\n    - {name: e2",
                                "roles: [etcd, load-balancer]}\n    - {name: e2");

        assertThat(carryOut(converted, KEEP).volumes())
                .extracting(LocalVolume::fate)
                .containsExactly(Fate.KEPT);
        assertThat(bench.fleet().stored(w2)).containsExactly(DB);
    }

    @Test
    void withoutTheApiTheDirectoriesAreListedAndKept() throws Exception {
        bench.fleet().api().error = "etcd is slow";

        Plan plan = carryOut(WITHOUT_W2, KEEP);

        assertThat(text(plan))
                .containsPattern("w2 +- +- +- +- +3.0 MiB +" + DB)
                .containsPattern("cannot list the PersistentVolumes.*etcd is slow");
        assertThat(bench.fleet().stored(w2)).containsExactly(DB);
    }

    @Test
    void aVolumeAmongK3sOwnFilesRefusesTheRemoval() throws Exception {
        inApi("odd", "/var/lib/kubelet/data", "");
        inApi("harmless", "/var/lib/kubelet-data", "");

        Blocker why = refusal(ask(WITHOUT_W2, KEEP));

        assertThat(why.cause()).contains("PersistentVolume odd: /var/lib/kubelet/data");
        assertThat(why.remedy()).contains("--erase-volumes");
        assertThat(plan(ask(WITHOUT_W2, ERASE)).volumes())
                .extracting(LocalVolume::name)
                .containsExactly("odd", "pvc-1");
    }

    @Test
    void anEphemeralVolumeIsNamedAsDeletedByTheDrain() throws Exception {
        bench.fleet()
                .api()
                .volumes
                .add(
                        new PersistentVolume(
                                "tmp", DB + "-tmp", "w2", "shop/tmp", "Delete", "1Gi", true));

        assertThat(plan(ask(WITHOUT_W2, KEEP)).volumes())
                .extracting(LocalVolume::fate)
                .containsExactly(Fate.KEPT, Fate.DELETED_WITH_POD);
    }

    @Test
    void filesThatAUserAddedAreNamedBeforeTheyAreDeleted() throws Exception {
        onDisk("/etc/rancher/k3s/audit.yaml", LocalPath.Kind.ADDED_FILE);

        Plan plan = plan(apply(WITHOUT_W2, KEEP, Set.of(w2.value()), ""));

        assertThat(plan.concerns())
                .extracting(Blocker::cause)
                .containsExactly(
                        "removing the role deletes files that Davit did not create:"
                                + " /etc/rancher/k3s/audit.yaml");
    }

    @Test
    void anOlderAgentGetsARemovalOnlyWithTheExplicitOption() throws Exception {
        bench.fleet().withoutFeatures(w2);

        assertThat(refusal(ask(WITHOUT_W2, KEEP)).remedy()).contains("run `davit agents upgrade`");
        assertThat(bench.fleet().stored(w2)).containsExactly(DB);

        assertThat(text(carryOut(WITHOUT_W2, ERASE)))
                .contains("ERASED", "pvc-1", "w2: cannot list the user data");
    }

    @Test
    void anOfflineHostKeepsItsVolumeEvenWithTheExplicitOption() throws Exception {
        bench.fleet().connected(w2, false);
        var approval =
                new Approval(new Intent.Apply(), true, false, Set.of("w2")).erasingVolumes(true);

        assertThat(plan(ask(WITHOUT_W2, approval)).volumes())
                .extracting(LocalVolume::name, LocalVolume::fate)
                .containsExactly(tuple("pvc-1", Fate.KEPT));
    }

    @Test
    void aReplacementNamesTheVolumesOfTheLostMachine() throws Exception {
        bench.fleet().connected(w2, false);
        bench.fleet().name(bench.fleet().add(new Random(7), "198.18.0.16").id(), "w2");

        assertThat(plan(apply(Specs.SMALL, KEEP, Set.of(), "", "w2")).volumes())
                .extracting(LocalVolume::claim, LocalVolume::fate)
                .containsExactly(tuple("shop/db", Fate.KEPT));
    }

    @Test
    void aTakeDownWithDestroyDataNamesAndErasesTheVolume() throws Exception {
        assertThat(text(takeDown(Disposal.DESTROY))).contains("ERASED", "pvc-1", "etcd snapshots");
        assertThat(bench.fleet().stored(w2)).isEmpty();
    }

    @Test
    void aTakeDownWithKeepDataWorksWithAnOlderAgent() throws Exception {
        bench.fleet().withoutFeatures(w2);

        assertThat(takeDown(Disposal.KEEP).volumes())
                .extracting(LocalVolume::fate)
                .containsExactly(Fate.KEPT);
        assertThat(bench.fleet().stored(w2)).containsExactly(DB);
    }
}
