package io.davit.controller.plan.rotation;

import static io.davit.controller.plan.PlannerTest.ids;
import static io.davit.controller.plan.PlannerTest.step;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.davit.controller.Bench;
import io.davit.controller.Specs;
import io.davit.controller.engine.operation.Envelope;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.Role;
import io.davit.controller.model.spec.ValidSpec;
import io.davit.controller.plan.context.StepIds;
import io.davit.controller.plan.material.ServerCredentials;
import io.davit.controller.plan.step.AgentWork.EnsureCertificate;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.LeastVersions;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What servers and etcd members know changes, and nobody is cut off while it does. */
public class ServerRotationTest {

    private static final int ALL = 10_000;

    private static Bench up(ValidSpec spec) {
        var bench = new Bench(spec, 1);
        assertThat(bench.run(bench.plan(), ALL)).isEmpty();
        return bench;
    }

    /** A converged cluster whose credentials are to be others. */
    private static Bench asked(ValidSpec spec) {
        var bench = up(spec);
        ask(bench);
        return bench;
    }

    private static void ask(Bench bench) {
        bench.least = new LeastVersions(0, credentials(bench).version() + 1);
    }

    private static ServerCredentials credentials(Bench bench) {
        return bench.material.material(bench.spec.cluster().name()).serverCredentials();
    }

    /** All trust only authorities of this version. */
    private static void everybodyHas(Bench bench, int version, String... but) {
        for (HostSpec host : bench.spec.cluster().hosts()) {
            if (List.of(but).contains(host.name())) {
                continue;
            }
            if (host.has(Role.ETCD)) {
                assertThat(bench.fleet.content(bench.id(host.name()), "etcd", "etcd.peer-ca"))
                        .contains("peer-ca.crt " + version + ">");
            }
            if (host.has(Role.CONTROL_PLANE)) {
                String slot = "control-plane.etcd-ca";
                assertThat(bench.fleet.content(bench.id(host.name()), "control-plane", slot))
                        .contains("ca.crt " + version + ">");
                String token = "control-plane.token";
                assertThat(bench.fleet.content(bench.id(host.name()), "control-plane", token))
                        .contains("server-password " + version + ">");
            }
        }
        assertThat(credentials(bench)).extracting(ServerCredentials::changes).isEqualTo(false);
        assertThat(credentials(bench).version()).isEqualTo(version);
    }

    @Test
    void allCanShowTheNewBeforeAnybodyAsksForItAndEachRestartsOnce() {
        var bench = asked(Specs.ha());

        var plan = bench.plan();

        assertThat(plan.blockers()).isEmpty();
        assertThat(ids(plan))
                .startsWith(StepIds.SERVER_CREDENTIALS)
                .containsSubsequence(
                        "s3/control-plane/certificate.control-plane.etcd-client",
                        "s1/control-plane/admit-next-token",
                        ServerRotation.GIVE,
                        "e1/etcd/service.etcd",
                        "e2/etcd/service.etcd",
                        "e3/etcd/service.etcd",
                        "s1/control-plane/service.k3s",
                        "s3/control-plane/service.k3s",
                        "s1/control-plane/refuse-earlier-tokens",
                        ServerRotation.END);
        assertThat(plan.steps())
                .filteredOn(step -> step.work() instanceof EnsureCertificate)
                .as("two of each member, one of each server")
                .hasSize(9)
                .allSatisfy(certificate ->
                        assertThat(step(plan, ServerRotation.GIVE).dependsOn())
                                .contains(certificate.id()));
        assertThat(step(plan, "e2/etcd/service.etcd").dependsOn()).contains("e1/etcd/await");
        assertThat(step(plan, "s1/control-plane/may-restart").dependsOn())
                .contains("e3/etcd/await");
        assertThat(step(plan, ServerRotation.END).dependsOn())
                .contains("e3/etcd/await", "s3/control-plane/await");
        assertThat(step(plan, "e1/etcd/service.etcd").reason().toString())
                .contains("etcd.ca (server credentials rotated)");

        int starts = bench.fleet.totalStarts();
        assertThat(bench.run(plan, ALL)).isEmpty();
        everybodyHas(bench, 2);
        assertThat(bench.fleet.totalStarts() - starts).as("3 members, 3 servers").isEqualTo(6);
        assertThat(bench.fleet.violations()).isEmpty();
        assertThat(bench.plan().converged()).isTrue();
    }

    /**
     * A host that loses its power between the two writes has a key that is not its certificate's.
     */
    @Test
    void onlyOneMemberAndOneServerAtATimeGetAnotherKeyAndCertificate() {
        var plan = asked(Specs.ha()).plan();

        assertThat(step(plan, "e2/etcd/certificate.etcd.server").dependsOn())
                .contains("e1/etcd/certificate.etcd.peer");
        assertThat(step(plan, "e3/etcd/certificate.etcd.server").dependsOn())
                .contains("e2/etcd/certificate.etcd.peer");
        String client = "/control-plane/certificate.control-plane.etcd-client";
        assertThat(step(plan, "s2" + client).dependsOn()).contains("s1" + client);
        assertThat(step(plan, "s3" + client).dependsOn()).contains("s2" + client);
    }

    /** After this many steps; what the next plan does was approved with the first. */
    public static void stopsAndGoesOn(Bench bench, int done) {
        var envelope = Envelope.of(bench.plan(), bench.bindings);
        assertThat(bench.run(bench.plan(), done)).isEmpty();

        var next = bench.plan();
        assertThat(next.blockers()).as("after %d", done).isEmpty();
        assertThat(envelope.outside(next, bench.bindings)).as("after %d", done).isEmpty();
        assertThat(bench.run(next, ALL)).as("after %d", done).isEmpty();
    }

    @Test
    void oneThatStoppedAnywhereIsFinishedByTheNextAndNobodyIsEverCutOff() {
        int steps = asked(Specs.ha()).plan().steps().size();
        for (int done = 0; done <= steps; done++) {
            var bench = asked(Specs.ha());
            stopsAndGoesOn(bench, done);

            assertThat(bench.plan().converged()).as("after %d", done).isTrue();
            everybodyHas(bench, 2);
            assertThat(bench.fleet.violations()).as("after %d", done).isEmpty();
        }
    }

    /** As when a second server is lost while the credentials change for the first. */
    @Test
    void anotherChangeMayBeginWhereverTheOneBeforeHasStopped() {
        var spec = Specs.of(3, 2, 0, 1, false);
        int steps = asked(spec).plan().steps().size();
        for (int done = 0; done <= steps; done += 3) {
            var bench = asked(spec);
            assertThat(bench.run(bench.plan(), done)).isEmpty();
            ask(bench);
            int wanted = credentials(bench).version() + 1;

            assertThat(bench.run(bench.plan(), ALL)).as("after %d", done).isEmpty();

            everybodyHas(bench, wanted);
            assertThat(bench.fleet.violations()).as("after %d", done).isEmpty();
            assertThat(bench.plan().converged()).as("after %d", done).isTrue();
        }
    }

    @Test
    void nothingBeginsWhileSomebodyIsAwayWhoWouldBeCutOff() {
        for (String away : List.of("e2", "s3")) {
            var bench = asked(Specs.ha());
            bench.fleet.connected(bench.id(away), false);
            var plan = bench.plan();
            assertThat(plan.steps()).extracting(Step::id).isEmpty();
            assertThat(plan.postponed())
                    .extracting(Blocker::host, Blocker::cause)
                    .anySatisfy(it ->
                            assertThat(it.toString())
                                    .contains(away, "would lose access to the cluster"));
        }
    }

    private static void olderAgents(Bench bench, boolean older) {
        bench.fleet.hosts().forEach(host -> bench.fleet.olderAgent(host.hostId(), older));
    }

    /** It would say that all is as it was, and its member would trust the old ones for ever. */
    @Test
    void nothingBeginsWhileAnAgentWouldNotRestartItsMemberForOtherAuthorities() {
        var bench = new Bench(Specs.ha(), 1);
        olderAgents(bench, true);
        assertThat(bench.run(bench.plan(), ALL)).isEmpty();
        assertThat(bench.plan().converged()).isTrue();
        ask(bench);

        assertThat(bench.plan().steps()).isEmpty();
        assertThat(bench.plan().postponed())
                .extracting(Blocker::host, Blocker::remedy)
                .contains(tuple("e1", "run `davit agents upgrade`"));

        olderAgents(bench, false);
        int starts = bench.fleet.totalStarts();
        assertThat(bench.run(bench.plan(), ALL)).isEmpty();
        everybodyHas(bench, 2);
        assertThat(bench.fleet.totalStarts() - starts).as("3 members, 3 servers").isEqualTo(6);
        assertThat(bench.plan().converged()).isTrue();
    }

    @Test
    void aMemberThatAnOlderAgentHasStartedRestartsForAnythingElse() {
        var bench = new Bench(Specs.ha(), 1);
        olderAgents(bench, true);
        assertThat(bench.run(bench.plan(), ALL)).isEmpty();
        olderAgents(bench, false);
        assertThat(bench.plan().converged()).isTrue();
        bench.fleet.restartWanted(bench.id("e2"), "etcd", "etcd");
        assertThat(bench.run(bench.plan(), ALL)).isEmpty();
        assertThat(bench.plan().converged()).isTrue();
    }

    @Test
    void itDoesNotEndWhereAnAgentWentBackToAnOlderOneOnTheWay() {
        var bench = asked(Specs.ha());
        assertThat(bench.run(bench.plan(), ids(bench.plan()).indexOf(ServerRotation.GIVE) + 1))
                .isEmpty();
        assertThat(ids(bench.plan())).contains(ServerRotation.END);
        bench.fleet.olderAgent(bench.id("e3"), true);
        assertThat(ids(bench.plan())).doesNotContain(ServerRotation.END);
    }

    /** It goes away when the others trust both; whatever else is applied then leaves it at that. */
    @Test
    void whoGoesAwayOnTheWayIsWaitedFor() {
        var bench = asked(Specs.ha());
        assertThat(bench.run(bench.plan(), 5)).isEmpty();
        bench.least = LeastVersions.ANY;
        bench.fleet.connected(bench.id("e3"), false);

        assertThat(bench.run(bench.plan(), ALL)).isEmpty();

        assertThat(bench.plan().steps()).isEmpty();
        assertThat(credentials(bench).given()).isEqualTo(1);
        bench.fleet.connected(bench.id("e3"), true);
        assertThat(bench.run(bench.plan(), ALL)).isEmpty();
        everybodyHas(bench, 2);
        assertThat(bench.fleet.violations()).isEmpty();
    }

    /** Until it is out of the spec it keeps its place, and nothing changes without it. */
    @Test
    void anEvictedMemberThatIsAServerTooLeavesWithAllThatItKnew() {
        var bench = up(Specs.of(5, 3, 1, 1, true));
        var evicted = bench.id("e2");
        bench.fleet.evict(evicted);

        assertThat(bench.plan().postponed()).isEmpty();
        assertThat(bench.run(bench.plan(), ALL)).isEmpty();
        assertThat(
                        bench.fleet.content(
                                bench.id("e5"), "load-balancer", "load-balancer.haproxy-config"))
                .contains("server e1 ", "server e3 ")
                .doesNotContain("server e2 ");
        assertThat(bench.plan().steps()).as("once").isEmpty();
        ask(bench);
        assertThat(bench.plan().postponed()).extracting(Blocker::host).contains("e2");
        bench.least = LeastVersions.ANY;

        var hosts = new ArrayList<>(bench.spec.cluster().hosts());
        hosts.removeIf(host -> host.name().equals("e2"));
        bench.accept(new ValidSpec(Specs.withHosts(bench.spec.cluster(), hosts), 2));
        var plan = bench.plan();
        assertThat(step(plan, StepIds.SERVER_CREDENTIALS).reason().toString())
                .isEqualTo("a force-removed host still has the old credentials: e2");
        assertThat(step(plan, "e1/etcd/service.etcd").reason().toString())
                .contains("server credentials rotated because e2 was force-removed");
        assertThat(step(plan, "e1/etcd/service.etcd").dependsOn()).contains("e2/etcd/left");
        assertThat(bench.run(plan, ALL)).isEmpty();

        everybodyHas(bench, 2);
        var known = bench.material.material("random");
        assertThat(known.agentToken().version()).isEqualTo(2);
        assertThat(known.agentToken().isWithout(evicted)).isTrue();
        assertThat(bench.plan().converged()).isTrue();
        assertThat(bench.fleet.violations()).isEmpty();
    }

    /** The certificates that it would give out are trusted by nobody. */
    @Test
    void aStateFromBeforeIsNotApplied() {
        var bench = asked(Specs.ha());
        assertThat(bench.run(bench.plan(), ALL)).isEmpty();
        bench.material.forgetServerCredentials();
        bench.least = LeastVersions.ANY;
        assertThat(bench.plan().blockers())
                .extracting(Blocker::host, Blocker::cause)
                .anySatisfy(it ->
                        assertThat(it.toString())
                                .contains("e1", "a CA that this controller does not know"));
    }

    /** Certificates are renewed by themselves; what restarts somebody is left to a person. */
    @Test
    void aRenewalOfCertificatesBeginsNoRotation() throws Exception {
        var bench = up(Specs.of(5, 2, 1, 0, false));
        bench.fleet.evict(bench.id("e2"));
        bench.certificatesOnly = true;
        bench.timer.sleep(Duration.ofDays(300));
        assertThat(bench.plan().steps())
                .as("two of each of four members, one of each of two servers")
                .hasSize(10)
                .allMatch(step -> step.reason().why() == Reason.Why.CERTIFICATE_ENDS);
    }

    /** All are of an issuer that is not the newest then, and end all the same. */
    @Test
    void certificatesAreRenewedAlsoWhereARotationHasStopped() throws Exception {
        var bench = asked(Specs.ha());
        assertThat(bench.run(bench.plan(), 1)).isEmpty();
        bench.least = LeastVersions.ANY;
        bench.certificatesOnly = true;
        assertThat(bench.plan().steps()).isEmpty();
        bench.timer.sleep(Duration.ofDays(300));

        var renewal = bench.plan();
        assertThat(renewal.steps())
                .filteredOn(step -> !step.role().equals("load-balancer"))
                .as("two of each member, one of each server")
                .hasSize(9)
                .allMatch(step -> step.reason().why() == Reason.Why.CERTIFICATE_ENDS);

        assertThat(bench.run(renewal, ALL)).isEmpty();
        bench.certificatesOnly = false;
        assertThat(bench.run(bench.plan(), ALL)).isEmpty();
        everybodyHas(bench, 2);
        assertThat(bench.fleet.violations()).isEmpty();
    }

    @Test
    void anOnlyMemberRestartsWithConsentOnly() {
        var bench = asked(Specs.of(1, 1, 1, false));
        assertThat(bench.plan().blockers())
                .extracting(Blocker::remedy)
                .anyMatch(it -> it.contains("--allow-downtime"));
        bench.allowDowntime = true;
        assertThat(bench.run(bench.plan(), ALL)).isEmpty();
        everybodyHas(bench, 2);
    }

    @Test
    void aClusterThatIsNotThereYetHasNothingToChange() {
        var bench = new Bench(Specs.ha(), 1);
        assertThat(bench.run(bench.plan(), 5)).isEmpty();
        var material = bench.material.material("ha");
        assertThat(material.made()).isTrue();
        assertThat(LeastVersions.after(material, bench.record)).isEqualTo(LeastVersions.ANY);
        bench.least = new LeastVersions(0, 2);
        assertThat(ids(bench.plan())).doesNotContain(StepIds.SERVER_CREDENTIALS);
        assertThat(credentials(bench)).isEqualTo(ServerCredentials.FIRST);
        assertThat(credentials(bench).next(Map.of()).changes()).isTrue();
    }
}
