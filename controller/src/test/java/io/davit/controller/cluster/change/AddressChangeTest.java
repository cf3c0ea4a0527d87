package io.davit.controller.cluster.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.HostId;
import io.davit.controller.Facts;
import io.davit.controller.Specs;
import io.davit.controller.cluster.change.ClusterLifecycle.Invalid;
import io.davit.controller.cluster.change.ClusterLifecycle.Started;
import io.davit.controller.plan.step.Blocker;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A host whose address changed follows an edited spec. */
class AddressChangeTest {

    private static final String NEW = "198.18.0.45";

    private ClusterBench bench;
    private String spec =
            Specs.SMALL
                    + "    - {name: s2, address: 198.18.0.17, roles: [control-plane]}\n"
                    + "    - {name: x1, address: 198.18.0.18, roles: [load-balancer]}\n";

    @BeforeEach
    void bringUp() throws Exception {
        bench = new ClusterBench();
        var random = new Random(7);
        bench.fleet().name(bench.fleet().add(random, "198.18.0.17").id(), "s2");
        bench.fleet().name(bench.fleet().add(random, "198.18.0.18").id(), "x1");
        applyAndConverge();
    }

    @AfterEach
    void close() {
        bench.close();
    }

    private void applyAndConverge() throws Exception {
        assertThat(blockers()).isEmpty();
        assertThat(bench.apply(spec, bench.planned(spec))).isInstanceOf(Started.class);
        bench.idle();
        assertThat(bench.planned(spec).plan().steps()).isEmpty();
        assertThat(bench.fleet().violations()).isEmpty();
    }

    private List<Blocker> blockers() throws Exception {
        return bench.planned(spec).plan().blockers();
    }

    private HostId bound(String name) {
        return bench.clusters.load("small").bindings().host(name).orElseThrow();
    }

    private void edit(String name, String address) {
        spec = spec.replaceFirst("(name: " + name + ", address:) [0-9.]+", "$1 " + address);
    }

    private void move(String name, String address) {
        bench.fleet().changeAddress(bound(name), address);
        edit(name, address);
    }

    @ParameterizedTest
    @ValueSource(strings = {"w1", "s1", "x1", "e2"})
    void theRemedyLeadsToAHealthyClusterOnTheSameMachine(String name) throws Exception {
        var machine = bound(name);
        int before = bench.fleet().applied().size();
        bench.fleet().changeAddress(machine, NEW);
        assertThat(blockers())
                .singleElement()
                .extracting(Blocker::remedy)
                .asString()
                .startsWith("set the address of " + name + " to " + NEW);

        edit(name, NEW);
        applyAndConverge();

        assertThat(bound(name)).isEqualTo(machine);
        assertThat(bench.fleet().applied().stream().skip(before))
                .noneMatch(id -> id.matches(".*(remove|member-add|delete).*"));
    }

    @Test
    void twoOfThreeMembersMoveAlthoughOneTakesTheOldAddressOfTheOther() throws Exception {
        move("e2", NEW);
        move("e1", "198.18.0.12");

        applyAndConverge();

        assertThat(bench.fleet().peerUrls())
                .containsExactlyInAnyOrder(
                        "https://" + NEW + ":2380",
                        "https://198.18.0.12:2380",
                        "https://198.18.0.13:2380");
    }

    @Test
    void ifAllMembersMovedOneMustGoBackFirst() throws Exception {
        move("e1", "198.18.0.41");
        move("e2", "198.18.0.42");
        move("e3", "198.18.0.43");
        assertThat(blockers())
                .singleElement()
                .extracting(Blocker::remedy)
                .asString()
                .contains("back to 198.18.0.11");

        move("e1", "198.18.0.11");
        applyAndConverge();
        move("e1", "198.18.0.41");
        applyAndConverge();
    }

    @Test
    void membersCannotSwapAddressesInOneStep() throws Exception {
        move("e1", "198.18.0.12");
        move("e2", "198.18.0.11");

        assertThat(blockers())
                .singleElement()
                .extracting(Blocker::cause)
                .asString()
                .contains("for another member");
    }

    @Test
    void aMemberThatStillHasItsOldAddressIsNotRestarted() throws Exception {
        move("e1", NEW);
        bench.fleet()
                .facts(
                        bound("e1"),
                        it -> Facts.with(it, Map.of("addresses", List.of("198.18.0.11", NEW))));

        assertThat(blockers())
                .singleElement()
                .extracting(Blocker::cause)
                .asString()
                .contains("still has its old address");
    }

    @Test
    void onlyTheBoundMachineMovesAndOnlyToAnAddressThatItHasAndConnectsFrom() throws Exception {
        edit("w1", NEW);
        var other = bench.fleet().add(new Random(8), NEW).id();
        assertThat(bench.plan(spec)).as("another machine is there").isInstanceOf(Invalid.class);
        bench.fleet().connected(other, false);

        bench.fleet().facts(bound("w1"), it -> Facts.with(it, Map.of("addresses", List.of(NEW))));
        assertThat(bench.plan(spec)).as("it only reports the address").isInstanceOf(Invalid.class);

        bench.fleet().changeAddress(bound("w1"), NEW);
        bench.fleet()
                .facts(
                        bound("w1"),
                        it -> Facts.with(it, Map.of("addresses", List.of("198.18.0.15"))));
        assertThat(bench.plan(spec)).as("it is behind NAT").isInstanceOf(Invalid.class);

        bench.fleet().changeAddress(bound("w1"), NEW);
        bench.fleet().connected(bound("w1"), false);
        assertThat(bench.plan(spec)).as("it is offline").isInstanceOf(Invalid.class);
    }
}
