package io.davit.controller.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.controller.Bench;
import io.davit.controller.Specs;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.Role;
import io.davit.controller.model.spec.ValidSpec;
import io.davit.controller.plan.step.Plan;
import io.davit.controller.plan.step.Step;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Hosts that stay and gain and lose roles. */
class RoleChangesTest {

    private static final int ALL = 10_000;

    private static Bench converged(ValidSpec spec) {
        var bench = new Bench(spec, 1);
        assertThat(bench.run(bench.plan(), ALL)).isEmpty();
        assertThat(bench.plan().converged()).isTrue();
        return bench;
    }

    /** The same cluster, in which some hosts have other roles: "s1", "[worker]". */
    private static ValidSpec changed(ValidSpec spec, Map<String, List<Role>> roles) {
        var hosts =
                spec.cluster().hosts().stream()
                        .map(host ->
                                new HostSpec(
                                        host.name(),
                                        host.address(),
                                        roles.getOrDefault(host.name(), host.roles()),
                                        host.labels(),
                                        host.taints()))
                        .toList();
        return new ValidSpec(Specs.withHosts(spec.cluster(), hosts), spec.generation() + 1);
    }

    private static List<String> ids(Plan plan) {
        return plan.steps().stream().map(Step::id).toList();
    }

    private static void runsWell(Bench bench) {
        var plan = bench.plan();
        assertThat(plan.blockers()).isEmpty();
        assertThat(plan.postponed()).isEmpty();
        assertThat(bench.run(plan, ALL)).isEmpty();
        assertThat(bench.plan().steps()).extracting(Step::id).isEmpty();
        assertThat(bench.plan().converged()).isTrue();
        assertThat(bench.fleet.violations()).isEmpty();
    }

    @Test
    void aLoadBalancerMovesFromOneHostToAnother() {
        var bench = converged(Specs.ha());
        int etcd = bench.fleet.starts(bench.id("e1"), "etcd", "etcd");
        bench.accept(
                changed(
                        bench.spec,
                        Map.of(
                                "e1", List.of(Role.ETCD),
                                "e3", List.of(Role.ETCD, Role.LOAD_BALANCER))));

        var plan = bench.plan();

        assertThat(ids(plan))
                .containsSubsequence(
                        "e1/load-balancer/service.keepalived",
                        "e2/load-balancer/file.load-balancer.keepalived-config",
                        "e3/load-balancer/joined",
                        "e1/load-balancer/remove",
                        "e1/load-balancer/left");
        assertThat(plan.removals()).as("nothing is lost with it").isEmpty();
        runsWell(bench);
        assertThat(bench.fleet.starts(bench.id("e1"), "etcd", "etcd")).isEqualTo(etcd);
    }

    @Test
    void aServerMovesToAnEtcdMemberAndBack() {
        var bench = converged(Specs.ha());
        var before = bench.spec;
        int etcd = bench.fleet.starts(bench.id("e3"), "etcd", "etcd");
        bench.accept(
                changed(
                        before,
                        Map.of(
                                "e3", List.of(Role.ETCD, Role.CONTROL_PLANE),
                                "s3", List.of(Role.ETCD))));
        assertThat(ids(bench.plan()))
                .containsSubsequence(
                        "e3/control-plane/joined",
                        "s3/control-plane/may-leave",
                        "e1/load-balancer/await.e3",
                        "e1/load-balancer/drain.s3",
                        "s3/node/drain",
                        "s3/control-plane/service.k3s",
                        "s3/control-plane/remove",
                        "s3/node/delete",
                        "s3/control-plane/left");
        runsWell(bench);
        bench.accept(changed(before, Map.of()).withGeneration(3));
        runsWell(bench);
        assertThat(bench.fleet.starts(bench.id("e3"), "etcd", "etcd")).isEqualTo(etcd);
        assertThat(bench.fleet.node("e3")).isEmpty();
        assertThat(bench.fleet.node("s3")).isPresent();
    }

    @Test
    void aWorkerAndAServerChangePlaces() {
        var bench = converged(Specs.ha());
        var s3 = bench.fleet.node("s3").orElseThrow().uid();
        bench.accept(
                changed(
                        bench.spec,
                        Map.of(
                                "w1", List.of(Role.CONTROL_PLANE),
                                "s3", List.of(Role.WORKER))));

        var plan = bench.plan();

        assertThat(ids(plan))
                .containsSubsequence(
                        "w1/node/drain",
                        "w1/worker/service.k3s-agent",
                        "w1/worker/remove",
                        "w1/node/delete",
                        "w1/worker/left",
                        "w1/control-plane/prepare",
                        "w1/control-plane/joined",
                        "s3/control-plane/may-leave",
                        "e1/load-balancer/drain.s3",
                        "s3/node/drain",
                        "s3/control-plane/remove",
                        "s3/node/delete",
                        "s3/control-plane/left",
                        "s3/worker/prepare",
                        "s3/worker/joined");
        assertThat(plan.removals())
                .extracting(Plan.Removal::host, Plan.Removal::roles, Plan.Removal::stays)
                .containsExactly(
                        org.assertj.core.groups.Tuple.tuple("s3", List.of("control-plane"), true),
                        org.assertj.core.groups.Tuple.tuple("w1", List.of("worker"), true));
        runsWell(bench);
        assertThat(bench.fleet.node("s3").orElseThrow().uid()).isNotEqualTo(s3);
    }

    /** Everybody looks for the new one then; while it is drained only the old one can help. */
    @Test
    void theOnlyServerAndAWorkerChangePlaces() {
        var bench = converged(Specs.small());
        bench.accept(
                changed(
                        bench.spec,
                        Map.of(
                                "w1", List.of(Role.CONTROL_PLANE),
                                "s1", List.of(Role.WORKER))));
        assertThat(ids(bench.plan()))
                .containsSubsequence(
                        "w1/node/drain",
                        "w1/control-plane/joined",
                        "w2/worker/await-endpoint",
                        "s1/control-plane/may-leave",
                        "s1/control-plane/remove",
                        "s1/worker/joined");
        runsWell(bench);
    }
}
