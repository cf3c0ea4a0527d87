package io.davit.controller.engine.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.HostId;
import io.davit.common.ProbeDetails.HeldPod;
import io.davit.common.ProbeDetails.PackagedChart;
import io.davit.common.ProbeDetails.RequestedApi;
import io.davit.common.ProbeDetails.Webhook;
import io.davit.controller.Bench;
import io.davit.controller.Specs;
import io.davit.controller.engine.run.AwayAgents;
import io.davit.controller.fleet.session.HostAwayException;
import io.davit.controller.fleet.session.ProbeReading;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.spec.ValidSpec;
import io.davit.controller.model.version.K3sVersion;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.plan.step.Plan;
import io.davit.controller.plan.step.ProbeCall;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** How much each finding stops, and when anybody is asked. */
final class PreflightTest {

    private static final int ALL = 10_000;
    private static final String OLD = "v1.33.2+k3s1";
    private static final String NEW = "v1.34.1+k3s1";

    private final Bench bench = new Bench(Specs.withVersions(Specs.ha(), OLD, "3.6.14"), 1);

    private void upgrade(String version) {
        assertThat(bench.run(bench.plan(), ALL)).isEmpty();
        bench.accept(Specs.withVersions(bench.spec, version, "3.6.14"));
    }

    private Plan look() throws InterruptedException {
        return new Preflight(bench.fleet)
                .look(bench.plan(), bench.spec, bench.bindings, Approval.of(false));
    }

    private void askFor(String version, String resource, String removedRelease) {
        bench.fleet.api().requested.add(new RequestedApi(version, resource, removedRelease));
    }

    @Test
    void anApiVersionThatGoesIsAConcernOfEachServerThatWasAskedForIt() throws Exception {
        askFor("resource.k8s.io/v1beta1", "resourceclaims", "1.34");
        askFor("resource.k8s.io/v1beta1", "deviceclasses", "1.34");
        askFor("networking.k8s.io/v1beta1", "ipaddresses", "1.37");
        askFor("x.test/v1", "strange", "soon");
        upgrade(NEW);

        var plan = look();

        assertThat(plan.blockers()).isEmpty();
        assertThat(plan.concerns())
                .extracting(Blocker::host, Blocker::cause)
                .containsExactlyElementsOf(
                        List.of("s1", "s2", "s3").stream()
                                .map(server ->
                                        org.assertj.core.groups.Tuple.tuple(
                                                server,
                                                "clients have requested deviceclasses,"
                                                    + " resourceclaims from the API"
                                                    + " resource.k8s.io/v1beta1 since K3s started"
                                                    + " on this server, and Kubernetes 1.34 no"
                                                    + " longer serves that API"))
                                .toList());
        assertThat(plan.digest()).isEqualTo(bench.plan().digest());
    }

    /** The way there ends with the last one, and nobody is asked between. */
    @Test
    void versionsThatAnOperationGoesOnToCountFromTheBeginning() throws Exception {
        askFor("networking.k8s.io/v1beta1", "ipaddresses", "1.37");
        upgrade(NEW);
        assertThat(look().concerns()).isEmpty();
        var later =
                List.of("v1.35.6+k3s1", "v1.36.4+k3s1", "v1.37.1+k3s1").stream()
                        .map(it -> Specs.withVersions(bench.spec, it, "3.6.14").cluster())
                        .toList();
        bench.accept(new ValidSpec(bench.spec.cluster(), 9, later));
        assertThat(look().concerns()).extracting(Blocker::host).containsExactly("s1", "s2", "s3");
    }

    @Test
    void onlyAWebhookThatIsCertainToStopK3sOwnPodsRefusesThePlan() throws Exception {
        var webhooks = bench.fleet.api().webhooks;
        webhooks.add(new Webhook("validatingwebhookconfiguration/a", "a", "x/a", "", true));
        webhooks.add(new Webhook("validatingwebhookconfiguration/b", "b", "x/b", "", false));
        webhooks.add(new Webhook("mutatingwebhookconfiguration/c", "c", "x/c", "w1", true));
        upgrade(NEW);

        var plan = look();

        assertThat(plan.blockers())
                .singleElement()
                .satisfies(why -> assertThat(why.cause()).startsWith("webhook a ("));
        assertThat(plan.concerns()).isEmpty();
        assertThat(plan.warnings())
                .anyMatch(it -> it.startsWith("webhook b (validatingwebhookconfiguration/b)"))
                .anyMatch(it -> it.startsWith("webhook c (mutatingwebhookconfiguration/c)"));
    }

    /** Half way everything may be in motion, and the versions that went are gone. */
    @Test
    void nobodyIsAskedOnceAServerRunsTheNextVersion() throws Exception {
        askFor("resource.k8s.io/v1beta1", "resourceclaims", "1.34");
        upgrade(NEW);
        var plan = bench.plan();
        int last =
                plan.steps().stream().map(it -> it.id()).toList().indexOf("s1/control-plane/await");
        assertThat(bench.run(plan, last)).isEmpty();
        assertThat(look().concerns()).isEmpty();
        assertThat(bench.run(bench.plan(), ALL)).isEmpty();
        bench.fleet.api().error = "it would not answer";
        assertThat(look().warnings()).noneMatch(it -> it.startsWith("could not check for"));
    }

    @Test
    void whatNobodyTellsStopsNothing() throws Exception {
        bench.fleet.api().error = "no answer within 5 s";
        upgrade(NEW);
        var plan = look();
        assertThat(plan.blockers()).isEmpty();
        assertThat(plan.concerns()).isEmpty();
        assertThat(plan.warnings().stream().filter(it -> it.startsWith("could not check for")))
                .hasSize(5);
    }

    @Test
    void aHostThatLeavesIsLookedAtAsOneThatBoots() throws Exception {
        assertThat(bench.run(bench.plan(), ALL)).isEmpty();
        var held = new TreeMap<String, List<HeldPod>>();
        held.put("w1", List.of(new HeldPod("shop/tool", "", 0, 0)));
        held.put("w2", List.of(new HeldPod("shop/db-0", "db", 1, 1)));
        held.put("s1", List.of(new HeldPod("shop/none", "", 0, 0)));
        bench.fleet.api().held.putAll(held);
        var before = bench.spec;
        var hosts =
                before.cluster().hosts().stream().filter(it -> !it.name().startsWith("w")).toList();
        bench.accept(new ValidSpec(Specs.withHosts(before.cluster(), hosts), 3));

        var leaving = look();
        assertThat(leaving.blockers()).extracting(Blocker::host).containsExactly("w1");
        assertThat(leaving.concerns()).extracting(Blocker::host).containsExactly("w2");

        bench.accept(before.withGeneration(4));
        bench.reboot = Optional.of(new Intent.Reboot(Map.of("w1", "boot-0", "w2", "boot-0")));
        var rebooting = look();
        assertThat(rebooting.blockers()).isEqualTo(leaving.blockers());
        assertThat(rebooting.concerns()).isEqualTo(leaving.concerns());
    }

    /** The fleet, of which some servers have a session and do not answer. */
    private static final class Slow extends AwayAgents {

        private final Bench bench;
        private final Set<HostId> silent = new HashSet<>();
        private final AtomicInteger waits = new AtomicInteger();

        Slow(Bench bench, String... silent) {
            this.bench = bench;
            Stream.of(silent).map(bench::id).forEach(this.silent::add);
        }

        @Override
        public List<ObservedHost> hosts() {
            return bench.fleet.hosts();
        }

        @Override
        public ProbeReading probe(HostId host, String role, ProbeCall probe, Duration deadline)
                throws HostAwayException {
            if (silent.contains(host)) {
                waits.incrementAndGet();
                throw new HostAwayException(host, "no answer");
            }
            return bench.fleet.probe(host, role, probe, deadline);
        }
    }

    @Test
    void aServerThatDoesNotAnswerIsNotWaitedForAgainAndAgain() throws Exception {
        var large = new Bench(Specs.of(3, 3, 40, false), 1);
        assertThat(large.run(large.plan(), ALL)).isEmpty();
        large.fleet.api().held.put("w17", List.of(new HeldPod("shop/tool", "", 0, 0)));
        var boots = new TreeMap<String, String>();
        IntStream.rangeClosed(1, 40).forEach(i -> boots.put("w" + i, "boot-0"));
        large.reboot = Optional.of(new Intent.Reboot(boots));

        var oneSlow = new Slow(large, "s1");
        var plan =
                new Preflight(oneSlow)
                        .look(large.plan(), large.spec, large.bindings, Approval.of(false));
        assertThat(plan.blockers()).extracting(Blocker::host).containsExactly("w17");
        assertThat(plan.warnings()).noneMatch(it -> it.startsWith("could not check for"));
        assertThat(oneSlow.waits).hasValueLessThanOrEqualTo(6);

        var allSlow = new Slow(large, "s1", "s2", "s3");
        var blind =
                new Preflight(allSlow)
                        .look(large.plan(), large.spec, large.bindings, Approval.of(false));
        assertThat(blind.blockers()).isEmpty();
        assertThat(blind.warnings().stream().filter(it -> it.startsWith("could not check for")))
                .hasSizeLessThanOrEqualTo(3)
                .anyMatch(it -> it.contains("w17"));
        assertThat(allSlow.waits).hasValueLessThanOrEqualTo(18);
    }

    /** The releases are those of K3s' own notes. */
    @Test
    void aChartIsAConcernOnlyBetweenTheReleasesThatChangeIt() {
        assertThat(changes("v1.31.4", "v1.32.1", false)).isEmpty();
        assertThat(changes("v1.31.4", "v1.32.2", false)).hasSize(1);
        assertThat(changes("v1.32.2", "v1.33.1", true)).isEmpty();
        assertThat(changes("v1.33.12", "v1.33.13", true)).hasSize(1);
        assertThat(changes("v1.33.13", "v1.34.8", true)).as("and back").isEmpty();
        assertThat(changes("v1.34.8", "v1.35.6", true)).hasSize(1);
        assertThat(changes("v1.34.9", "v1.35.6", true)).isEmpty();
        assertThat(changes("v1.36.1", "v1.37.0", true)).hasSize(1);
        assertThat(changes("v1.36.1", "v1.37.0", false)).isEmpty();
        assertThat(changes("v1.31.4", "v1.37.0", true)).as("both").hasSize(2);
    }

    private static List<Blocker> changes(String from, String to, boolean ownValues) {
        return ChartChange.between(
                K3sVersion.parse(from + "+k3s1").orElseThrow(),
                K3sVersion.parse(to + "+k3s1").orElseThrow(),
                List.of(new PackagedChart("traefik", ownValues)));
    }
}
