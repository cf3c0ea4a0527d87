package io.davit.controller.cluster.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.HostId;
import io.davit.controller.Specs;
import io.davit.controller.cluster.change.ClusterBench;
import io.davit.controller.cluster.change.ClusterLifecycle.Invalid;
import io.davit.controller.cluster.change.ClusterLifecycle.NothingToDo;
import io.davit.controller.cluster.change.ClusterLifecycle.Refused;
import io.davit.controller.cluster.change.ClusterLifecycle.Started;
import io.davit.controller.cluster.change.TakeSnapshot;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.fleet.health.EventLog;
import io.davit.controller.fleet.session.StepOutcome;
import io.davit.controller.model.observed.HostFacts;
import io.davit.controller.security.audit.Actor;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SpareReconcilerTest {

    private static final String SPEC =
            Specs.SMALL.replace("  hosts:", "  spares: {after: 15m}\n  hosts:");
    private static final Duration LONG = Duration.ofMinutes(16);
    private static final Duration AGAIN = Duration.ofMinutes(6);
    private static final String FORMERLY = "198.18.0.16";
    private static final String ADDRESS = "198.18.0.50";

    private final Random random = new Random(7);
    private ClusterBench bench;
    private SpareReconciler spares;
    private HostId lost;

    @BeforeEach
    void bringUp() throws Exception {
        bench = new ClusterBench();
        spares = newSpares();
        apply(SPEC);
        lost = bound("w2");
    }

    @AfterEach
    void stop() {
        bench.close();
    }

    /** As after a start of the controller. */
    private SpareReconciler newSpares() {
        return new SpareReconciler(bench.context(bench.fleet()));
    }

    private void apply(String yaml) throws Exception {
        assertThat(bench.apply(yaml, bench.planned(yaml))).isInstanceOf(Started.class);
        bench.idle();
    }

    private HostId bound(String name) {
        return bench.clusters.load("small").bindings().host(name).orElseThrow();
    }

    /** A machine that is enrolled and in no cluster; it becomes w2 where that is lost. */
    private HostId spare(String address) {
        var id = bench.fleet().add(random, address).id();
        bench.fleet().name(id, "w2");
        return id;
    }

    /** The operation that began with this look, if one did. */
    private List<OperationRecord> after(Duration time) throws InterruptedException {
        var before = bench.stored.list("small", 100).size();
        bench.reconcile(spares);
        bench.clock.advance(time);
        bench.reconcile(spares);
        bench.idle();
        var all = bench.stored.list("small", 100);
        return all.subList(0, all.size() - before);
    }

    private List<String> events() {
        return bench.events.since(bench.clock.instant().minus(Duration.ofDays(1))).stream()
                .filter(event -> event.kind() == EventLog.Kind.SPARE)
                .map(EventLog.HostEvent::text)
                .toList();
    }

    private static String with(String address) {
        return SPEC.replace("address: " + FORMERLY, "address: " + address);
    }

    @Test
    void aWorkerThatStaysAwayLosesItsPlaceToASpareMachineAndNobodyElseIsTouched() throws Exception {
        var next = spare(ADDRESS);
        bench.fleet().edit(bound("w1"), "worker", "worker.config", "# by hand\n");
        bench.fleet().powerOff(lost);
        int starts = bench.fleet().totalStarts();

        assertThat(after(Duration.ofMinutes(14))).isEmpty();
        var operation = after(Duration.ofMinutes(2));

        assertThat(operation)
                .singleElement()
                .satisfies(it -> assertThat(it.state()).isEqualTo(OperationState.DONE))
                .satisfies(it -> assertThat(it.operator()).isEqualTo("controller"))
                .satisfies(it -> assertThat(it.approval().onlyHosts()).containsExactly("w2"));
        assertThat(bound("w2")).isEqualTo(next);
        assertThat(bench.fleet().passwordOf("w2")).contains(next);
        assertThat(bench.fleet().totalStarts()).isEqualTo(starts + 1);
        assertThat(bench.fleet().violations()).isEmpty();
        assertThat(events()).singleElement().asString().contains(ADDRESS, "replaces the host");
        assertThat(bench.planned(SPEC).plan().steps())
                .as("what an apply would mend")
                .isNotEmpty()
                .allMatch(step -> step.host().equals("w1"));
    }

    /** The file on somebody's disk is a day older than the machine. */
    @Test
    void theOldFileUndoesNothingAndTheNewOneEndsTheMatter() throws Exception {
        var next = spare(ADDRESS);
        bench.fleet().powerOff(lost);
        after(LONG);

        var answer = bench.apply(SPEC);
        assertThat(answer).isInstanceOf(NothingToDo.class);
        assertThat(((NothingToDo) answer).plan().warnings())
                .anyMatch(it -> it.contains("set address: " + ADDRESS + " for host w2"));
        apply(SPEC.replace("disk: ssd", "disk: nvme"));
        assertThat(bound("w2")).isEqualTo(next);
        assertThat(bench.clusters.specYaml("small").orElseThrow())
                .contains("disk: nvme", "name: w2, address: " + ADDRESS);
        assertThat(bench.clusters.standIns("small")).hasSize(1);

        String now = with(ADDRESS).replace("disk: ssd", "disk: nvme");
        assertThat(bench.planned(now).plan().warnings()).isEmpty();
        assertThat(bench.clusters.standIns("small")).as("to look is not to write").hasSize(1);
        assertThat(bench.apply(now)).isInstanceOf(NothingToDo.class);
        assertThat(bench.clusters.standIns("small")).isEmpty();
        assertThat(((Invalid) bench.apply(SPEC)).problems())
                .as("somebody else's copy")
                .singleElement()
                .satisfies(it -> assertThat(it.remedy()).startsWith("keep " + ADDRESS));
    }

    /** Else the old file, which still counts, would send the machine away again. */
    @Test
    void aFileThatIsRefusedEndsNothing() throws Exception {
        spare(ADDRESS);
        bench.fleet().powerOff(lost);
        after(LONG);
        String withStranger =
                with(ADDRESS) + "    - {name: w9, address: 198.18.0.99, roles: [worker]}\n";

        assertThat(bench.apply(withStranger)).isInstanceOf(Refused.class);
        assertThat(bench.clusters.standIns("small")).hasSize(1);
        assertThat(bench.apply(SPEC)).isInstanceOf(NothingToDo.class);
    }

    @Test
    void aPlaceIsNotGivenAwayTwiceUntilSomebodyHasLooked() throws Exception {
        var first = spare(ADDRESS);
        bench.fleet().powerOff(lost);
        assertThat(after(LONG)).hasSize(1);
        var second = spare("198.18.0.51");
        bench.fleet().powerOff(first);
        assertThat(after(LONG)).isEmpty();

        bench.apply(with(ADDRESS));
        bench.idle();
        assertThat(after(LONG)).hasSize(1);
        assertThat(bound("w2")).isEqualTo(second);
    }

    @Test
    void whereMoreThanAThirdIsAwayTheNetworkIs() throws Exception {
        spare(ADDRESS);
        for (String name : List.of("w1", "e3")) {
            bench.fleet().powerOff(bound(name));
        }
        bench.fleet().powerOff(lost);
        assertThat(after(LONG)).isEmpty();
        assertThat(events()).hasSize(2).allMatch(it -> it.endsWith("hosts are offline"));
        bench.fleet().powerOn(bound("w1"));
        assertThat(after(AGAIN)).hasSize(1);
    }

    @Test
    void whoseKubeletIsHeardOrWhoComesBackKeepsItsPlace() throws Exception {
        spare(ADDRESS);
        bench.fleet().connected(lost, false);
        assertThat(after(LONG)).as("only the agent is away").isEmpty();
        assertThat(events())
                .singleElement()
                .asString()
                .contains("no server reports that its kubelet has stopped responding");

        bench.fleet().powerOff(lost);
        bench.fleet().powerOn(lost);
        bench.reconcile(spares);
        bench.fleet().powerOff(lost);
        assertThat(after(Duration.ofMinutes(14))).as("it was here meanwhile").isEmpty();
    }

    @Test
    void onlyWorkersAreReplacedAndOnlyWhereTheFileSaysSo() throws Exception {
        spare(ADDRESS);
        bench.fleet().powerOff(bound("e3"));
        assertThat(after(LONG)).isEmpty();
        bench.fleet().powerOn(bound("e3"));
        assertThat(bench.apply(Specs.SMALL)).isInstanceOf(Started.class);
        bench.idle();
        bench.fleet().powerOff(lost);
        assertThat(after(LONG)).isEmpty();
    }

    @Test
    void theSmallestThatFitsIsTaken() throws Exception {
        var small = spare("198.18.0.51");
        var other = spare("198.18.0.52");
        var large = spare("198.18.0.53");
        var full = spare("198.18.0.54");
        bench.fleet().facts(small, it -> memory(it, 4));
        bench.fleet().facts(other, it -> arch(it, "arm64"));
        bench.fleet().facts(large, it -> memory(it, 64));
        bench.fleet()
                .facts(
                        full,
                        it ->
                                rooms(
                                        it,
                                        List.of(
                                                new HostFacts.FileSystem(
                                                        "/var/lib/rancher", 1 << 30, 1 << 20))));
        bench.fleet().powerOff(lost);
        assertThat(after(LONG)).hasSize(1);
        assertThat(bound("w2")).isEqualTo(large);
        assertThat(Set.of(small, other, full)).doesNotContain(bound("w2"));
    }

    private static HostFacts memory(HostFacts facts, long gibi) {
        return changed(facts, facts.arch(), gibi << 30, facts.fileSystems());
    }

    private static HostFacts arch(HostFacts facts, String arch) {
        return changed(facts, arch, facts.memoryBytes(), facts.fileSystems());
    }

    private static HostFacts rooms(HostFacts facts, List<HostFacts.FileSystem> rooms) {
        return changed(facts, facts.arch(), facts.memoryBytes(), rooms);
    }

    private static HostFacts changed(
            HostFacts facts, String arch, long memory, List<HostFacts.FileSystem> rooms) {
        return new HostFacts(
                facts.hostname(),
                facts.machineId(),
                facts.productUuid(),
                facts.osId(),
                facts.osVersion(),
                arch,
                facts.cpus(),
                memory,
                facts.cgroupVersion(),
                facts.addresses(),
                facts.interfaces(),
                facts.hasDefaultRoute(),
                rooms,
                facts.bootId(),
                facts.agentVersion(),
                facts.listeningPorts(),
                facts.kernelDefaults(),
                facts.rebootBecause());
    }

    @Test
    void withoutASpareMachineThatIsToldAndTriedAgainLater() throws Exception {
        bench.fleet().powerOff(lost);
        assertThat(after(LONG)).isEmpty();
        assertThat(events())
                .singleElement()
                .asString()
                .contains("not replaced by a spare machine: no spare machine has");
        spare(ADDRESS);
        assertThat(after(Duration.ofMinutes(4))).isEmpty();
        assertThat(after(Duration.ofMinutes(2))).hasSize(1);
    }

    @Test
    void whatAPersonHasBegunIsLeftToThem() throws Exception {
        spare(ADDRESS);
        bench.fleet().restartWanted(bound("w1"), "worker", "k3s-agent");
        bench.fleet()
                .fault(
                        "w1/worker/service.k3s-agent",
                        new StepOutcome.Failed("the disk is full", List.of()));
        bench.apply(SPEC);
        bench.idle();
        bench.clock.advance(Duration.ofSeconds(1));
        bench.lifecycle.run(Actor.controller(), new TakeSnapshot("small"));
        bench.idle();
        bench.fleet().powerOff(lost);
        assertThat(after(LONG)).isEmpty();
        assertThat(events()).singleElement().asString().endsWith("has not finished");
        bench.apply(SPEC);
        bench.idle();
        assertThat(after(AGAIN)).hasSize(1);
    }

    @Test
    void whatIsInterruptedIsFinishedByTheNextApplyOfTheOldFile() throws Exception {
        var next = spare(ADDRESS);
        bench.fleet().powerOff(lost);
        bench.fleet().fault("w2/node/delete", new StepOutcome.Failed("no", List.of()));
        after(LONG);
        assertThat(bound("w2")).isEqualTo(next);
        bench.apply(SPEC);
        bench.idle();
        assertThat(bench.apply(SPEC)).isInstanceOf(NothingToDo.class);
        assertThat(bench.fleet().passwordOf("w2")).contains(next);
        assertThat(bench.fleet().violations()).isEmpty();
    }
}
