package io.davit.controller.plan.snapshot;

import static io.davit.controller.plan.PlannerTest.ids;
import static io.davit.controller.plan.PlannerTest.step;
import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.HostId;
import io.davit.common.NodeState;
import io.davit.controller.Bench;
import io.davit.controller.Specs;
import io.davit.controller.engine.operation.Envelope;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.Role;
import io.davit.controller.model.spec.ValidSpec;
import io.davit.controller.plan.step.AgentWork.EnsureBlob;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.EtcdState;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.plan.step.LeastVersions;
import io.davit.controller.plan.step.Restored;
import io.davit.controller.plan.step.Step;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A cluster goes back to a snapshot, wherever that is interrupted. */
public class SnapshotRestoreTest {

    private static final int ALL = 10_000;

    private static Bench up(ValidSpec spec) {
        var bench = new Bench(spec, 1);
        settles(bench);
        bench.fleet.write("as in the snapshot");
        return bench;
    }

    private static void settles(Bench bench) {
        var plan = bench.plan();
        assertThat(plan.blockers()).isEmpty();
        assertThat(bench.run(plan, ALL)).isEmpty();
        assertThat(bench.plan().steps()).extracting(Step::id).isEmpty();
        assertThat(bench.fleet.violations()).isEmpty();
    }

    /** A snapshot of the cluster as it is now, to go back to. */
    public static Intent.Restore taken(Bench bench) {
        int times = bench.record.restored().times() + 1;
        return new Intent.Restore(
                "20261123-160501-k7qm",
                Bench.START,
                bench.fleet.snapshot(),
                544,
                1_000_000_000,
                new Restored(
                        times,
                        1_000_000_007L * times,
                        bench.material
                                .material(bench.spec.cluster().name())
                                .serverCredentials()
                                .given()),
                bench.record.joined(),
                Set.of());
    }

    private static Bench changedSince(ValidSpec spec) {
        var bench = up(spec);
        bench.restore = Optional.of(taken(bench));
        bench.fleet.write("written later");
        return bench;
    }

    private static void isAsInTheSnapshot(Bench bench, String what) {
        assertThat(bench.fleet.written()).as(what).isEqualTo("as in the snapshot");
        assertThat(bench.fleet.violations()).as(what).isEmpty();
        assertThat(bench.plan().steps()).as(what).extracting(Step::id).isEmpty();
        bench.restore = Optional.empty();
        assertThat(bench.plan().converged()).as(what).isTrue();
    }

    /** Its node has another password since, and the snapshot knows the one of before. */
    @Test
    void whoWasAnotherKindOfNodeWhenItWasTakenIsLetIn() {
        var bench = up(Specs.ha());
        var snapshot = taken(bench);
        String next =
                Specs.HA
                        .replaceAll("(w1, .*)worker", "$1control-plane")
                        .replaceAll("(s3, .*)control-plane", "$1worker");
        bench.accept(Specs.read(next).withGeneration(2));
        settles(bench);
        bench.restore = Optional.of(snapshot);

        assertThat(bench.run(bench.plan(), ALL)).isEmpty();
        assertThat(bench.run(bench.plan(), ALL)).as("labels, when a server tells them").isEmpty();

        isAsInTheSnapshot(bench, "roles changed since");
    }

    @Test
    void dataAreMadeBeforeAnythingStopsAndServersStopBeforeMembers() {
        var bench = changedSince(Specs.ha());
        var plan = bench.plan();

        assertThat(ids(plan))
                .containsSubsequence(
                        "e1/etcd/data",
                        "e3/etcd/data",
                        "s1/control-plane/stop",
                        "s3/control-plane/stop",
                        "e1/etcd/stop",
                        "e3/etcd/stop",
                        SnapshotRestore.MARK,
                        "e1/etcd/service.etcd",
                        "s1/control-plane/take-restored-datastore",
                        "s1/control-plane/service.k3s",
                        "s1/control-plane/first-done",
                        "s2/control-plane/service.k3s",
                        "w1/worker/service.k3s-agent");
        assertThat(step(plan, "s1/control-plane/stop").dependsOn())
                .containsExactlyInAnyOrder("e1/etcd/data", "e2/etcd/data", "e3/etcd/data");
        assertThat(step(plan, "e2/etcd/stop").dependsOn())
                .contains("s1/control-plane/stop", "s3/control-plane/stop");
        assertThat(step(plan, SnapshotRestore.MARK).dependsOn())
                .containsExactlyInAnyOrder("e1/etcd/stop", "e2/etcd/stop", "e3/etcd/stop");
        assertThat(step(plan, "e1/etcd/service.etcd").dependsOn()).contains(SnapshotRestore.MARK);
        var data = ((EnsureBlob) step(plan, "e2/etcd/data").work()).parameters();
        assertThat(data.get("members")).contains(data.get("name") + "=https://198.18.0.12:2380");
        assertThat(data.get("former")).endsWith(bench.id("e2").value());
        assertThat(data.get("data-dir")).isNotEqualTo(data.get("former"));
        assertThat(plan.warnings())
                .anyMatch(it -> it.contains("since 2026-11-23T12:00:00Z is lost"));
        assertThat(bench.run(plan, ALL)).isEmpty();
        isAsInTheSnapshot(bench, "at once");
    }

    @Test
    void whatStoppedAnywhereIsFinishedByTheNextPlan() {
        int steps = changedSince(Specs.ha()).plan().steps().size();
        for (int done = 0; done <= steps; done++) {
            var bench = changedSince(Specs.ha());
            String what = "stopped after %d of %d steps".formatted(done, steps);
            var first = bench.plan();
            var envelope = Envelope.of(first, bench.bindings);
            assertThat(bench.run(first, done)).as(what).isEmpty();

            var next = bench.plan();
            assertThat(next.blockers()).as(what).isEmpty();
            assertThat(envelope.outside(next, bench.bindings)).as(what).isEmpty();
            assertThat(bench.run(next, ALL)).as(what).isEmpty();
            isAsInTheSnapshot(bench, what);
        }
        System.out.printf("restore: %d interruptions%n", steps + 1);
    }

    /** Taken before an upgrade, whose versions go back with the data. */
    private static Bench upgradedSince() {
        var bench = up(Specs.withVersions(Specs.ha(), "v1.33.2+k3s1", "3.5.33"));
        var snapshot = taken(bench);
        bench.accept(Specs.withVersions(bench.spec, "v1.34.1+k3s1", "3.6.14"));
        settles(bench);
        bench.fleet.write("written later");
        bench.accept(Specs.withVersions(bench.spec, "v1.33.2+k3s1", "3.5.33"));
        bench.restore = Optional.of(snapshot);
        return bench;
    }

    @Test
    void versionsGoBackWithTheDataWhereverItStops() {
        int steps = upgradedSince().plan().steps().size();
        for (int done = 0; done <= steps; done += 3) {
            var bench = upgradedSince();
            String what = "stopped after %d of %d steps".formatted(done, steps);
            assertThat(bench.run(bench.plan(), done)).as(what).isEmpty();
            for (int round = 0; round < 3 && !bench.plan().steps().isEmpty(); round++) {
                assertThat(bench.plan().blockers()).as(what).isEmpty();
                assertThat(bench.run(bench.plan(), ALL)).as(what).isEmpty();
            }
            isAsInTheSnapshot(bench, what);
            assertThat(bench.fleet.nodes())
                    .as(what)
                    .extracting(NodeState::kubeletVersion)
                    .containsOnly("v1.33.2+k3s1");
        }
    }

    @Test
    void untilTheSnapshotCountsOnlyTheVersionsOfTodayStartAgain() {
        int mark = ids(upgradedSince().plan()).indexOf(SnapshotRestore.MARK);
        for (int done = 0; done <= mark; done++) {
            var bench = upgradedSince();
            String what = "given up after " + done;
            assertThat(bench.run(bench.plan(), done)).as(what).isEmpty();
            bench.restore = Optional.empty();

            assertThat(bench.plan().blockers())
                    .as(what)
                    .asString()
                    .contains(
                            "cannot downgrade K3s",
                            done == mark ? "the etcd member is unhealthy" : "");

            bench.accept(Specs.withVersions(bench.spec, "v1.34.1+k3s1", "3.6.14"));
            settles(bench);
            assertThat(bench.fleet.written()).as(what).isEqualTo("written later");
        }
    }

    /** Who gives up before the data of before are gone has them still. */
    @Test
    void anApplyBringsBackWhatThereWasUntilTheSnapshotCounts() {
        var steps = ids(changedSince(Specs.ha()).plan());
        int mark = steps.indexOf(SnapshotRestore.MARK);
        for (int done = 0; done <= steps.size(); done++) {
            var bench = changedSince(Specs.ha());
            assertThat(bench.run(bench.plan(), done)).isEmpty();
            bench.restore = Optional.empty();
            String what = "given up after " + done;
            assertThat(bench.plan().blockers()).as(what).isEmpty();
            assertThat(bench.run(bench.plan(), ALL)).as(what).isEmpty();
            assertThat(bench.fleet.written())
                    .as(what)
                    .isEqualTo(done <= mark ? "written later" : "as in the snapshot");
            assertThat(bench.fleet.violations()).as(what).isEmpty();
            assertThat(bench.plan().converged()).as(what).isTrue();
        }
    }

    /**
     * Most of those that have the data are wanted no more, and are needed until others have them.
     */
    @Test
    void whoGivesUpMayWantOtherMembersByThen() {
        var steps = ids(changedSince(Specs.ha()).plan());
        for (int done = 0; done <= steps.indexOf(SnapshotRestore.MARK); done++) {
            var bench = changedSince(Specs.ha());
            assertThat(bench.run(bench.plan(), done)).isEmpty();
            bench.restore = Optional.empty();
            var hosts = new ArrayList<HostSpec>();
            for (HostSpec host : bench.spec.cluster().hosts()) {
                var roles = new ArrayList<>(host.roles());
                roles.remove(host.name().equals("e2") ? Role.ETCD : null);
                if (host.has(Role.WORKER)) {
                    roles.add(Role.ETCD);
                }
                if (!host.name().equals("e3")) {
                    hosts.add(
                            new HostSpec(
                                    host.name(),
                                    host.address(),
                                    roles,
                                    host.labels(),
                                    host.taints()));
                }
            }
            bench.accept(new ValidSpec(Specs.withHosts(bench.spec.cluster(), hosts), 2));
            String what = "given up after " + done;
            assertThat(bench.plan().blockers()).as(what).isEmpty();
            assertThat(bench.run(bench.plan(), ALL)).as(what).isEmpty();
            assertThat(bench.fleet.written()).as(what).isEqualTo("written later");
            assertThat(bench.fleet.violations()).as(what).isEmpty();
            assertThat(bench.plan().converged()).as(what).isTrue();
        }
    }

    @Test
    void eachRestoreIsAnotherEtcdAndTheOldDataOfOneStay() {
        var bench = changedSince(Specs.ha());
        var names = new HashSet<String>();
        for (int i = 0; i < 3; i++) {
            settles(bench);
            names.add(((EtcdState.Bootstrapped) bench.record.etcd()).incarnation());
            assertThat(bench.fleet.written()).isEqualTo("as in the snapshot");
            bench.restore = Optional.of(taken(bench));
            bench.fleet.write("written later");
            bench.fleet.write("as in the snapshot");
        }
        assertThat(names).hasSize(3);
    }

    /** All machines are gone; others have their names and addresses. */
    @Test
    void freshMachinesGetItAll() {
        var bench = changedSince(Specs.ha());
        var names = new ArrayList<String>();
        var random = new Random(7);
        var old = Map.copyOf(bench.bindings.byName());
        for (HostSpec host : bench.spec.cluster().hosts()) {
            names.add(host.name());
            var gone = Optional.ofNullable(old.get(host.name())).orElseThrow();
            bench.fleet.connected(gone, false);
            bench.fleet.vanish(gone);
            bench.fleet.name(bench.fleet.add(random, host.address()).id(), host.name());
        }
        bench.bindings = bench.bindings.replacing(Set.copyOf(names));

        var plan = bench.plan();
        assertThat(plan.blockers()).isEmpty();
        assertThat(plan.newBindings()).hasSize(names.size());
        assertThat(step(plan, "e1/etcd/data").dependsOn()).isEmpty();
        assertThat(ids(plan))
                .containsSubsequence("e1/etcd/artifact.etcd", "e1/etcd/data", SnapshotRestore.MARK)
                .contains("w1/node/forget-password", "s1/control-plane/forget-password");
        bench.record = bench.record.replacing(old, bench.spec.cluster());
        assertThat(bench.run(plan, ALL)).isEmpty();
        isAsInTheSnapshot(bench, "fresh machines");
        for (String name : List.of("s1", "w1")) {
            assertThat(bench.fleet.passwordOf(name)).isEqualTo(bench.bindings.host(name));
        }
    }

    @Test
    void whoJoinedSinceAndWhoWasReplacedSinceAreNodesAgain() {
        var bench = up(Specs.ha());
        bench.fleet.connected(bench.id("w2"), false);
        var without = new ArrayList<>(bench.spec.cluster().hosts());
        without.removeIf(host -> host.name().equals("w2"));
        var whole = bench.spec;
        bench.unreachable = Set.of("w2");
        bench.accept(new ValidSpec(Specs.withHosts(whole.cluster(), without), 2));
        settles(bench);
        bench.unreachable = Set.of();
        var then = taken(bench);

        HostId next = bench.fleet.add(new Random(9), "198.18.0.77").id();
        bench.fleet.name(next, "w9");
        var more = new ArrayList<>(without);
        more.add(new HostSpec("w9", "198.18.0.77", List.of(Role.WORKER), Map.of(), List.of()));
        bench.accept(new ValidSpec(Specs.withHosts(whole.cluster(), more), 3));
        settles(bench);
        assertThat(bench.record.joined()).hasSize(then.joined().size() + 1);

        bench.restore = Optional.of(then);
        settles(bench);
        assertThat(bench.fleet.node("w9")).isPresent();
        assertThat(bench.record.joined()).containsEntry("worker/w9", next);
    }

    /** The members that the file has begin with the data, whoever was about to come or go. */
    @Test
    void aChangeOfMembersThatWasHalfDoneIsDone() {
        for (String last :
                List.of(
                        "w1/etcd/joins",
                        "w1/etcd/member-add",
                        "w1/etcd/service.etcd",
                        "w1/etcd/member-promote",
                        "e3/etcd/leaves",
                        "e3/etcd/member-remove")) {
            var bench = changedSince(Specs.ha());
            var snapshot = bench.restore;
            bench.restore = Optional.empty();
            bench.accept(withMemberMoved(bench.spec));
            var change = bench.plan();
            assertThat(ids(change)).contains(last);
            assertThat(bench.run(change, ids(change).indexOf(last) + 1)).isEmpty();

            bench.restore = snapshot;
            assertThat(bench.plan().blockers()).as(last).isEmpty();
            assertThat(bench.run(bench.plan(), ALL)).as(last).isEmpty();
            assertThat(bench.record.etcd().members())
                    .as(last)
                    .extracting(EtcdState.Member::host)
                    .containsExactly("e1", "e2", "w1");
            bench.restore = Optional.empty();
            settles(bench);
            assertThat(bench.bindings.host("e3")).as(last).isEmpty();
            isAsInTheSnapshot(bench, last);
        }
    }

    /** From e3, which leaves, to w1, which stays a worker. */
    private static ValidSpec withMemberMoved(ValidSpec spec) {
        var hosts = new ArrayList<HostSpec>();
        for (HostSpec host : spec.cluster().hosts()) {
            if (host.name().equals("w1")) {
                hosts.add(
                        new HostSpec(
                                host.name(),
                                host.address(),
                                List.of(Role.ETCD, Role.WORKER),
                                host.labels(),
                                host.taints()));
            } else if (!host.name().equals("e3")) {
                hosts.add(host);
            }
        }
        return new ValidSpec(Specs.withHosts(spec.cluster(), hosts), spec.generation() + 1);
    }

    @Test
    void aSnapshotFromBeforeARotationOpensWithTheTokenOfToday() {
        var bench = changedSince(Specs.ha());
        var snapshot = bench.restore;
        bench.restore = Optional.empty();
        String cluster = bench.spec.cluster().name();
        bench.least = LeastVersions.after(bench.material.material(cluster), bench.record);
        settles(bench);
        bench.least = LeastVersions.ANY;

        bench.restore = snapshot;
        var plan = bench.plan();
        assertThat(ids(plan))
                .containsSubsequence(
                        "s1/control-plane/file.control-plane.next-token",
                        "s1/control-plane/take-restored-datastore",
                        "s1/control-plane/service.k3s")
                .doesNotContain("s2/control-plane/file.control-plane.next-token");
        assertThat(bench.run(plan, ALL)).isEmpty();
        isAsInTheSnapshot(bench, "after a rotation");
        assertThat(bench.material.material(cluster).serverCredentials().version()).isEqualTo(2);
    }

    @Test
    void whoCannotBeStoppedIsInTheWayUnlessItsMachineIsOff() {
        var bench = changedSince(Specs.ha());
        bench.fleet.connected(bench.id("s1"), false);
        assertThat(bench.plan().steps()).isEmpty();
        assertThat(bench.plan().blockers())
                .extracting(Blocker::remedy)
                .containsExactly("bring the host back online, or power it off and add --off s1");

        sayOff(bench, "s1");
        bench.fleet.kill(bench.id("s1"), "control-plane", "k3s");
        assertThat(bench.plan().blockers()).isEmpty();
        assertThat(bench.run(bench.plan(), ALL)).isEmpty();
        assertThat(bench.plan().steps()).isEmpty();
        assertThat(bench.plan().away()).containsExactly("s1");

        bench.fleet.connected(bench.id("s1"), true);
        settles(bench);
        isAsInTheSnapshot(bench, "it is back");
    }

    @Test
    void everyMemberIsNeeded() {
        var bench = changedSince(Specs.ha());
        bench.fleet.connected(bench.id("e2"), false);
        assertThat(bench.plan().blockers())
                .extracting(Blocker::remedy)
                .containsExactly(
                        "bring the host back online, or replace it with another machine: add"
                                + " --replace e2");
    }

    private static void sayOff(Bench bench, String host) {
        var asked = bench.restore.orElseThrow();
        bench.restore =
                Optional.of(
                        new Intent.Restore(
                                asked.name(),
                                asked.takenAt(),
                                asked.sha256(),
                                asked.sizeBytes(),
                                asked.revisions(),
                                asked.after(),
                                asked.joined(),
                                Set.of(host)));
    }

    @ParameterizedTest
    @CsvSource({"s1, control-plane, k3s", "w1, worker, k3s-agent"})
    void whoHasDiedOfTheNewerVersionFollowsTheWayBackLater(String host, String role, String unit) {
        var bench = upgradedSince();
        bench.fleet.kill(bench.id(host), role, unit);
        bench.fleet.connected(bench.id(host), false);
        assertThat(bench.plan().blockers())
                .singleElement()
                .satisfies(it -> assertThat(it.remedy()).endsWith("--off " + host));

        sayOff(bench, host);
        assertThat(bench.plan().warnings())
                .anyMatch(it -> it.startsWith(host + " is offline and may keep the newer K3s"));
        settles(bench);
        bench.restore = Optional.empty();
        assertThat(bench.plan().blockers()).isEmpty();

        bench.fleet.connected(bench.id(host), true);
        settles(bench);
        assertThat(bench.fleet.nodes())
                .extracting(NodeState::kubeletVersion)
                .containsOnly("v1.33.2+k3s1");
    }
}
