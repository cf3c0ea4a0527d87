package io.davit.controller.plan.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.controller.Bench;
import io.davit.controller.Specs;
import io.davit.controller.model.observed.RoleInventory.Obstacle;
import io.davit.controller.plan.step.Blocker;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Whether something on a host is in the way may depend on the spec. */
class HostChecksTest {

    private static final String K3S = "    version: v1.34.1+k3s1\n";

    private static List<String> refusedWithAnotherNetwork(String spec) {
        var bench = new Bench(Specs.read(spec), 1);
        bench.fleet.obstacle(
                bench.id("w1"),
                "worker",
                Optional.of(
                        new Obstacle(
                                Obstacle.Kind.LEFTOVER_NETWORK,
                                "/etc/cni/net.d",
                                "an earlier cluster left /etc/cni/net.d/05-old.conflist",
                                "rm -r /etc/cni/net.d/05-old.conflist")));
        return bench.plan().blockers().stream().map(Blocker::host).toList();
    }

    @Test
    void theNetworkOfAnEarlierClusterIsInTheWayOfOneThatBringsItsOwn() {
        assertThat(refusedWithAnotherNetwork(Specs.SMALL)).isEmpty();
        assertThat(
                        refusedWithAnotherNetwork(
                                Specs.SMALL
                                        .replace("cni: flannel", "cni: none")
                                        .replace("    flannelBackend: vxlan\n", "")))
                .containsExactly("w1");
    }

    @Test
    void missingK3sDataBlocksThePlan() {
        var bench = new Bench(Specs.small(), 1);
        var first = bench.plan();
        bench.approve(first);
        assertThat(bench.run(first, first.steps().size())).isEmpty();
        var missing =
                new Obstacle(Obstacle.Kind.DATA_MISSING, "/var/lib/rancher", "no data", "mount it");
        bench.fleet.add(bench.id("w1"), "worker", missing);

        assertThat(bench.plan().blockers())
                .extracting(Blocker::remedy)
                .containsExactly("mount it; if the data is lost, run `davit repair w1`");
    }

    /** Simulated hosts have a fresh kernel's settings. */
    @Test
    void protectedKernelDefaultsHaveToBeThoseOfTheKubelet() {
        assertThat(new Bench(Specs.small(), 1).plan().blockers()).isEmpty();
        for (String settings :
                new String[] {
                    "{protect-kernel-defaults: true}",
                    "{kubelet-arg: [v=2, protect-kernel-defaults=true]}"
                }) {
            var all = Specs.read(Specs.SMALL.replace(K3S, K3S + "    agent: " + settings + "\n"));
            assertThat(new Bench(all, 1).plan().blockers())
                    .extracting(Blocker::host)
                    .containsExactly("s1", "w1", "w2");
            var servers =
                    Specs.read(Specs.SMALL.replace(K3S, K3S + "    server: " + settings + "\n"));
            assertThat(new Bench(servers, 1).plan().blockers())
                    .singleElement()
                    .satisfies(blocker -> {
                        assertThat(blocker.cause()).contains("kernel.panic=10");
                        assertThat(blocker.remedy()).contains("/etc/sysctl.d/90-kubelet.conf");
                    });
        }
    }
}
