package io.davit.controller.cluster.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.HostId;
import io.davit.controller.Specs;
import io.davit.controller.cluster.change.ClusterLifecycle.AsksFirst;
import io.davit.controller.cluster.change.ClusterLifecycle.Invalid;
import io.davit.controller.cluster.change.ClusterLifecycle.NothingToDo;
import io.davit.controller.cluster.change.ClusterLifecycle.Planned;
import io.davit.controller.cluster.change.ClusterLifecycle.Refused;
import io.davit.controller.cluster.change.ClusterLifecycle.Started;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.fleet.enroll.HostRecord;
import io.davit.controller.fleet.enroll.HostState;
import io.davit.controller.fleet.enroll.Retirement;
import io.davit.controller.fleet.session.StepOutcome;
import io.davit.controller.plan.material.CredentialRotation;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.Step;
import io.davit.controller.security.audit.Actor;
import io.davit.controller.security.audit.Change;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A machine was installed anew, or another one stands in its place. */
class ReplacementTest {

    private static final String W2 = "198.18.0.16";
    private static final String S1 = "198.18.0.14";
    private static final String S2 = "198.18.0.17";
    private static final String BALANCER = "198.18.0.18";

    private static final String TWO_SERVERS =
            Specs.SMALL
                    + "    - {name: s2, address: 198.18.0.17, roles: [control-plane]}\n"
                    + "    - {name: x1, address: 198.18.0.18, roles: [load-balancer]}\n";

    private final Random random = new Random(7);
    private ClusterBench bench;
    private HostId old;

    @BeforeEach
    void bringUp() throws Exception {
        bench = new ClusterBench();
        assertThat(bench.apply(Specs.SMALL, bench.planned(Specs.SMALL)))
                .isInstanceOf(Started.class);
        bench.idle();
        old = bound("w2");
    }

    @AfterEach
    void stop() {
        bench.close();
    }

    private HostId bound(String name) {
        return bench.clusters.load("small").bindings().host(name).orElseThrow();
    }

    private static ApplySpec replace(Set<String> names, Set<String> removals) {
        return replace(Specs.SMALL, names, removals);
    }

    private static ApplySpec replace(String spec, Set<String> names, Set<String> removals) {
        return new ApplySpec(
                spec.getBytes(StandardCharsets.UTF_8),
                Approval.of(false),
                removals,
                CredentialRotation.NONE,
                names,
                "",
                "");
    }

    /** The old machine is off, and another one enrolled from its address. */
    private HostId installAnew() {
        return installAnew("w2", W2);
    }

    private HostId installAnew(String name, String address) {
        var old = bound(name);
        bench.changes.make(
                new Change(Actor.controller(), "test", "host/" + old, ""),
                transaction -> {
                    var record = ClusterBench.host(old, HostState.ACTIVE, name);
                    transaction.put(HostRecord.TABLE, old.value(), record);
                    return old;
                });
        bench.fleet().connected(old, false);
        return named(name, address);
    }

    private HostId named(String name, String address) {
        var next = bench.fleet().add(random, address).id();
        bench.fleet().name(next, name);
        return next;
    }

    @Test
    void itComesBackUnderItsNameAndNobodyElseRestarts() throws Exception {
        var next = installAnew();
        String uid = bench.fleet().node("w2").orElseThrow().uid();
        assertThat(((Refused) bench.apply(Specs.SMALL)).why())
                .extracting(Blocker::remedy)
                .anySatisfy(remedy -> assertThat(remedy).endsWith("apply with --replace w2"));
        int starts = bench.fleet().totalStarts();

        var plan =
                (Planned)
                        bench.lifecycle.preview(ClusterBench.ANN, replace(Set.of("w2"), Set.of()));
        assertThat(plan.plan().removals())
                .singleElement()
                .satisfies(it -> assertThat(it.hostId()).isEqualTo(old))
                .satisfies(it -> assertThat(it.nodeUid()).isEqualTo(uid));
        assertThat(bench.lifecycle.run(ClusterBench.ANN, replace(Set.of("w2"), Set.of())))
                .as("nobody has approved that the old one goes")
                .isInstanceOf(AsksFirst.class);
        assertThat(bound("w2")).isEqualTo(old);

        var started =
                (Started)
                        bench.lifecycle.run(
                                ClusterBench.ANN, replace(Set.of("w2"), Set.of(old.value())));
        bench.idle();

        assertThat(bench.stored.find(started.operationId()).orElseThrow().state())
                .isEqualTo(OperationState.DONE);
        assertThat(bound("w2")).isEqualTo(next);
        assertThat(bench.fleet().node("w2").orElseThrow().uid()).isNotEqualTo(uid);
        assertThat(bench.fleet().totalStarts()).isEqualTo(starts + 1);
        assertThat(bench.fleet().violations()).isEmpty();
        assertThat(bench.records.find(HostRecord.TABLE, old.value()).orElseThrow().state())
                .isEqualTo(HostState.RETIRED);
        assertThat(bench.records.find(Retirement.TABLE, old.value()).orElseThrow().wipe()).isTrue();
        assertThat(bench.apply(Specs.SMALL)).isInstanceOf(NothingToDo.class);
    }

    /** No server is left that could delete what K3s keeps of the old machine. */
    @Test
    void theOnlyServerComesBackOnAnotherMachine() throws Exception {
        var lost = bound("s1");
        var next = installAnew("s1", S1);
        int starts = bench.fleet().totalStarts();

        assertThat(bench.lifecycle.run(ClusterBench.ANN, replace(Set.of("s1"), ids(lost))))
                .isInstanceOf(Started.class);
        bench.idle();

        assertThat(bound("s1")).isEqualTo(next);
        assertThat(bench.fleet().passwordOf("s1")).contains(next);
        assertThat(bench.fleet().totalStarts()).isEqualTo(starts + 1);
        assertThat(bench.fleet().violations()).isEmpty();
        assertThat(bench.records.find(Retirement.TABLE, lost.value()).orElseThrow().wipe())
                .as("what it ran as a server is not ended by itself")
                .isFalse();
        assertThat(bench.apply(Specs.SMALL)).isInstanceOf(NothingToDo.class);
    }

    private static Set<String> ids(HostId... hosts) {
        return Stream.of(hosts).map(HostId::value).collect(Collectors.toSet());
    }

    @Test
    void aServerAndALoadBalancerComeBackWhileTheOthersServe() throws Exception {
        named("s2", S2);
        named("x1", BALANCER);
        assertThat(bench.apply(TWO_SERVERS)).isInstanceOf(Started.class);
        bench.idle();
        var lost = List.of(bound("s1"), bound("x1"));
        var next = List.of(installAnew("s1", S1), installAnew("x1", BALANCER));
        int starts = bench.fleet().totalStarts();
        var both = replace(TWO_SERVERS, Set.of("s1", "x1"), ids(lost.get(0), lost.get(1)));

        var plan = ((Planned) bench.lifecycle.preview(ClusterBench.ANN, both)).plan();
        assertThat(plan.blockers()).isEmpty();
        var ids = plan.steps().stream().map(Step::id).toList();
        assertThat(ids.indexOf("s1/node/delete"))
                .isBetween(0, ids.indexOf("s1/control-plane/service.k3s"));
        assertThat(plan.warnings())
                .anyMatch(it -> it.startsWith("s1: ") && it.contains("an etcd certificate"))
                .anyMatch(it -> it.startsWith("x1: ") && it.contains("the endpoint address"));
        assertThat(bench.lifecycle.run(ClusterBench.ANN, both)).isInstanceOf(Started.class);
        bench.idle();

        assertThat(List.of(bound("s1"), bound("x1"))).isEqualTo(next);
        assertThat(bench.fleet().passwordOf("s1")).contains(next.getFirst());
        assertThat(bench.fleet().totalStarts()).as("k3s, and HAProxy").isEqualTo(starts + 2);
        assertThat(bench.fleet().violations()).isEmpty();
        assertThat(bench.apply(TWO_SERVERS)).isInstanceOf(NothingToDo.class);
    }

    /** One line of the file is edited; who knew the old address learns of the new one. */
    @ParameterizedTest
    @ValueSource(strings = {"w2", "s1", "e2"})
    void itComesBackAtAnotherAddress(String name) throws Exception {
        comesBackElsewhere(Specs.SMALL, name);
    }

    @ParameterizedTest
    @ValueSource(strings = {"s1", "x1"})
    void behindALoadBalancerToo(String name) throws Exception {
        named("s2", S2);
        named("x1", BALANCER);
        assertThat(bench.apply(TWO_SERVERS)).isInstanceOf(Started.class);
        bench.idle();
        comesBackElsewhere(TWO_SERVERS, name);
    }

    private void comesBackElsewhere(String yaml, String name) throws Exception {
        var lost = bound(name);
        var next = installAnew(name, "198.18.0.99");
        var moved =
                yaml.replaceFirst("(name: %s, address: )[0-9.]+".formatted(name), "$1198.18.0.99");
        assertThat(((Invalid) bench.apply(moved)).problems())
                .singleElement()
                .satisfies(it -> assertThat(it.remedy()).endsWith("apply with --replace " + name));

        var request =
                new ApplySpec(
                        moved.getBytes(StandardCharsets.UTF_8),
                        Approval.of(true), // servers restart where etcd is elsewhere
                        ids(lost),
                        CredentialRotation.NONE,
                        Set.of(name),
                        "",
                        "");
        var plan = ((Planned) bench.lifecycle.preview(ClusterBench.ANN, request)).plan();
        assertThat(plan.blockers()).isEmpty();
        assertThat(bench.lifecycle.run(ClusterBench.ANN, request)).isInstanceOf(Started.class);
        bench.idle();

        assertThat(bound(name)).isEqualTo(next);
        assertThat(bench.fleet().violations()).isEmpty();
        assertThat(bench.apply(moved)).isInstanceOf(NothingToDo.class);
    }

    /** The name is the new machine's already; its predecessor's node still has to go. */
    @Test
    void anInterruptedReplacementIsFinishedByTheNextApply() throws Exception {
        installAnew();
        bench.fleet().fault("w2/node/delete", new StepOutcome.Failed("no", List.of()));
        bench.lifecycle.run(ClusterBench.ANN, replace(Set.of("w2"), Set.of(old.value())));
        bench.idle();
        assertThat(bench.fleet().violations()).isEmpty();

        assertThat(bench.apply(Specs.SMALL)).isInstanceOf(Started.class);
        bench.idle();
        assertThat(bench.apply(Specs.SMALL)).isInstanceOf(NothingToDo.class);
        assertThat(bench.fleet().violations()).isEmpty();
    }

    @Test
    void whatCannotBeReplacedIsToldBeforeAnythingIsTouched() throws Exception {
        assertThat(causes("w1")).contains("w1: cannot replace the host: its current machine");
        assertThat(causes("w9")).contains("w9: cannot replace the host: the spec has no host");
        installAnew();
        assertThat(causes("w2")).isEmpty();
    }

    private String causes(String name) throws InterruptedException {
        var seen =
                (Planned)
                        bench.lifecycle.preview(ClusterBench.ANN, replace(Set.of(name), Set.of()));
        return seen.plan().blockers().stream()
                .filter(it -> it.host().equals(name))
                .map(it -> it.host() + ": " + it.cause())
                .findFirst()
                .orElse("");
    }
}
