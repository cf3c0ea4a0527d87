package io.davit.controller.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.controller.Bench;
import io.davit.controller.Specs;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.Role;
import io.davit.controller.model.spec.ValidSpec;
import io.davit.controller.plan.step.AgentWork.Disposal;
import io.davit.controller.plan.step.AgentWork.RemoveRole;
import io.davit.controller.plan.step.AgentWork.RunAction;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.Effect;
import io.davit.controller.plan.step.Plan;
import io.davit.controller.plan.step.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Hosts that leave the spec. */
class RemovalTest {

    private static final int ALL = 10_000;

    private static Bench converged(ValidSpec spec) {
        var bench = new Bench(spec, 1);
        assertThat(bench.run(bench.plan(), ALL)).isEmpty();
        assertThat(bench.plan().converged()).isTrue();
        return bench;
    }

    private static ValidSpec without(ValidSpec spec, String... names) {
        var hosts = new ArrayList<>(spec.cluster().hosts());
        hosts.removeIf(host -> Set.of(names).contains(host.name()));
        return with(spec, hosts);
    }

    private static ValidSpec and(ValidSpec spec, HostSpec... more) {
        var hosts = new ArrayList<>(spec.cluster().hosts());
        hosts.addAll(List.of(more));
        return with(spec, hosts);
    }

    private static HostSpec host(String name, String address, Role... roles) {
        return new HostSpec(name, address, List.of(roles), Map.of(), List.of());
    }

    private static ValidSpec with(ValidSpec spec, List<HostSpec> hosts) {
        return new ValidSpec(Specs.withHosts(spec.cluster(), hosts), spec.generation() + 1);
    }

    private static List<String> ids(Plan plan) {
        return plan.steps().stream().map(Step::id).toList();
    }

    private static Step step(Plan plan, String id) {
        return plan.steps().stream().filter(s -> s.id().equals(id)).findFirst().orElseThrow();
    }

    private static void runsWell(Bench bench) {
        var plan = bench.plan();
        assertThat(plan.blockers()).isEmpty();
        assertThat(bench.run(plan, ALL)).isEmpty();
        assertThat(bench.plan().steps()).extracting(Step::id).isEmpty();
        assertThat(bench.plan().converged()).isTrue();
        assertThat(bench.fleet.violations()).isEmpty();
    }

    @Test
    void aWorkerIsDrainedStoppedForgottenAndFree() {
        var bench = converged(Specs.ha());
        var id = bench.id("w2");
        bench.accept(without(bench.spec, "w2"));

        var plan = bench.plan();

        assertThat(ids(plan))
                .containsExactly(
                        "w2/node/cordon",
                        "w2/node/drain",
                        "w2/worker/service.k3s-agent",
                        "w2/worker/remove",
                        "w2/node/delete",
                        "w2/host/unbind");
        String uid = bench.fleet.node("w2").orElseThrow().uid();
        assertThat(plan.removals())
                .containsExactly(new Plan.Removal("w2", id, List.of("worker"), uid, false));
        assertThat(((RunAction) step(plan, "w2/node/delete").work()).args())
                .containsEntry("uid", uid);
        assertThat(step(plan, "w2/node/drain").downtime()).contains("emptyDir");
        runsWell(bench);
        assertThat(bench.fleet.node("w2")).isEmpty();
        assertThat(bench.bindings.host("w2")).isEmpty();
    }

    /** To replace it is the usual reason to remove one. */
    @Test
    void aWorkerWhoseK3sIsDeadLeavesAndThePlanSaysThatNobodyWaits() {
        var bench = converged(Specs.ha());
        bench.fleet.kill(bench.id("w2"), "worker", "k3s-agent");
        bench.accept(without(bench.spec, "w2"));

        var plan = bench.plan();

        assertThat(ids(plan))
                .as("Kubernetes starts its Pods elsewhere when no container is left here")
                .containsSubsequence("w2/node/drain", "w2/worker/remove", "w2/node/delete");
        assertThat(step(plan, "w2/node/drain").reason().note())
                .contains("K3s is not running on the host, so the drain does not wait");
        runsWell(bench);
    }

    @Test
    void aBrokenServerLeavesAndSoDoesALoadBalancerWithoutHaproxy() {
        var lone = host("b3", "198.18.0.21", Role.LOAD_BALANCER);
        var bench = converged(and(Specs.ha(), lone));
        bench.fleet.kill(bench.id("s3"), "control-plane", "k3s");
        bench.fleet.kill(bench.id("b3"), "load-balancer", "haproxy");
        bench.accept(without(bench.spec, "s3", "b3"));
        runsWell(bench);
        assertThat(bench.fleet.node("s3")).isEmpty();
    }

    @Test
    void aWorkerWhoseNodeSomebodyDeletedLeaves() {
        var bench = converged(Specs.ha());
        bench.fleet.deleteNode("w2");
        bench.accept(without(bench.spec, "w2"));
        assertThat(ids(bench.plan())).noneMatch(id -> id.startsWith("w2/node/"));
        runsWell(bench);
    }

    @Test
    void theRightOneOfTwoThatAreNamedAlike() {
        var spec =
                and(
                        without(Specs.ha(), "w1", "w2"),
                        host("worker-1", "198.18.0.17", Role.WORKER),
                        host("worker-10", "198.18.0.18", Role.WORKER));
        var bench = converged(spec);
        var one = bench.id("worker-1");
        bench.accept(without(spec, "worker-1"));

        var plan = bench.plan();

        assertThat(plan.steps()).allMatch(s -> s.host().equals("worker-1"));
        assertThat(plan.steps())
                .filteredOn(s -> s.work() instanceof RemoveRole)
                .allMatch(s -> s.hostId().equals(Optional.of(one)));
        runsWell(bench);
        assertThat(bench.fleet.node("worker-10")).isPresent();
        assertThat(bench.fleet.node("worker-1")).isEmpty();
    }

    @Test
    void aServerIsAskedAboutThenForgottenByLoadBalancersThenStopped() {
        var bench = converged(Specs.ha());
        bench.accept(without(bench.spec, "s3"));

        var ids = ids(bench.plan());

        assertThat(ids)
                .containsSubsequence(
                        "s3/control-plane/may-leave",
                        "e1/load-balancer/drain.s3",
                        "e1/load-balancer/file.load-balancer.haproxy-config-afterwards",
                        "e1/load-balancer/service.haproxy-afterwards",
                        "s3/node/cordon",
                        "s3/node/drain",
                        "s3/control-plane/service.k3s",
                        "s3/control-plane/remove",
                        "s3/node/delete",
                        "s3/host/unbind");
        assertThat(step(bench.plan(), "s3/control-plane/service.k3s").dependsOn())
                .contains(
                        "e1/load-balancer/service.haproxy-afterwards",
                        "e2/load-balancer/service.haproxy-afterwards");
        runsWell(bench);
    }

    /** It would bring clients to nobody. */
    @Test
    void aServerStaysWhileNoLoadBalancerCanForgetIt() {
        var bench = converged(Specs.ha());
        bench.fleet.connected(bench.id("e1"), false);
        bench.fleet.connected(bench.id("e2"), false);
        bench.accept(without(bench.spec, "s3"));

        var plan = bench.plan();

        assertThat(plan.postponed()).extracting(Blocker::host).containsExactly("e1");
        assertThat(ids(plan)).noneMatch(it -> it.startsWith("s3/"));

        bench.fleet.connected(bench.id("e1"), true);
        assertThat(bench.plan().postponed()).isEmpty();
        bench.fleet.connected(bench.id("e2"), true);
        runsWell(bench);
    }

    @Test
    void whatComesIsThereBeforeWhatLeavesGoes() {
        var bench = converged(Specs.ha());
        bench.accept(
                and(
                        without(bench.spec, "s3", "w1"),
                        host("s4", "198.18.0.19", Role.CONTROL_PLANE),
                        host("w3", "198.18.0.20", Role.WORKER)));

        var ids = ids(bench.plan());

        assertThat(ids)
                .containsSubsequence(
                        "e1/load-balancer/service.haproxy",
                        "s4/control-plane/joined",
                        "s3/control-plane/may-leave",
                        "e1/load-balancer/service.haproxy-afterwards",
                        "s3/control-plane/service.k3s");
        assertThat(step(bench.plan(), "w1/node/drain").dependsOn())
                .contains("w3/worker/await-node");
        runsWell(bench);
    }

    @Test
    void aLoadBalancerLetsGoOfTheVirtualIpBeforeTheOthersForgetIt() {
        var lone = host("b3", "198.18.0.21", Role.LOAD_BALANCER);
        var bench = converged(and(Specs.ha(), lone));
        bench.accept(without(bench.spec, "b3"));

        var plan = bench.plan();

        assertThat(ids(plan))
                .containsSubsequence(
                        "b3/load-balancer/service.keepalived",
                        "e1/load-balancer/file.load-balancer.keepalived-config",
                        "b3/load-balancer/remove",
                        "b3/host/unbind");
        assertThat(step(plan, "e1/load-balancer/file.load-balancer.keepalived-config").dependsOn())
                .contains("b3/load-balancer/service.keepalived");
        runsWell(bench);
    }

    @Test
    void theLastLoadBalancersAreNotReplacedAtOnce() {
        var b1 = host("b1", "198.18.0.21", Role.LOAD_BALANCER);
        var b2 = host("b2", "198.18.0.22", Role.LOAD_BALANCER);
        var plain = new ArrayList<HostSpec>();
        for (HostSpec host : Specs.ha().cluster().hosts()) {
            plain.add(host.has(Role.ETCD) ? host(host.name(), host.address(), Role.ETCD) : host);
        }
        var base = with(Specs.ha(), plain);
        var bench = converged(and(base, b1, b2));
        var old = List.of(bench.id("b1"), bench.id("b2"));
        bench.accept(
                and(
                        base,
                        host("b3", "198.18.0.23", Role.LOAD_BALANCER),
                        host("b4", "198.18.0.24", Role.LOAD_BALANCER)));

        assertThat(bench.plan().blockers())
                .extracting(Blocker::cause)
                .containsExactly(
                        "cannot remove the host: no remaining load balancer is running to take over"
                                + " the virtual IP");

        old.forEach(id -> bench.fleet.connected(id, false));
        bench.unreachable = Set.of("b1", "b2");
        assertThat(bench.plan().blockers()).as("nobody has the address any more").isEmpty();
    }

    @Test
    void somebodyElsesCordonIsLeftAlone() {
        var bench = converged(Specs.ha());
        bench.fleet.cordon("w1");
        assertThat(bench.plan().converged()).isTrue();
        bench.accept(without(bench.spec, "w1"));
        assertThat(ids(bench.plan())).doesNotContain("w1/node/cordon").contains("w1/node/drain");
        runsWell(bench);
    }

    @Test
    void aRemovalThatIsGivenUpTakesItsOwnCordonBack() {
        var bench = converged(Specs.ha());
        var whole = bench.spec;
        bench.accept(without(whole, "w1"));
        assertThat(bench.run(bench.plan(), 2)).isEmpty();
        assertThat(bench.fleet.node("w1").orElseThrow().cordonedBy()).isEqualTo("ha");

        bench.accept(whole);

        assertThat(ids(bench.plan())).containsExactly("w1/node/uncordon");
        runsWell(bench);
        assertThat(bench.fleet.node("w1").orElseThrow().unschedulable()).isFalse();
    }

    @Test
    void aHostThatWasLeavingComesBackAsSomethingElse() {
        for (int done = 0; done < 6; done++) {
            var bench = converged(Specs.ha());
            bench.accept(without(bench.spec, "w1"));
            assertThat(bench.run(bench.plan(), done)).isEmpty();
            bench.accept(and(bench.spec, host("w1", "198.18.0.17", Role.CONTROL_PLANE)));
            runsWell(bench);
        }
    }

    @Test
    void anUnreachableWorkerGoesOnlyWhereAPersonHasNamedIt() {
        var bench = converged(Specs.ha());
        bench.fleet.connected(bench.id("w2"), false);
        bench.accept(without(bench.spec, "w2"));
        assertThat(bench.plan().blockers())
                .extracting(Blocker::remedy)
                .containsExactly(
                        "bring the host back online; if it is permanently lost, force-remove it"
                                + " with --unreachable w2");

        bench.unreachable = Set.of("w2");
        var plan = bench.plan();

        assertThat(plan.blockers()).isEmpty();
        assertThat(ids(plan)).endsWith("w2/node/delete", "w2/host/unbind");
        assertThat(plan.steps())
                .filteredOn(s -> s.effect() == Effect.DESTROY)
                .extracting(Step::id)
                .containsExactly("w2/node/delete");
        assertThat(plan.removals()).allMatch(Plan.Removal::unreachable);
        assertThat(plan.warnings())
                .anyMatch(
                        w -> w.contains("rotates the K3s agent token because the host has a copy"))
                .anyMatch(w -> w.contains("data from it without asking again. Local volumes stay"));
        assertThat(step(plan, "w2/host/unbind").work().what())
                .contains("removes its worker role and K3s data but keeps its volumes");
        assertThat(bench.run(plan, ALL)).isEmpty();
        bench.unreachable = Set.of();
        assertThat(bench.plan().converged()).isTrue();
    }

    @Test
    void whatAWorkerSaidThatItIsKeepsNobodyFromGivingItUp() {
        var bench = converged(Specs.ha());
        var id = bench.id("w2");
        bench.fleet.claims(id, "load-balancer", "haproxy");
        bench.fleet.claims(id, "control-plane", "k3s");
        bench.fleet.connected(id, false);
        bench.accept(without(bench.spec, "w2"));
        bench.unreachable = Set.of("w2");

        var plan = bench.plan();

        assertThat(plan.blockers()).isEmpty();
        assertThat(plan.removals())
                .extracting(Plan.Removal::roles)
                .containsExactly(List.of("worker"));
        assertThat(ids(plan)).endsWith("w2/node/delete", "w2/host/unbind");
    }

    /** The same machine on a new disk, as the plan tells it; nobody else is touched. */
    @Test
    void aWorkerThatWasInstalledAnewComesBackUnderItsName() {
        var bench = converged(Specs.ha());
        var whole = bench.spec;
        bench.fleet.connected(bench.id("w2"), false);
        var again =
                bench.fleet.add(new Random(7), whole.cluster().host("w2").orElseThrow().address());
        assertThat(bench.plan().blockers())
                .extracting(Blocker::remedy)
                .singleElement()
                .asString()
                .endsWith("apply with --replace w2");

        bench.fleet.name(again.id(), "w2");
        bench.bindings = bench.bindings.replacing(Set.of("w2"));
        var plan = bench.plan();
        assertThat(plan.steps()).extracting(Step::host).containsOnly("w2");
        assertThat(bench.run(plan, ALL)).isEmpty();
        assertThat(bench.plan().converged()).isTrue();

        assertThat(bench.bindings.host("w2")).contains(again.id());
    }

    /** Kubernetes would start elsewhere what runs there. */
    @Test
    void theNodeOfAMachineThatTookAnOthersPlaceIsItsOwnOnceK3sHasStarted() {
        var bench = converged(Specs.ha());
        bench.fleet.connected(bench.id("w2"), false);
        var address = bench.spec.cluster().host("w2").orElseThrow().address();
        var again = bench.fleet.add(new Random(7), address);
        bench.fleet.name(again.id(), "w2");
        bench.bindings = bench.bindings.replacing(Set.of("w2"));
        var plan = bench.plan();
        assertThat(ids(plan)).contains("w2/node/delete");
        assertThat(bench.run(plan, ids(plan).indexOf("w2/worker/service.k3s-agent") + 1)).isEmpty();

        bench.fleet.connected(again.id(), false);
        assertThat(ids(bench.plan())).doesNotContain("w2/node/delete");
        bench.fleet.connected(again.id(), true);
        bench.fleet.kill(again.id(), "worker", "k3s-agent");
        assertThat(ids(bench.plan())).doesNotContain("w2/node/delete");
        runsWell(bench);
    }

    /** Its password went with its files, and nobody can tell that its node is still there. */
    @Test
    void aWorkerThatStaysAfterAllIsLetInAgainAlsoWhereNoServerCouldTell() {
        var bench = converged(Specs.of(1, 1, 2, false));
        var whole = bench.spec;
        bench.accept(without(whole, "w1"));
        var plan = bench.plan();
        assertThat(bench.run(plan, ids(plan).indexOf("w1/worker/remove") + 1)).isEmpty();
        bench.fleet.kill(bench.id("s1"), "control-plane", "k3s");
        bench.accept(new ValidSpec(whole.cluster(), bench.spec.generation() + 1));

        assertThat(ids(bench.plan()))
                .containsSubsequence(
                        "s1/control-plane/service.k3s",
                        "w1/node/forget-password",
                        "w1/worker/service.k3s-agent");
        assertThat(bench.run(bench.plan(), ALL)).isEmpty();
        runsWell(bench); // its node was cordoned
    }

    @Test
    void anUnreachableLoadBalancerGoesAndTheOthersForgetIt() {
        String balancer = "    - {name: b2, address: 198.18.0.40, roles: [load-balancer]}\n";
        var bench = converged(Specs.read(Specs.HA + balancer));
        int starts = bench.fleet.totalStarts();
        bench.fleet.connected(bench.id("b2"), false);
        bench.accept(without(bench.spec, "b2"));
        bench.unreachable = Set.of("b2");

        var plan = bench.plan();

        assertThat(plan.blockers()).isEmpty();
        assertThat(plan.warnings())
                .anyMatch(it -> it.contains("it may still answer on the endpoint address"));
        assertThat(bench.run(plan, ALL)).isEmpty();
        assertThat(bench.bindings.host("b2")).isEmpty();
        assertThat(bench.fleet.totalStarts()).as("it knew nothing").isEqualTo(starts);
    }

    @Test
    void nothingIsGivenUpThatStays() {
        var bench = converged(Specs.ha());
        bench.unreachable = Set.of("w1");
        assertThat(bench.plan().blockers())
                .extracting(Blocker::cause)
                .containsExactly(
                        "--unreachable names this host, but the plan does not remove a host with"
                                + " this name");
    }

    /** As an operation finds it that has given it up. */
    @Test
    void whoHasGoneIsInNobodysWay() {
        var bench = converged(Specs.ha());
        bench.unreachable = Set.of("w9");
        assertThat(bench.plan().converged()).isTrue();
        assertThat(bench.plan().warnings()).anyMatch(it -> it.startsWith("w9: "));
    }

    @Test
    void withoutAServerThatCanTellNothingLeaves() {
        var bench = converged(Specs.small());
        bench.fleet.kill(bench.id("s1"), "control-plane", "k3s");
        bench.accept(without(bench.spec, "w2"));
        var plan = bench.plan();
        assertThat(plan.blockers()).isEmpty();
        assertThat(plan.postponed()).extracting(Blocker::host).containsExactly("w2");
        assertThat(plan.steps()).extracting(Step::host).doesNotContain("w2");
        assertThat(bench.run(plan, ALL)).isEmpty();
        runsWell(bench);
    }

    @Test
    void aRemovalThatStoppedAnywhereIsFinishedByTheNext() {
        int steps;
        {
            var bench = converged(Specs.ha());
            bench.accept(without(bench.spec, "s3", "w1"));
            steps = bench.plan().steps().size();
        }
        for (int done = 0; done <= steps; done++) {
            var bench = converged(Specs.ha());
            bench.accept(without(bench.spec, "s3", "w1"));
            assertThat(bench.run(bench.plan(), done)).isEmpty();
            runsWell(bench);
            assertThat(bench.fleet.nodes()).hasSize(3);
        }
    }

    @Test
    void aClusterIsTakenDownInOrder() {
        var bench = converged(Specs.ha());
        bench.takeDown = Optional.of(Disposal.DESTROY);

        var plan = bench.plan();

        assertThat(plan.removals()).hasSize(8);
        assertThat(ids(plan))
                .containsSubsequence(
                        "w2/worker/remove",
                        "s1/control-plane/remove",
                        "e1/load-balancer/remove",
                        "e1/etcd/remove",
                        "e1/host/unbind",
                        "cluster/end");
        assertThat(step(plan, "s1/control-plane/remove").dependsOn())
                .containsExactly("w1/worker/remove", "w2/worker/remove");
        assertThat(bench.run(plan, ALL)).isEmpty();
        assertThat(bench.ended).isTrue();
        assertThat(bench.bindings.byName()).isEmpty();
        assertThat(bench.fleet.violations()).isEmpty();
    }

    @Test
    void aClusterWithAHostAwayIsTakenDownOnlyWithoutIt() {
        var bench = converged(Specs.ha());
        bench.takeDown = Optional.of(Disposal.KEEP);
        bench.fleet.connected(bench.id("e3"), false);
        assertThat(bench.plan().blockers()).extracting(Blocker::host).containsExactly("e3");
        bench.unreachable = Set.of("e3");
        assertThat(bench.plan().blockers()).isEmpty();
    }
}
