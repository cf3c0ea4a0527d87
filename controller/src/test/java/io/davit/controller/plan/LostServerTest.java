package io.davit.controller.plan;

import static io.davit.controller.plan.PlannerTest.ids;
import static io.davit.controller.plan.rotation.ServerRotationTest.stopsAndGoesOn;
import static org.assertj.core.api.Assertions.assertThat;

import io.davit.controller.Bench;
import io.davit.controller.Specs;
import io.davit.controller.model.spec.ValidSpec;
import io.davit.controller.plan.context.StepIds;
import io.davit.controller.plan.material.Material;
import io.davit.controller.plan.rotation.Rotation;
import io.davit.controller.plan.rotation.ServerRotation;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.LeastVersions;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A control-plane host is evicted or given up, and what it knew is worth nothing afterwards. */
class LostServerTest {

    private static final int ALL = 10_000;

    /** A converged cluster, of which s3 is in wrong hands and has left the spec. */
    private static Bench evicted(ValidSpec spec) {
        var bench = new Bench(spec, 1);
        assertThat(bench.run(bench.plan(), ALL)).isEmpty();
        bench.fleet.evict(bench.id("s3"));
        leaves(bench, "s3");
        return bench;
    }

    private static void leaves(Bench bench, String name) {
        var hosts = new ArrayList<>(bench.spec.cluster().hosts());
        hosts.removeIf(host -> host.name().equals(name));
        bench.accept(
                new ValidSpec(
                        Specs.withHosts(bench.spec.cluster(), hosts), bench.spec.generation() + 1));
    }

    private static Material material(Bench bench) {
        return bench.material.material(bench.spec.cluster().name());
    }

    @Test
    void theBlockerListsEachSecretOfAnEvictedServerAndEtcdMemberOnce() {
        var bench = new Bench(Specs.of(3, 3, 1, true), 1);
        assertThat(bench.run(bench.plan(), ALL)).isEmpty();
        String name = bench.spec.cluster().hosts().getFirst().name();
        bench.fleet.evict(bench.id(name));
        bench.fleet.connected(bench.id(name), false);
        bench.bindings = bench.bindings.replacing(Set.of(name));

        assertThat(bench.plan().blockers())
                .extracting(Blocker::cause)
                .contains(
                        "cannot replace the host: its machine was revoked with `davit hosts evict`"
                            + " and still has all Kubernetes API data, the cluster's tokens and an"
                            + " etcd certificate");
    }

    @Test
    void allThatItKnewChangesAndOnlyThenItIsGone() {
        var bench = evicted(Specs.ha());
        int starts = bench.fleet.totalStarts();

        var plan = bench.plan();

        assertThat(plan.blockers()).isEmpty();
        assertThat(plan.postponed()).isEmpty();
        assertThat(ids(plan))
                .contains(Rotation.STEP)
                .containsSubsequence(
                        StepIds.SERVER_CREDENTIALS,
                        ServerRotation.GIVE,
                        "e3/etcd/service.etcd",
                        "s1/control-plane/service.k3s",
                        "s2/control-plane/service.k3s",
                        ServerRotation.END,
                        "s3/node/delete",
                        "s3/host/unbind");
        assertThat(plan.steps())
                .filteredOn(step -> step.id().startsWith("s3/"))
                .allSatisfy(step -> assertThat(step.dependsOn()).contains(ServerRotation.END));
        assertThat(plan.warnings())
                .anyMatch(it -> it.contains("keys of the K3s CAs, which Davit cannot rotate"));
        assertThat(bench.run(plan, ALL)).isEmpty();
        assertThat(bench.bindings.host("s3")).isEmpty();
        assertThat(material(bench).agentToken().version()).isEqualTo(2);
        assertThat(material(bench).serverCredentials().oldest()).isEqualTo(2);
        assertThat(bench.fleet.totalStarts() - starts)
                .as("three members, two servers and two workers, each once")
                .isEqualTo(7);
        assertThat(bench.fleet.violations()).isEmpty();
        assertThat(bench.plan().converged()).isTrue();
    }

    @Test
    void whereverItStopsTheNextApplyEndsItAndEverythingChangesOnce() {
        var spec = Specs.of(3, 3, 1, 1, false);
        int steps = evicted(spec).plan().steps().size();
        for (int done = 0; done <= steps; done += 2) {
            var bench = evicted(spec);
            stopsAndGoesOn(bench, done);
            assertThat(bench.plan().converged()).as("after %d", done).isTrue();
            assertThat(material(bench).agentToken().version()).isEqualTo(2);
            assertThat(material(bench).serverCredentials().version()).isEqualTo(2);
            assertThat(bench.fleet.violations()).as("after %d", done).isEmpty();
        }
    }

    @Test
    void oneThatNeverComesBackIsGivenUpByName() {
        var bench = new Bench(Specs.ha(), 1);
        assertThat(bench.run(bench.plan(), ALL)).isEmpty();
        bench.fleet.connected(bench.id("s3"), false);
        leaves(bench, "s3");
        assertThat(bench.plan().blockers())
                .extracting(Blocker::remedy)
                .anyMatch(it -> it.endsWith("force-remove it with --unreachable s3"));
        bench.unreachable = Set.of("s3");
        assertThat(bench.run(bench.plan(), ALL)).isEmpty();
        assertThat(bench.bindings.host("s3")).isEmpty();
        assertThat(material(bench).serverCredentials().version()).isEqualTo(2);
    }

    /** It serves until its turn comes, with what it has. */
    @Test
    void aServerThatLeavesWhileOthersChangeIsNotCutOffBefore() {
        var bench = new Bench(Specs.ha(), 1);
        assertThat(bench.run(bench.plan(), ALL)).isEmpty();
        leaves(bench, "s2");
        bench.least = LeastVersions.after(material(bench), bench.record);
        var plan = bench.plan();
        assertThat(ids(plan))
                .containsSubsequence(
                        "s2/control-plane/certificate.control-plane.etcd-client",
                        ServerRotation.GIVE,
                        "s2/host/unbind",
                        ServerRotation.END);
        assertThat(bench.run(plan, ALL)).isEmpty();
        assertThat(bench.fleet.violations()).isEmpty();
        assertThat(bench.plan().converged()).isTrue();
    }

    /** It is back before its place was free, and still on its way out. */
    @Test
    void whoWasGivenUpAndComesBackToLeaveIsNotGivenTheNext() {
        var bench = new Bench(Specs.ha(), 1);
        assertThat(bench.run(bench.plan(), ALL)).isEmpty();
        bench.fleet.connected(bench.id("s3"), false);
        leaves(bench, "s3");
        bench.unreachable = Set.of("s3");
        var plan = bench.plan();
        int made = ids(plan).indexOf(StepIds.SERVER_CREDENTIALS) + 1;
        assertThat(bench.run(plan, made)).isEmpty();

        bench.unreachable = Set.of();
        bench.fleet.hosts().forEach(host -> bench.fleet.connected(host.hostId(), true));

        assertThat(ids(bench.plan()))
                .contains("s2/control-plane/certificate.control-plane.etcd-client")
                .contains("s3/host/unbind")
                .doesNotContain("s3/control-plane/certificate.control-plane.etcd-client");
    }

    /** Nobody else could open what the servers share. */
    @Test
    void theLastServerStaysUntilAnotherIsUp() {
        var bench = new Bench(Specs.of(1, 1, 1, false), 1);
        bench.allowDowntime = true;
        assertThat(bench.run(bench.plan(), ALL)).isEmpty();
        bench.fleet.evict(bench.id("s1"));
        var hosts = new ArrayList<>(bench.spec.cluster().hosts());
        hosts.replaceAll(host ->
                host.name().equals("s1")
                        ? new io.davit.controller.model.spec.ClusterSpec.HostSpec(
                                "s9", "198.18.0.90", host.roles(), host.labels(), host.taints())
                        : host);
        bench.accept(new ValidSpec(Specs.withHosts(bench.spec.cluster(), hosts), 2));

        var first = bench.plan();

        assertThat(first.refusals()).isEmpty();
        assertThat(ids(first))
                .contains("s9/control-plane/joined")
                .doesNotContain(StepIds.SERVER_CREDENTIALS, "s1/host/unbind");
        assertThat(bench.run(first, ALL)).isEmpty();
        assertThat(ids(bench.plan()))
                .containsSubsequence(StepIds.SERVER_CREDENTIALS, "s1/host/unbind");
    }

    /** Nobody else could change it, and the new server can as soon as it is up. */
    @Test
    void anOnlyServerIsReplacedBeforeWhatALostMemberKnewChanges() {
        var bench = new Bench(Specs.of(3, 1, 1, false), 1);
        assertThat(bench.run(bench.plan(), ALL)).isEmpty();
        bench.fleet.kill(bench.id("e3"), "etcd", "etcd");
        bench.fleet.kill(bench.id("s1"), "control-plane", "k3s");
        for (String lost : List.of("e3", "s1")) {
            bench.fleet.connected(bench.id(lost), false);
        }
        leaves(bench, "e3");
        bench.unreachable = Set.of("e3");
        bench.allowDowntime = true;
        String address = bench.spec.cluster().host("s1").orElseThrow().address();
        bench.fleet.name(bench.fleet.add(new Random(7), address).id(), "s1");
        bench.bindings = bench.bindings.replacing(Set.of("s1"));

        var first = bench.plan();

        assertThat(first.refusals()).isEmpty();
        assertThat(ids(first)).contains("s1/control-plane/joined").doesNotContain("e3/host/unbind");
        assertThat(bench.run(first, ALL)).isEmpty();
        assertThat(ids(bench.plan())).contains("e3/host/unbind");
        assertThat(bench.run(bench.plan(), ALL)).isEmpty();
        assertThat(material(bench).serverCredentials().oldest()).isEqualTo(2);
        assertThat(bench.fleet.violations()).isEmpty();
        assertThat(bench.plan().converged()).isTrue();
    }
}
