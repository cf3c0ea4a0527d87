package io.davit.controller.plan.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.NodeState;
import io.davit.controller.Bench;
import io.davit.controller.Facts;
import io.davit.controller.Specs;
import io.davit.controller.model.spec.ClusterSpec;
import io.davit.controller.model.spec.ValidSpec;
import io.davit.controller.plan.context.PlanInput;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.Catalog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Before an upgrade begins that goes through several versions, all of them are looked at. */
class LaterVersionsTest {

    private static final List<String> K3S = List.of("v1.34.9+k3s1", "v1.35.6+k3s1", "v1.36.4+k3s1");

    /** A cluster of v1.33 whose file goes through the next three minor versions. */
    private static Bench leaping() {
        var bench = UpgradeTest.built("v1.33.2+k3s1", "3.6.14");
        List<ClusterSpec> specs =
                K3S.stream()
                        .map(it -> Specs.read(UpgradeTest.file(it, "3.6.14")).cluster())
                        .toList();
        bench.accept(new ValidSpec(specs.getFirst(), 7, specs.subList(1, specs.size())));
        return bench;
    }

    private static PlanInput with(Bench bench, Catalog catalog, List<NodeState> strangers) {
        var input = bench.input();
        var nodes = new ArrayList<>(input.observed().nodes().orElseThrow().values());
        nodes.addAll(strangers);
        return new PlanInput(
                input.spec(),
                input.bindings(),
                input.record(),
                input.observed().withNodes(nodes),
                catalog,
                input.material(),
                input.now(),
                input.approval());
    }

    @Test
    void thePlanSaysWhatFollowsAndIsAnotherOneForIt() {
        var bench = leaping();
        var plan = bench.plan();
        assertThat(plan.blockers()).isEmpty();
        assertThat(plan.outline())
                .startsWith("k3s v1.33.2+k3s1 → v1.34.9+k3s1")
                .containsSubsequence(
                        "  4. restart workers: w1 first; if it is healthy, then w2, w3",
                        "when all hosts are healthy, repeat these steps for k3s v1.35.6+k3s1",
                        "when all hosts are healthy, repeat these steps for k3s v1.36.4+k3s1");

        bench.spec = new ValidSpec(bench.spec.cluster(), 7);
        assertThat(bench.plan().steps()).isEqualTo(plan.steps());
        assertThat(bench.plan().digest()).isNotEqualTo(plan.digest());
    }

    /** Once, though two of the versions refuse it. */
    @Test
    void aHostThatALaterVersionRefusesIsToldBeforeTheFirst() {
        var bench = leaping();
        bench.fleet.facts(bench.id("w3"), facts -> Facts.with(facts, Map.of("cgroupVersion", 1)));
        assertThat(bench.plan().blockers())
                .singleElement()
                .satisfies(why -> {
                    assertThat(why.host()).isEqualTo("w3");
                    assertThat(why.cause())
                            .contains("which the kubelet of v1.35.6+k3s1 does not support");
                });
    }

    /** It fits the first of them still. */
    @Test
    void aNodeThatIsLeftBehindIsToldBeforeTheFirst() {
        var bench = leaping();
        var stranger = new NodeState("x", "u", false, "", "", "True", "v1.32.4+k3s1");
        var plan = bench.planner.plan(with(bench, bench.input().catalog(), List.of(stranger)));
        assertThat(plan.blockers())
                .extracting(Blocker::host, Blocker::cause)
                .containsExactly(
                        org.assertj.core.groups.Tuple.tuple(
                                "x",
                                "the node's kubelet is v1.32.4+k3s1, which is more than three minor"
                                        + " versions older than v1.36.4+k3s1"));
    }

    @Test
    void aLaterVersionThatCannotBeHadIsToldBeforeTheFirst() {
        var bench = leaping();
        var first = Bench.catalog(new ValidSpec(bench.spec.cluster(), 7));
        assertThat(bench.planner.plan(with(bench, first, List.of())).blockers())
                .extracting(Blocker::cause)
                .contains("cannot find a published release of k3s v1.35.6+k3s1 for amd64");
    }
}
