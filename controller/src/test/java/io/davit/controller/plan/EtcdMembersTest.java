package io.davit.controller.plan;

import static io.davit.controller.plan.PlannerTest.ids;
import static io.davit.controller.plan.PlannerTest.step;
import static org.assertj.core.api.Assertions.assertThat;

import io.davit.controller.Bench;
import io.davit.controller.Specs;
import io.davit.controller.engine.operation.Envelope;
import io.davit.controller.model.spec.ValidSpec;
import io.davit.controller.plan.rotation.ServerRotation;
import io.davit.controller.plan.step.AgentWork.RunAction;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.EtcdState;
import io.davit.controller.plan.step.Plan;
import io.davit.controller.plan.step.Step;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Etcd's members follow the file, and what happens meanwhile makes no difference in the end. */
class EtcdMembersTest {

    private static final int ALL = 10_000;

    private static final List<List<String>> CHAIN =
            List.of(
                    List.of("e1"),
                    List.of("e1", "e2", "e3"),
                    List.of("e1", "e2", "e3", "e4", "e5"),
                    List.of("e1", "e3", "e5"),
                    List.of("e5"));

    /**
     * Two servers behind a load balancer; these hosts have the role etcd, whatever else they do.
     */
    private static ValidSpec spec(long generation, List<String> members) {
        var text = new StringBuilder(Specs.SMALL.replaceAll("(?s)  hosts:.*", "  hosts:\n"));
        line(text, "b1", 10, "load-balancer", members);
        for (int i = 1; i <= 9; i++) {
            if (members.contains("e" + i)) {
                line(text, "e" + i, 10 + i, "", members);
            }
        }
        line(text, "s1", 21, "control-plane", members);
        line(text, "s2", 22, "control-plane", members);
        line(text, "w1", 23, "worker", members);
        return new ValidSpec(Specs.read(text.toString()).cluster(), generation);
    }

    private static void line(
            StringBuilder text, String name, int last, String role, List<String> members) {
        String roles = !members.contains(name) ? role : role.isEmpty() ? "etcd" : "etcd, " + role;
        text.append(
                "    - {name: %s, address: 198.18.0.%d, roles: [%s]}\n"
                        .formatted(name, last, roles));
    }

    private static Bench up(List<String> members) {
        var bench = new Bench(spec(1, members), 1);
        runsWell(bench, "bring-up");
        return bench;
    }

    private static void wants(Bench bench, List<String> members) {
        bench.accept(spec(bench.spec.generation() + 1, members));
    }

    private static void runsWell(Bench bench, String what) {
        var plan = bench.plan();
        assertThat(plan.blockers()).as(what).isEmpty();
        assertThat(plan.postponed()).as(what).isEmpty();
        assertThat(bench.run(plan, ALL)).as(what).isEmpty();
        assertThat(bench.fleet.violations()).as(what).isEmpty();
        assertThat(bench.plan().steps()).as(what).extracting(Step::id).isEmpty();
        assertThat(bench.plan().converged()).as(what).isTrue();
    }

    private static List<String> members(Bench bench) {
        return bench.record.etcd().members().stream().map(EtcdState.Member::host).sorted().toList();
    }

    private static int starts(Bench bench, String host, String role, String unit) {
        return bench.fleet.starts(bench.id(host), role, unit);
    }

    @Test
    void theyFollowTheFileAndEachServerRestartsOnceForIt() {
        var bench = up(CHAIN.getFirst());
        for (int i = 1; i < CHAIN.size(); i++) {
            wants(bench, CHAIN.get(i));
            runsWell(bench, "to " + CHAIN.get(i));
            assertThat(members(bench)).isEqualTo(CHAIN.get(i));
            assertThat(starts(bench, "s1", "control-plane", "k3s")).isEqualTo(1 + i);
            assertThat(starts(bench, "s2", "control-plane", "k3s")).isEqualTo(1 + i);
            for (String member : CHAIN.get(i)) {
                assertThat(starts(bench, member, "etcd", "etcd")).as(member).isEqualTo(1);
            }
        }
    }

    /** With its vote and an empty disk it would vote without what it knew. */
    @Test
    void oneThatIsWantedAgainLeavesBeforeItIsPreparedToJoin() {
        var five = List.of("e1", "e2", "e3", "e4", "e5");
        var bench = up(five);
        wants(bench, List.of("e1", "e3", "e5"));
        var plan = bench.plan();
        assertThat(bench.run(plan, ids(plan).indexOf("e2/etcd/leaves") + 1)).isEmpty();
        wants(bench, five);

        assertThat(ids(bench.plan()))
                .containsSubsequence("e2/etcd/member-remove", "e2/etcd/file.etcd.config");
        runsWell(bench, "wanted again");
        assertThat(members(bench)).isEqualTo(five);
    }

    @Test
    void oneJoinsAfterTheOtherAndServersLearnOfThemWhenAllHaveTheirVotes() {
        var bench = up(List.of("e1"));
        wants(bench, List.of("e1", "e2", "e3"));

        var plan = bench.plan();

        assertThat(ids(plan))
                .containsSubsequence(
                        "e2/etcd/joins",
                        "e2/etcd/member-add",
                        "e2/etcd/service.etcd",
                        "e2/etcd/member-promote",
                        "e2/etcd/await",
                        "e2/etcd/joined",
                        "e3/etcd/joins",
                        "e3/etcd/joined",
                        "s1/control-plane/file.control-plane.config",
                        "s1/control-plane/service.k3s",
                        "s2/control-plane/service.k3s");
        assertThat(step(plan, "e3/etcd/joins").dependsOn()).contains("e2/etcd/joined");
        assertThat(step(plan, "s1/control-plane/file.control-plane.config").dependsOn())
                .contains("e3/etcd/joined");
        assertThat(((RunAction) step(plan, "e3/etcd/member-add").work()).args())
                .containsEntry("others", "https://198.18.0.11:2380,https://198.18.0.12:2380")
                .containsEntry("member", bench.id("e3").value());
        assertThat(step(plan, "e3/etcd/member-add").hostId()).contains(bench.id("e1"));
        assertThat(step(plan, "e3/etcd/joined").faultTolerance())
                .isEqualTo("etcd tolerates the loss of 1 of 3 members after this step");
    }

    /** Its host has no other role, and another one takes its place in the same apply. */
    @Test
    void anOnlyMemberMovesToAnotherHostInOneApply() {
        var bench = up(List.of("e1"));
        wants(bench, List.of("e4"));

        var plan = bench.plan();

        assertThat(ids(plan))
                .containsSubsequence(
                        "e4/etcd/joined",
                        "s2/control-plane/service.k3s",
                        "e1/etcd/leaves",
                        "e1/etcd/member-remove",
                        "e1/etcd/left",
                        "e1/etcd/remove",
                        "e1/host/unbind");
        assertThat(step(plan, "e1/etcd/leaves").dependsOn()).contains("s2/control-plane/await");
        runsWell(bench, "to e4");
        assertThat(members(bench)).containsExactly("e4");
    }

    @Test
    void hostsThatHaveOtherRolesBecomeMembersAndStayWhatTheyWereAfterwards() {
        var bench = up(List.of("e1"));
        wants(bench, List.of("s1", "s2", "b1"));
        runsWell(bench, "to the others");
        assertThat(members(bench)).containsExactly("b1", "s1", "s2");
        assertThat(bench.bindings.host("e1")).isEmpty();

        wants(bench, List.of("w1"));
        runsWell(bench, "to a worker");
        assertThat(members(bench)).containsExactly("w1");
        assertThat(bench.bindings.byName()).containsOnlyKeys("b1", "s1", "s2", "w1");
        assertThat(bench.plan().converged()).isTrue();
    }

    /** After any number of steps the next plan does the rest, and nothing that nobody approved. */
    @Test
    void whatStoppedAnywhereIsFinishedByTheNext() {
        int interruptions = 0;
        for (int i = 1; i < CHAIN.size(); i++) {
            int steps = before(i).plan().steps().size();
            for (int done = 0; done <= steps; done++) {
                var bench = before(i);
                String what = "to %s, stopped after %d".formatted(CHAIN.get(i), done);
                var first = bench.plan();
                var envelope = Envelope.of(first, bench.bindings.with(first.newBindings()));
                assertThat(bench.run(first, done)).as(what).isEmpty();
                assertThat(envelope.outside(bench.plan(), bench.bindings)).as(what).isEmpty();
                runsWell(bench, what);
                assertThat(members(bench)).as(what).isEqualTo(CHAIN.get(i));
                interruptions++;
            }
        }
        System.out.printf("etcd members: %d interruptions of 1 → 3 → 5 → 3 → 1%n", interruptions);
    }

    private static Bench before(int change) {
        var bench = up(CHAIN.get(change - 1));
        wants(bench, CHAIN.get(change));
        return bench;
    }

    /** Wherever it stopped, a person may want something else then. */
    @Test
    void whoeverWasOnTheWayInOrOutMayBeWantedOtherwise() {
        for (int i = 1; i < CHAIN.size(); i++) {
            int steps = before(i).plan().steps().size();
            for (int done = 0; done <= steps; done += 2) {
                var bench = before(i);
                assertThat(bench.run(bench.plan(), done)).isEmpty();
                var next = done % 4 == 0 ? CHAIN.get(i - 1) : List.of("e2", "s1", "w1");
                String what = "to %s, after %d to %s".formatted(CHAIN.get(i), done, next);
                wants(bench, next);
                runsWell(bench, what);
                assertThat(members(bench)).as(what).isEqualTo(next);
            }
        }
    }

    @Test
    void aHostThatIsAMemberOnceMoreHasAnotherDataDirectory() {
        var bench = up(List.of("e1", "s1", "w1"));
        String first = directory(bench, "w1");
        wants(bench, List.of("e1"));
        runsWell(bench, "without");
        wants(bench, List.of("e1", "s1", "w1"));
        runsWell(bench, "again");
        assertThat(directory(bench, "w1"))
                .isNotEqualTo(first)
                .matches("[a-z0-9]{8}-" + bench.id("w1"));
    }

    private static String directory(Bench bench, String host) {
        return bench.record.etcd().members().stream()
                .filter(it -> it.host().equals(host))
                .findFirst()
                .orElseThrow()
                .dataDirectory();
    }

    private static void dies(Bench bench, String host) {
        bench.fleet.kill(bench.id(host), "etcd", "etcd");
        bench.fleet.connected(bench.id(host), false);
    }

    @Test
    void oneThatNeverComesBackLeavesFirstAndWhatItKnewChangesWhenAnotherHasTakenItsPlace() {
        var bench = up(List.of("e1", "e2", "e3"));
        dies(bench, "e2");
        wants(bench, List.of("e1", "e3", "e4"));
        bench.unreachable = Set.of("e2");

        var plan = bench.plan();

        assertThat(plan.blockers()).isEmpty();
        assertThat(plan.warnings())
                .anyMatch(it -> it.startsWith("e2: ") && it.contains("Its disk"));
        assertThat(ids(plan))
                .containsSubsequence(
                        ServerRotation.GIVE,
                        "e2/etcd/left",
                        "e4/etcd/joined",
                        "e1/etcd/service.etcd",
                        "e3/etcd/service.etcd",
                        "s2/control-plane/service.k3s",
                        ServerRotation.END,
                        "e2/host/unbind");
        assertThat(plan.steps())
                .as("nobody is asked while certificates change")
                .filteredOn(step -> step.id().equals("e2/etcd/member-remove"))
                .singleElement()
                .satisfies(step -> assertThat(step.dependsOn()).contains(ServerRotation.GIVE));
        runsWell(bench, "without e2");
        assertThat(members(bench)).containsExactly("e1", "e3", "e4");
    }

    @Test
    void oneThatWasEvictedLeavesInTheSameWay() {
        var bench = up(List.of("e1", "e2", "e3"));
        bench.fleet.evict(bench.id("e2"));
        assertThat(bench.plan().warnings())
                .anyMatch(it -> it.contains("remove it from the spec and apply"));
        wants(bench, List.of("e1", "e3", "e4"));
        runsWell(bench, "without e2");
        assertThat(members(bench)).containsExactly("e1", "e3", "e4");
    }

    /** With two left none can restart for other credentials unnoticed. */
    @Test
    void withoutASubstituteAPersonAcceptsThatOneOfTwoRestarts() {
        var bench = up(List.of("e1", "e2", "e3"));
        dies(bench, "e2");
        wants(bench, List.of("e1", "e3"));
        bench.unreachable = Set.of("e2");
        assertThat(bench.plan().blockers())
                .extracting(Blocker::remedy)
                .allMatch(it -> it.contains("--allow-downtime"))
                .isNotEmpty();
        bench.allowDowntime = true;
        runsWell(bench, "two left");
        assertThat(bench.plan().warnings())
                .contains(
                        "an even number of etcd members adds no fault tolerance: of 2 members none"
                                + " can fail, the same as with 1; with 3 members, 1 can fail");
    }

    /** With its name and its address. */
    @Test
    void anotherMachineTakesTheOldOnesPlaceAndNobodyRestarts() {
        var bench = up(List.of("e1", "e2", "e3"));
        int starts = bench.fleet.totalStarts();
        dies(bench, "e2");
        var old = bench.id("e2");
        var next = bench.fleet.add(new Random(7), "198.18.0.12");
        bench.fleet.name(next.id(), "e2");
        assertThat(bench.plan().blockers())
                .extracting(Blocker::remedy)
                .singleElement()
                .asString()
                .endsWith("apply with --replace e2");
        bench.bindings = bench.bindings.replacing(Set.of("e2"));

        var plan = bench.plan();

        assertThat(plan.removals()).extracting(Plan.Removal::hostId).containsExactly(old);
        assertThat(ids(plan)).containsSubsequence("e2/etcd/left", "e2/etcd/joined");
        assertThat(plan.steps())
                .filteredOn(it -> !it.id().endsWith("/host/reach"))
                .extracting(Step::host)
                .containsOnly("e2");
        runsWell(bench, "replaced");
        assertThat(bench.record.etcd().isMember(next.id())).isTrue();
        assertThat(bench.record.etcd().isMember(old)).isFalse();
        assertThat(bench.fleet.totalStarts() - starts).isEqualTo(1);
    }

    @Test
    void withoutAQuorumNothingIsTouchedAndThePlanNamesTheWayBack() {
        var bench = up(List.of("e1", "e2", "e3"));
        dies(bench, "e2");
        dies(bench, "e3");
        wants(bench, List.of("e1", "e4", "e5"));
        bench.unreachable = Set.of("e2", "e3");

        var plan = bench.plan();

        assertThat(plan.blockers())
                .anySatisfy(it -> {
                    assertThat(it.cause())
                            .startsWith(
                                    "etcd has no quorum: its members are e1, e2, e3; only e1 is"
                                            + " available, but 2 are required");
                    assertThat(it.remedy()).contains("restore a snapshot");
                });
        assertThat(ids(plan)).noneMatch(it -> it.contains("/etcd/join") || it.endsWith("/leaves"));
    }

    @Test
    void nobodyJoinsWhileAnotherIsAway() {
        var bench = up(List.of("e1", "e2", "e3"));
        bench.fleet.connected(bench.id("e2"), false);
        wants(bench, List.of("e1", "e2", "e3", "e4", "e5"));
        assertThat(bench.plan().blockers())
                .extracting(Blocker::host)
                .as("it may come back at any time")
                .containsExactly("e2");
        assertThat(ids(bench.plan()))
                .as("servers go on with the members that there are")
                .noneMatch(it -> it.startsWith("s1/control-plane"));
    }

    /** Etcd lets nobody in while it misses one; who is half in cannot go on either. */
    @Test
    void aMemberThatIsLostWhileAnotherJoinsIsReplacedWhereverThatStopped() {
        var five = List.of("e1", "e2", "e3", "e4", "e5");
        int steps = before(2).plan().steps().size();
        for (int done = 0; done <= steps; done += 3) {
            for (boolean inPlace : new boolean[] {true, false}) {
                var bench = before(2);
                String what = "after %d, %s".formatted(done, inPlace ? "in place" : "elsewhere");
                assertThat(bench.run(bench.plan(), done)).as(what).isEmpty();
                dies(bench, "e2");
                if (inPlace) {
                    var next = bench.fleet.add(new Random(7), "198.18.0.12");
                    bench.fleet.name(next.id(), "e2");
                    bench.bindings = bench.bindings.replacing(Set.of("e2"));
                } else {
                    wants(bench, List.of("e1", "e3", "e4", "e5", "e6"));
                    bench.unreachable = Set.of("e2");
                }
                runsWell(bench, what);
                assertThat(members(bench))
                        .as(what)
                        .isEqualTo(inPlace ? five : List.of("e1", "e3", "e4", "e5", "e6"));
            }
        }
    }

    /** A member that is broken is in the way of those that are to come. */
    @Test
    void oneThatIsHereAndDoesNotServeGoesBeforeOthersCome() {
        var bench = up(List.of("e1", "e2", "e3"));
        bench.fleet.kill(bench.id("e2"), "etcd", "etcd");
        bench.fleet.deleteDataDirectories(bench.id("e2"));
        wants(bench, List.of("e1", "e3", "e4"));
        assertThat(ids(bench.plan())).containsSubsequence("e2/etcd/left", "e4/etcd/joins");
        runsWell(bench, "without e2");
        assertThat(bench.bindings.host("e2")).isEmpty();
    }

    /** Nobody has seen it get its vote; by that alone etcd does without the dead one. */
    @Test
    void oneWhoseJoiningNobodyHasSeenTheEndOfIsAMember() {
        var bench = up(List.of("e1"));
        wants(bench, List.of("e1", "e2", "e3"));
        var plan = bench.plan();
        assertThat(bench.run(plan, ids(plan).indexOf("e3/etcd/member-promote") + 1)).isEmpty();
        dies(bench, "e2");
        wants(bench, List.of("e1", "e3"));
        bench.unreachable = Set.of("e2");
        bench.allowDowntime = true;

        assertThat(ids(bench.plan())).containsSubsequence("e3/etcd/has-vote", "e2/etcd/left");
        runsWell(bench, "e2 is lost");
        assertThat(members(bench)).containsExactly("e1", "e3");
    }

    /** Its vote is what lets etcd do without the dead one. */
    @Test
    void aMemberThatIsToLeaveStaysUntilOneThatIsLostMeanwhileIsReplaced() {
        var bench = up(List.of("e1", "e2", "e3"));
        bench.allowDowntime = true;
        wants(bench, List.of("e2", "e3"));
        var plan = bench.plan();
        assertThat(bench.run(plan, ids(plan).indexOf("e1/etcd/leaves") + 1)).isEmpty();
        dies(bench, "e2");
        var next = bench.fleet.add(new Random(7), "198.18.0.12");
        bench.fleet.name(next.id(), "e2");
        bench.bindings = bench.bindings.replacing(Set.of("e2"));

        assertThat(ids(bench.plan()))
                .containsSubsequence("e2/etcd/left", "e2/etcd/joined", "e1/etcd/left");
        runsWell(bench, "e1 has left");
        assertThat(members(bench)).containsExactly("e2", "e3");
    }
}
