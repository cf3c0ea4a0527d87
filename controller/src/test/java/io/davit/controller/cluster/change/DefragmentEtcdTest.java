package io.davit.controller.cluster.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.EtcdSpace;
import io.davit.common.HostId;
import io.davit.common.ProbeDetails.EtcdStorage;
import io.davit.controller.Specs;
import io.davit.controller.cluster.change.ClusterLifecycle.Answer;
import io.davit.controller.cluster.change.ClusterLifecycle.AsksFirst;
import io.davit.controller.cluster.change.ClusterLifecycle.Refused;
import io.davit.controller.cluster.change.ClusterLifecycle.Started;
import io.davit.controller.cluster.reconcile.DefragReconciler;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.role.etcd.Defragmentation;
import io.davit.controller.security.audit.AuditTrail;
import io.davit.controller.simulate.SimulatedDatabases;
import java.io.IOException;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Manual and automatic defragmentation, and applies under NOSPACE, on a simulated cluster. */
final class DefragmentEtcdTest {

    private static final long GIB = 1L << 30;
    private static final List<String> MEMBERS = List.of("e1", "e2", "e3");
    private static final String ONE_MEMBER = Specs.SMALL.replaceAll(".*name: e[23].*\n", "");

    private final ClusterBench bench = new ClusterBench();
    private final SimulatedDatabases etcd = bench.fleet().databases();
    private int earlierSteps;

    DefragmentEtcdTest() throws IOException {}

    @AfterEach
    void noViolations() {
        bench.close();
        assertThat(bench.fleet().violations()).isEmpty();
    }

    @Test
    void recoversAFullEtcdWithTheLeaderLast() throws Exception {
        create(Specs.SMALL);
        int starts = bench.fleet().totalStarts();
        etcd.write(0, 2 * GIB);
        assertThat(bench.fleet().hasApi()).isFalse();

        assertDone(defragment(false));

        assertThat(actions()).hasSize(5).doesNotHaveDuplicates();
        assertThat(actions().getFirst()).endsWith("/compact");
        assertThat(actions().get(3)).isEqualTo(leader() + "/etcd/defragment");
        assertThat(actions().getLast()).endsWith("/disarm-nospace");
        assertThat(etcd.alarms()).isEmpty();
        assertThat(bench.fleet().hasApi()).isTrue();
        assertThat(bench.fleet().totalStarts()).isEqualTo(starts);
    }

    @Test
    void waitsForADefragmentationThatOutlastsItsStep() throws Exception {
        create(Specs.SMALL);
        etcd.write(0, 2 * GIB);
        MEMBERS.forEach(it -> etcd.defragmentsSlowly(id(it)));

        assertDone(defragment(false));

        assertThat(MEMBERS).allMatch(it -> etcd.defragmentations(id(it)) == 1);
        assertThat(etcd.alarms()).isEmpty();
    }

    @Test
    void stopsWhileAHostIsOfflineAndResumesWithoutRepeatingAMember() throws Exception {
        create(Specs.SMALL);
        etcd.write(0, 2 * GIB);
        String first =
                MEMBERS.stream().filter(it -> !it.equals(leader())).findFirst().orElseThrow();
        etcd.defragmentsSlowly(id(first));
        bench.fleet().loseContactAfter(first + "/etcd/defragment");

        var operation = finished(defragment(false));
        assertThat(operation.state()).isEqualTo(OperationState.INCOMPLETE);
        assertThat(actions()).filteredOn(it -> it.endsWith("/defragment")).hasSize(1);

        bench.fleet().connected(id(first), true);
        assertThat(refusal(defragment(false))).contains("davit etcd status");
        bench.resume(operation.id());
        assertDone(new Started(operation.id()));
        assertThat(MEMBERS).allMatch(it -> etcd.defragmentations(id(it)) == 1);
    }

    @Test
    void refusesWhileAMemberIsDownOrAnAgentIsTooOld() throws Exception {
        create(Specs.SMALL);
        bench.fleet().kill(id("e2"), "etcd", "etcd");
        bench.fleet().withoutFeatures(id("e3"));

        assertThat(refusal(defragment(true))).contains("davit why e2", "davit agents upgrade");
        assertThat(actions()).isEmpty();
    }

    @Test
    void neverTouchesACorruptEtcd() throws Exception {
        create(Specs.SMALL);
        etcd.write(0, 2 * GIB);
        etcd.raise(EtcdSpace.CORRUPT);

        assertThat(refusal(defragment(false))).contains("CORRUPT");
    }

    @Test
    void aSingleMemberNeedsAcceptedDowntimeUnlessItIsFull() throws Exception {
        create(ONE_MEMBER);
        assertThat(refusal(defragment(false))).contains("--allow-downtime");
        assertDone(defragment(true));

        etcd.write(0, 2 * GIB);
        assertDone(defragment(false));
        assertThat(etcd.alarms()).isEmpty();
    }

    @Test
    void keepingTheHistoryChecksTheDiskAndDoesNotCompact() throws Exception {
        create(Specs.SMALL);
        var request = DefragmentEtcd.all("small", false, true);
        etcd.write(0, GIB);
        etcd.diskFree(id("e3"), GIB);
        assertThat(refusal(run(request))).contains("e3", "only 1.0 GiB is free");

        etcd.diskFree(id("e3"), 2 * GIB);
        assertDone(run(request));
        assertThat(actions()).hasSize(3).allMatch(it -> it.endsWith("/defragment"));

        etcd.write(0, GIB);
        assertThat(refusal(run(request))).contains("omit --keep-history");
    }

    @Test
    void aHigherQuotaRestartsEachMemberAndThenClearsTheAlarm() throws Exception {
        create(Specs.SMALL);
        etcd.write(2 * GIB, 0);
        assertThat(finished(defragment(false)).state()).isEqualTo(OperationState.FAILED);
        assertThat(refusal(bench.apply(Specs.SMALL)))
                .contains("davit etcd defrag small", "etcd.quota-backend-bytes");
        earlierSteps = bench.fleet().applied().size();

        assertDone(bench.apply(withEtcd("quota-backend-bytes: 4Gi")));

        assertThat(actions()).filteredOn(it -> it.endsWith("/service.etcd")).hasSize(3);
        assertThat(actions().getLast()).endsWith("/disarm-nospace");
        assertThat(etcd.alarms()).isEmpty();
    }

    @Test
    void anApplyStartsAStoppedMemberOfAFullEtcdSoThatItCanBeDefragmented() throws Exception {
        create(Specs.SMALL);
        etcd.write(0, 2 * GIB);
        bench.fleet().kill(id("e1"), "etcd", "etcd");

        assertThat(finished(bench.apply(Specs.SMALL)).state()).isEqualTo(OperationState.FAILED);

        assertDone(defragment(false));
        assertThat(etcd.alarms()).isEmpty();
    }

    @Test
    void aMemberOfAFullEtcdCanBeRepairedSoThatItCanBeDefragmented() throws Exception {
        create(Specs.SMALL);
        etcd.write(0, 2 * GIB);
        bench.fleet().kill(id("e1"), "etcd", "etcd");
        bench.fleet().deleteDataDirectories(id("e1"));

        var asked = (AsksFirst) run(new RepairHost("small", "e1", Set.of(Role.ETCD), false, ""));
        finished(
                run(
                        new RepairHost(
                                "small", "e1", Set.of(Role.ETCD), false, asked.plan().digest())));

        assertThat(bench.clusters.load("small").record().etcd().members()).hasSize(3);
        assertDone(defragment(false));
        assertThat(etcd.alarms()).isEmpty();
    }

    @Test
    void aHigherQuotaUnderTheAlarmNeedsCurrentAgents() throws Exception {
        create(Specs.SMALL);
        etcd.write(2 * GIB, 0);
        MEMBERS.forEach(it -> bench.fleet().withoutFeatures(id(it)));

        assertThat(refusal(bench.apply(withEtcd("quota-backend-bytes: 4Gi"))))
                .contains("davit agents upgrade");
    }

    @Test
    void automaticDefragmentationTakesOneMemberAtATimeAndIsRateLimited() throws Exception {
        create(Specs.SMALL);
        fragment();
        reconcile();
        assertThat(actions()).hasSize(1);
        assertThat(new AuditTrail(bench.records).newest(10).toString())
                .contains("EtcdMaintenance/Defragment", "controller");
        reconcile();
        reconcile();
        assertThat(actions())
                .hasSize(3)
                .doesNotHaveDuplicates()
                .endsWith(leader() + "/etcd/defragment");

        fragment();
        reconcile();
        assertThat(actions()).hasSize(3);
        bench.clock.advance(Duration.ofHours(6));
        reconcile();
        assertThat(actions()).hasSize(4);
    }

    @Test
    void automaticDefragmentationSkipsSmallAndMostlyUsedDatabases() throws Exception {
        create(Specs.SMALL);
        etcd.write(0, 90L << 20);
        etcd.compact();
        reconcile();
        etcd.write(600L << 20, 400L << 20);
        etcd.compact();
        reconcile();

        assertThat(actions()).isEmpty();
    }

    @Test
    void automaticDefragmentationNeedsAHealthyEtcd() throws Exception {
        create(Specs.SMALL);
        fragment();
        bench.fleet().connected(id("e3"), false);
        reconcile();
        bench.fleet().connected(id("e3"), true);
        etcd.raise(EtcdSpace.NOSPACE);
        reconcile();

        assertThat(actions()).isEmpty();
    }

    @Test
    void aSingleMemberIsNeverDefragmentedAutomatically() throws Exception {
        create(ONE_MEMBER);
        fragment();
        reconcile();

        assertThat(actions()).isEmpty();
    }

    @Test
    void automaticDefragmentationWaitsForTheWindow() throws Exception {
        int hour = bench.clock.instant().atZone(ZoneOffset.UTC).getHour();
        create(
                Specs.SMALL
                        + "  upgrade: {window: {start: \"%02d:00\", end: \"%02d:00\", timeZone: UTC}}\n"
                                .formatted((hour + 2) % 24, (hour + 4) % 24));
        fragment();
        reconcile();
        assertThat(actions()).isEmpty();

        bench.clock.advance(Duration.ofHours(2));
        reconcile();
        assertThat(actions()).hasSize(1);
    }

    @Test
    void theSpecTurnsAutomaticDefragmentationOffWithoutARestart() throws Exception {
        create(Specs.SMALL);
        assertThat(bench.planned(withEtcd("autoDefrag: false")).plan().steps()).isEmpty();
        bench.apply(withEtcd("autoDefrag: false"));
        bench.idle();
        fragment();
        reconcile();

        assertThat(actions()).isEmpty();
    }

    private void create(String spec) throws InterruptedException {
        assertDone(bench.apply(spec, bench.planned(spec)));
        earlierSteps = bench.fleet().applied().size();
    }

    private static String withEtcd(String setting) {
        return Specs.SMALL.replace("  etcd:\n", "  etcd:\n    " + setting + "\n");
    }

    private void fragment() {
        etcd.write(0, GIB);
        etcd.compact();
    }

    /** Uses a new reconciler each time, as after a controller restart. */
    private void reconcile() throws InterruptedException {
        bench.reconcile(new DefragReconciler(bench.context(bench.fleet())));
        bench.idle();
    }

    private Answer defragment(boolean allowDowntime) throws InterruptedException {
        return run(DefragmentEtcd.all("small", allowDowntime, false));
    }

    private Answer run(Request request) throws InterruptedException {
        return bench.lifecycle.run(ClusterBench.ANN, request);
    }

    private OperationRecord finished(Answer answer) {
        assertThat(answer).isInstanceOf(Started.class);
        bench.idle();
        return bench.stored.find(((Started) answer).operationId()).orElseThrow();
    }

    private void assertDone(Answer answer) {
        var operation = finished(answer);
        assertThat(operation.state()).as("%s", operation.causes()).isEqualTo(OperationState.DONE);
    }

    private static String refusal(Answer answer) {
        assertThat(answer).isInstanceOf(Refused.class);
        return answer.toString();
    }

    /** Returns the steps that etcd hosts ran since the creation, without the waits. */
    private List<String> actions() {
        return bench.fleet().applied().stream()
                .skip(earlierSteps)
                .filter(it -> it.contains("/etcd/") && !it.endsWith("/await"))
                .toList();
    }

    private String leader() {
        return MEMBERS.stream()
                .filter(it ->
                        bench.fleet().read(id(it), "etcd", Defragmentation.STORAGE).details()
                                        instanceof EtcdStorage storage
                                && storage.numbers().isLeader())
                .findFirst()
                .orElseThrow();
    }

    private HostId id(String host) {
        return bench.clusters.load("small").bindings().host(host).orElseThrow();
    }
}
