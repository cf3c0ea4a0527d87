package io.davit.controller.plan.role.reboot;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.NodeState;
import io.davit.controller.Bench;
import io.davit.controller.Facts;
import io.davit.controller.Specs;
import io.davit.controller.engine.operation.Envelope;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.ValidSpec;
import io.davit.controller.plan.step.AgentWork;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.plan.step.Plan;
import io.davit.controller.plan.step.Step;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** In which order hosts boot anew, and what holds wherever that stops. */
final class RebootsTest {

    private static final int ALL = 10_000;

    private static Bench built(ValidSpec spec) {
        var bench = new Bench(spec, 3);
        assertThat(bench.run(bench.plan(), ALL)).isEmpty();
        assertThat(bench.plan().converged()).isTrue();
        return bench;
    }

    private static List<String> names(Bench bench) {
        return bench.spec.cluster().hosts().stream().map(HostSpec::name).toList();
    }

    private static String boot(Bench bench, String host) {
        var id = bench.id(host);
        return bench.fleet.hosts().stream()
                .filter(it -> it.hostId().equals(id))
                .findFirst()
                .flatMap(it -> it.observation())
                .orElseThrow()
                .facts()
                .bootId();
    }

    /** These are to boot anew, from the boots that they are in now. */
    private static void ask(Bench bench, List<String> hosts) {
        var boots = new TreeMap<String, String>();
        hosts.forEach(host -> boots.put(host, boot(bench, host)));
        bench.reboot = Optional.of(new Intent.Reboot(boots));
    }

    private static Bench asked(ValidSpec spec) {
        var bench = built(spec);
        ask(bench, names(bench));
        return bench;
    }

    private static List<String> rebooting(Plan plan) {
        return plan.steps().stream()
                .filter(step -> step.work() instanceof AgentWork.Reboot)
                .map(Step::host)
                .toList();
    }

    private static void allBootedOnce(Bench bench, String when) {
        assertThat(names(bench))
                .as(when)
                .allSatisfy(host ->
                        assertThat(bench.fleet.reboots(bench.id(host))).as(host).isEqualTo(1));
        assertThat(bench.fleet.nodes()).as(when).noneMatch(NodeState::unschedulable);
        assertThat(bench.fleet.violations()).as(when).isEmpty();
        bench.reboot = Optional.empty();
        assertThat(bench.plan().converged()).as(when).isTrue();
    }

    /** e1 leads etcd and has the virtual IP. */
    @Test
    void membersBootBeforeServersAndWorkersAndTheLeaderIsTheLastOfItsKind() {
        var bench = asked(Specs.ha());
        bench.fleet.facts(
                bench.id("e1"),
                facts ->
                        Facts.with(
                                facts,
                                Map.of("addresses", List.of("198.18.0.11", "198.18.0.100"))));
        bench.etcdLeader = Optional.of(bench.id("e1"));
        var plan = bench.plan();

        assertThat(rebooting(plan)).containsExactly("e2", "e3", "e1", "s1", "s2", "s3", "w1", "w2");
        assertThat(plan.outline())
                .contains("1. etcd members, one at a time: e2, e3, e1")
                .contains("3. workers: w1 first; if it is healthy, then w2");
        assertThat(plan.steps())
                .extracting(Step::id)
                .containsSubsequence(
                        "s1/host/may-reboot",
                        "s1/node/cordon",
                        "s1/node/drain",
                        "e1/load-balancer/drain.s1",
                        "s1/host/drained",
                        "s1/host/reboot",
                        "s1/host/await-boot",
                        "s1/control-plane/await",
                        "e1/load-balancer/ready.s1",
                        "s1/node/uncordon",
                        "s2/host/may-reboot");
        assertThat(bench.run(plan, ALL)).isEmpty();
        assertThat(bench.plan().steps()).isEmpty();
        allBootedOnce(bench, "at the end");
    }

    @Test
    void nobodyBootsTwiceWhereverItIsInterrupted() {
        int steps = asked(Specs.ha()).plan().steps().size();
        for (int done = 0; done <= steps; done++) {
            var bench = asked(Specs.ha());
            var approved = bench.plan();
            var envelope = Envelope.of(approved, bench.bindings);
            bench.run(approved, done);
            for (var next = bench.plan(); !next.steps().isEmpty(); next = bench.plan()) {
                assertThat(next.blockers()).as("after %d steps", done).isEmpty();
                assertThat(envelope.outside(next, bench.bindings))
                        .as("after %d steps", done)
                        .isEmpty();
                assertThat(bench.run(next, ALL)).as("after %d steps", done).isEmpty();
            }
            allBootedOnce(bench, "after %d steps".formatted(done));
        }
        System.out.printf("reboots: 8 hosts, interrupted after each of %d steps%n", steps);
    }

    @Test
    void hostsWithSeveralRolesBootAsWell() {
        for (int balancers = 0; balancers <= 3; balancers++) {
            var bench = asked(Specs.of(3, 3, 12, balancers, true));
            var plan = bench.plan();
            assertThat(plan.blockers()).extracting(Blocker::cause).hasSize(balancers == 1 ? 1 : 0);
            bench.run(plan, ALL);
            allBootedOnce(bench, balancers + " load balancers");
        }
    }

    @Test
    void whatStandsAloneIsAwayOnlyWhereAPersonAcceptsThat() {
        var bench = asked(Specs.small());
        assertThat(bench.plan().blockers())
                .extracting(it -> it.host() + ": " + it.cause() + "; " + it.remedy())
                .containsExactly(
                        "s1: cannot reboot the host: no other control-plane host is online; accept"
                                + " the downtime with --allow-downtime, or omit this host");
        ask(bench, List.of("e1", "w1"));
        assertThat(bench.plan().blockers()).isEmpty();
        ask(bench, names(bench));
        bench.allowDowntime = true;
        for (var plan = bench.plan(); !plan.steps().isEmpty(); plan = bench.plan()) {
            assertThat(plan.blockers()).isEmpty();
            assertThat(bench.run(plan, ALL)).isEmpty();
        }
        allBootedOnce(bench, "at the end");
    }

    @Test
    void aNodeThatSomebodyElseCordonedStaysSo() {
        var bench = built(Specs.ha());
        bench.fleet.cordon("w1");
        ask(bench, List.of("w1"));
        assertThat(bench.plan().steps())
                .extracting(Step::id)
                .contains("w1/node/drain")
                .doesNotContain("w1/node/cordon", "w1/node/uncordon");
    }

    @Test
    void whoIsAwayOrUnknownIsNamedBeforeAnybodyBoots() {
        var bench = built(Specs.ha());
        bench.fleet.connected(bench.id("w2"), false);
        bench.reboot =
                Optional.of(new Intent.Reboot(Map.of("w1", boot(bench, "w1"), "w2", "", "w9", "")));
        assertThat(bench.plan().blockers())
                .extracting(it -> it.host() + ": " + it.cause())
                .containsExactly(
                        "w2: cannot reboot the host: it is offline",
                        "w9: cluster ha has no host with this name");
    }

    @Test
    void nobodyFollowsOneOfItsKindThatIsDown() {
        var bench = built(Specs.ha());
        bench.allowDowntime = true;
        bench.fleet.connected(bench.id("s1"), false);
        bench.fleet.kill(bench.id("e2"), "load-balancer", "keepalived");

        ask(bench, List.of("s2", "e1"));
        assertThat(bench.plan().blockers()).extracting(Blocker::host).containsOnly("s1", "e2");

        ask(bench, List.of("e2", "w1"));
        assertThat(bench.plan().blockers()).isEmpty();
    }

    @Test
    void whoSendsClientsToLoadBalancersByANameIsToldThatDavitCannotKeepThemAway() {
        var named =
                Specs.read(
                        Specs.HA.replace("virtualIp: 198.18.0.100", "names: [api.example.test]"));

        assertThat(asked(named).plan().warnings())
                .anyMatch(it -> it.contains("clients that connect to e1, e2"));
        assertThat(asked(Specs.ha()).plan().warnings())
                .noneMatch(it -> it.contains("clients that connect"));
    }

    @Test
    void aWorkerWhoseK3sHasNotComeBackIsToldBeforeTheNextFollows() {
        var bench = built(Specs.ha());
        bench.fleet.kill(bench.id("w1"), "worker", "k3s-agent");
        ask(bench, List.of("w2"));

        assertThat(bench.plan().warnings()).anyMatch(it -> it.startsWith("w1 is unhealthy"));
    }

    /** It is called Ready all through a quick boot. */
    @Test
    void aNodeCountsAsReadyOnlyOnceItTellsOfAnotherBoot() {
        var bench = asked(Specs.ha());
        var steps = bench.plan().steps();

        for (String node : List.of("s1", "w1")) {
            assertThat(
                            steps.stream()
                                    .filter(it -> it.host().equals(node))
                                    .map(it -> it.work().toString())
                                    .collect(Collectors.joining()))
                    .containsSubsequence("node-booted", boot(bench, node), "node-ready");
        }
    }
}
