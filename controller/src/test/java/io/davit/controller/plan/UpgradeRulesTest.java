package io.davit.controller.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.K3sKeys;
import io.davit.common.NodeState;
import io.davit.common.ProbeDetails.HeldPod;
import io.davit.common.ProbeDetails.PackagedChart;
import io.davit.common.ProbeDetails.RequestedApi;
import io.davit.common.ProbeDetails.Webhook;
import io.davit.controller.Bench;
import io.davit.controller.Facts;
import io.davit.controller.Specs;
import io.davit.controller.engine.preflight.Preflight;
import io.davit.controller.model.observed.HostFacts.FileSystem;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.observed.RoleInventory.Obstacle;
import io.davit.controller.model.spec.Problem;
import io.davit.controller.model.spec.SpecReader;
import io.davit.controller.model.spec.ValidSpec;
import io.davit.controller.plan.context.PlanInput;
import io.davit.controller.plan.rollout.UpgradeTest;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.plan.step.Plan;
import io.davit.controller.simulate.SimulatedApi;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** What would fail or must not be is found before anything is touched, and nothing else is. */
class UpgradeRulesTest {

    private static final String OLD = "v1.33.2+k3s1";
    private static final String NEW = "v1.34.1+k3s1";
    private static final String ETCD = "3.6.14";

    /** Causes that a person may say yes to. */
    private static final String ASKED_ABOUT =
            ".*(k3s is downgraded|clients have requested|Traefik|can never be evicted).*";

    /**
     * A cluster that was well, what is wrong with it or with the next file, and what is said.
     *
     * @param from versions of k3s and etcd that it was built with
     * @param to those of the next file
     * @param host that is named; empty: none
     */
    private record Case(
            List<String> from,
            List<String> to,
            Consumer<Bench> breakage,
            String host,
            String cause,
            String remedy) {}

    private static Case k3s(String from, String to, String cause, String remedy) {
        return new Case(List.of(from, ETCD), List.of(to, ETCD), _ -> {}, "", cause, remedy);
    }

    private static Case etcd(String from, String to, String cause, String remedy) {
        return new Case(List.of(NEW, from), List.of(NEW, to), _ -> {}, "", cause, remedy);
    }

    private static Case broken(Consumer<Bench> breakage, String host, String cause, String remedy) {
        return new Case(List.of(OLD, ETCD), List.of(NEW, ETCD), breakage, host, cause, remedy);
    }

    private static Case api(
            String from,
            String to,
            Consumer<SimulatedApi> planted,
            String host,
            String cause,
            String remedy) {
        return new Case(
                List.of(from, ETCD),
                List.of(to, ETCD),
                bench -> planted.accept(bench.fleet.api()),
                host,
                cause,
                remedy);
    }

    /** Nothing gets another version, but w1 is to boot anew. */
    private static Case reboot(HeldPod pod, String host, String cause, String remedy) {
        return new Case(
                List.of(NEW, ETCD),
                List.of(NEW, ETCD),
                bench -> {
                    bench.fleet.api().held.put("w1", List.of(pod));
                    bench.reboot = Optional.of(new Intent.Reboot(Map.of("w1", "boot-0")));
                },
                host,
                cause,
                remedy);
    }

    private static Webhook webhook(String onlyNode, boolean system) {
        return new Webhook(
                "validatingwebhookconfiguration/policies",
                "pods.policies.test",
                "policies/webhook",
                onlyNode,
                system);
    }

    /** With what the cluster's API says; told the same way, however much it stops. */
    private static List<Blocker> told(Bench bench) throws InterruptedException {
        var plan = looked(bench);
        var told = new ArrayList<>(plan.blockers());
        told.addAll(plan.concerns());
        plan.warnings().forEach(warning -> told.add(Blocker.of(warning, "")));
        return told;
    }

    private static Plan looked(Bench bench) throws InterruptedException {
        return new Preflight(bench.fleet)
                .look(bench.plan(), bench.spec, bench.bindings, Approval.of(false));
    }

    private static void facts(Bench bench, String host, String name, Object value) {
        bench.fleet.facts(bench.id(host), facts -> Facts.with(facts, Map.of(name, value)));
    }

    private static void fill(Bench bench, String host, String directory) {
        facts(
                bench,
                host,
                "fileSystems",
                List.of(new FileSystem(directory, 50L << 30, 100L << 20)));
    }

    private static List<Case> cases() {
        return List.of(
                k3s(OLD, "v1.35.0+k3s1", "there is v1.34", "first set k3s.version: v1.34.x"),
                k3s(OLD, "v1.37.1+k3s1", "there are v1.34, v1.35, v1.36", "k3s.version: v1.34.x"),
                k3s(NEW, OLD, "cannot downgrade K3s to " + OLD, "set k3s.version: " + NEW),
                k3s(
                        NEW,
                        "v1.34.0+k3s1",
                        "k3s is downgraded to",
                        "set k3s.version to the version that the cluster runs now"),
                k3s(
                        "v1.34.1+k3s2",
                        NEW,
                        "k3s is downgraded to",
                        "set k3s.version to the version that the cluster runs now"),
                k3s(
                        NEW,
                        "v1.34.1-rc1+k3s1",
                        "k3s is downgraded to",
                        "set k3s.version to the version that the cluster runs now"),
                etcd("3.5.33", "3.7.1", "one minor version at a time", "etcd.version: 3.6.14"),
                etcd("3.5.16", "3.6.14", "requires at least 3.5.32", "etcd.version: 3.5.33"),
                etcd("3.5.31", "3.7.1", "requires at least 3.5.32", "etcd.version: 3.5.33"),
                etcd("3.6.5", "3.7.1", "requires at least 3.6.11", "etcd.version: 3.6.14"),
                etcd(
                        "3.7.1",
                        "3.5.33",
                        "cannot downgrade etcd to 3.5.33 in one step",
                        "etcd.version: 3.6.14"),
                etcd("3.5.33", "3.4.37", "cannot downgrade etcd to 3.4.37", "etcd.version: 3.5.33"),
                broken(
                        bench -> bench.fleet.kill(bench.id("w1"), "worker", "k3s-agent"),
                        "w1",
                        "K3s is not running on the host",
                        "davit why w1"),
                broken(
                        bench -> bench.fleet.kill(bench.id("s2"), "control-plane", "k3s"),
                        "s2",
                        "K3s is not running on the host",
                        "davit why s2"),
                broken(
                        bench -> bench.fleet.connected(bench.id("s3"), false),
                        "s3",
                        "the host is offline",
                        "bring the host back online"),
                broken(
                        bench -> bench.fleet.deleteNode("w2"),
                        "w2",
                        "the host has no Node object",
                        "davit why w2"),
                broken(
                        bench -> fill(bench, "w2", "/opt/davit"),
                        "w2",
                        "100 MiB free in /opt/davit",
                        "free up disk space"),
                broken(
                        bench -> fill(bench, "s1", "/var/lib/rancher"),
                        "s1",
                        "100 MiB free in /var/lib/rancher",
                        "free up disk space"),
                broken(
                        bench -> facts(bench, "w1", "arch", "riscv64"),
                        "",
                        "",
                        ""), // it counts as away, and is left out
                broken(
                        bench ->
                                bench.fleet.enrolment(
                                        bench.id("w1"),
                                        old ->
                                                new ObservedHost.Enrolment(
                                                        true,
                                                        "ha",
                                                        Set.of(),
                                                        "",
                                                        old.fingerprintWords(),
                                                        "its agent is too old",
                                                        false)),
                        "w1",
                        "its agent is too old",
                        "run `davit agents upgrade`"),
                new Case(
                        List.of(NEW, ETCD),
                        List.of("v1.35.1+k3s1", ETCD),
                        bench -> facts(bench, "w3", "cgroupVersion", 1),
                        "w3",
                        "the host uses cgroup v1, which the kubelet of v1.35.1+k3s1 does not"
                                + " support",
                        "boot the host with cgroup v2"),
                new Case(
                        List.of(NEW, "3.5.33"),
                        List.of(NEW, ETCD),
                        bench -> bench.fleet.connected(bench.id("e2"), false),
                        "e2",
                        "the host is offline; changing the etcd version requires all members to be"
                                + " healthy",
                        "bring the host back online"),
                new Case(
                        List.of(NEW, "3.5.33"),
                        List.of(NEW, ETCD),
                        bench -> bench.fleet.kill(bench.id("e2"), "etcd", "etcd"),
                        "e2",
                        "the etcd member is unhealthy",
                        "davit why e2"),
                broken(
                        bench -> bench.fleet.cordon("w2"),
                        "",
                        "these nodes are already cordoned; they are upgraded too and stay cordoned:"
                                + " w2",
                        ""),
                broken(
                        bench ->
                                bench.fleet.add(
                                        bench.id("w1"),
                                        "worker",
                                        new Obstacle(
                                                Obstacle.Kind.NOT_OURS,
                                                "config.toml.tmpl",
                                                "containerd's template is in an old schema",
                                                "write it anew")),
                        "",
                        "w1: containerd's template is in an old schema; write it anew",
                        ""),
                api(
                        OLD,
                        NEW,
                        api ->
                                api.requested.add(
                                        new RequestedApi(
                                                "admissionregistration.k8s.io/v1beta1",
                                                "validatingadmissionpolicies",
                                                "1.34")),
                        "s2",
                        "clients have requested validatingadmissionpolicies from the API"
                                + " admissionregistration.k8s.io/v1beta1 since K3s started on this"
                                + " server, and Kubernetes 1.34 no longer serves that API",
                        "deprecation-guide"),
                api(
                        OLD,
                        NEW,
                        api -> api.webhooks.add(webhook("", true)),
                        "",
                        "would reject the new kube-system Pods",
                        "kubectl delete validatingwebhookconfiguration/policies"),
                api(
                        OLD,
                        "v1.33.3+k3s1",
                        api -> api.webhooks.add(webhook("", false)),
                        "",
                        "rejects every request that it matches: service policies/webhook has no"
                                + " ready endpoint",
                        ""),
                api(
                        OLD,
                        NEW,
                        api -> api.webhooks.add(webhook("w2", true)),
                        "",
                        "runs only on w2",
                        ""),
                api(
                        OLD,
                        "v1.34.9+k3s1",
                        api -> api.charts.add(new PackagedChart("traefik", true)),
                        "",
                        "version 40 of the Traefik chart",
                        "releases/tag/v40.0.0"),
                api(
                        "v1.32.1+k3s1",
                        "v1.32.2+k3s1",
                        api -> api.charts.add(new PackagedChart("traefik", false)),
                        "",
                        "includes Traefik 3",
                        "migration/v2-to-v3"),
                api(
                        OLD,
                        NEW,
                        api -> api.error = "no answer within 5 s",
                        "",
                        "could not check for use of API versions that Kubernetes removes (s1: no"
                                + " answer within 5 s",
                        ""),
                api(
                        OLD,
                        NEW,
                        api -> api.error = "role control-plane has no probe \"webhooks\"",
                        "",
                        "could not check for webhooks without a ready endpoint",
                        ""),
                reboot(
                        new HeldPod("shop/tool", "", 0, 0),
                        "w1",
                        "no controller to re-create them: shop/tool",
                        "--force-drain"),
                reboot(
                        new HeldPod("shop/db-0", "db", 1, 1),
                        "w1",
                        "PodDisruptionBudget shop/db requires 1 of 1 Pods to be available, so"
                                + " shop/db-0 can never be evicted",
                        "add a replica"),
                reboot(
                        new HeldPod("shop/web-0", "web", 1, 2),
                        "",
                        "w1: the drain waits until PodDisruptionBudget shop/web allows the eviction"
                                + " of shop/web-0",
                        ""));
    }

    @Test
    void eachPlantedBreakageIsToldWithItsRemedyBeforeAnythingIsTouched() throws Exception {
        int found = 0;
        for (Case planted : cases()) {
            var bench = UpgradeTest.built(planted.from().getFirst(), planted.from().getLast());
            planted.breakage().accept(bench);
            UpgradeTest.write(bench, planted.to().getFirst(), planted.to().getLast());

            if (planted.cause().isEmpty()) {
                assertThat(looked(bench).blockers()).as(planted.toString()).isEmpty();
                continue;
            }
            assertThat(told(bench))
                    .as(planted.toString())
                    .anySatisfy(why -> {
                        assertThat(why.host()).isEqualTo(planted.host());
                        assertThat(why.cause()).contains(planted.cause());
                        assertThat(why.remedy()).contains(planted.remedy());
                    });
            if (!planted.remedy().isEmpty() && !planted.cause().matches(ASKED_ABOUT)) {
                assertThat(looked(bench).blockers())
                        .as("refused: %s", planted)
                        .anyMatch(it -> it.cause().contains(planted.cause()));
            }
            found += planted.cause().startsWith("could not check for") ? 0 : 1;
        }
        System.out.printf("upgrade: %d planted breakages found%n", found);
        assertThat(found).isGreaterThanOrEqualTo(30);
    }

    private static List<Blocker> with(NodeState stranger) {
        var bench = UpgradeTest.built(OLD, ETCD);
        UpgradeTest.write(bench, NEW, ETCD);
        var input = bench.input();
        var nodes = new ArrayList<>(input.observed().nodes().orElseThrow().values());
        nodes.add(stranger);
        return bench.planner
                .plan(
                        new PlanInput(
                                input.spec(),
                                input.bindings(),
                                input.record(),
                                input.observed().withNodes(nodes),
                                input.catalog(),
                                input.material(),
                                input.now(),
                                input.approval()))
                .blockers();
    }

    @Test
    void aNodeThatNoFileNamesHasToFitAsWell() {
        assertThat(with(new NodeState("x", "u", false, "", "", "True", "v1.30.4+k3s1")))
                .extracting(Blocker::host, Blocker::cause)
                .containsExactly(
                        org.assertj.core.groups.Tuple.tuple(
                                "x",
                                "the node's kubelet is v1.30.4+k3s1, which is more than three minor"
                                        + " versions older than v1.34.1+k3s1"));
        assertThat(with(new NodeState("x", "u", false, "", "", "True", "v1.35.0+k3s1")))
                .extracting(Blocker::cause)
                .containsExactly(
                        "the node's kubelet is v1.35.0+k3s1, which would be newer than the API"
                                + " servers");
        assertThat(with(new NodeState("x", "u", false, "", "", "True", "v1.31.4+k3s1"))).isEmpty();
    }

    @Test
    void whoIsCordonedBySomebodyIsToldOf() {
        var bench = UpgradeTest.built(OLD, ETCD);
        bench.fleet.cordon("w2");
        UpgradeTest.write(bench, NEW, ETCD);
        assertThat(bench.plan().blockers()).isEmpty();
        assertThat(bench.plan().warnings())
                .contains(
                        "these nodes are already cordoned; they are upgraded too and stay cordoned:"
                                + " w2");
    }

    /** K3s would die of it, or pass over it with a line in its log. */
    @Test
    void aKeyThatTheNextVersionHasNotIsAProblemOfTheFile() {
        String file =
                Specs.SMALL.replace(
                        "version: v1.34.1+k3s1",
                        "version: %s\n    server: {multi-cluster-cidr: true}");
        for (String version : List.of("v1.28.15+k3s1", "v1.29.1+k3s1")) {
            var read =
                    new SpecReader(K3sKeys.standard())
                            .read(file.formatted(version).getBytes(StandardCharsets.UTF_8));
            assertThat(read.problems())
                    .extracting(Problem::code)
                    .isEqualTo(
                            version.startsWith("v1.28") ? List.of() : List.of("unknown-k3s-key"));
        }
    }

    @Test
    void theOnlyServerRestartsOnlyIfSomebodyAcceptsIt() {
        var spec = Specs.withVersions(Specs.of(1, 1, 1, false), OLD, ETCD);
        var bench = new Bench(spec, 1);
        assertThat(bench.run(bench.plan(), UpgradeTest.ALL)).isEmpty();
        bench.accept(Specs.withVersions(spec, NEW, ETCD));
        assertThat(bench.plan().blockers())
                .singleElement()
                .satisfies(why -> assertThat(why.remedy()).contains("--allow-downtime"));
        bench.allowDowntime = true;
        assertThat(bench.run(bench.plan(), UpgradeTest.ALL)).isEmpty();
        assertThat(bench.plan().converged()).isTrue();
        assertThat(bench.fleet.violations()).isEmpty();
    }

    /** Of any shape, over random steps of versions, and interrupted anywhere. */
    @Test
    void soundClustersAreNotRefusedAndNeverBreakARule() throws Exception {
        int restarts = 0;
        for (long seed = 0; seed < 100; seed++) {
            var random = new Random(seed);
            var shape =
                    Specs.of(
                            1 + 2 * random.nextInt(3),
                            1 + random.nextInt(3),
                            random.nextInt(6),
                            random.nextInt(2),
                            random.nextInt(4) == 0);
            int minor = 30 + random.nextInt(3);
            String etcd = random.nextBoolean() ? "3.5.33" : "3.6.14";
            var bench = new Bench(Specs.withVersions(shape, k3s(minor, random), etcd), seed);
            bench.allowDowntime = true;
            inhabit(bench.fleet.api(), random);
            assertThat(bench.run(bench.plan(), UpgradeTest.ALL)).as("seed %d", seed).isEmpty();
            for (int hop = 1; hop <= 3; hop++) {
                etcd = etcd.startsWith("3.5") && random.nextBoolean() ? "3.6.14" : etcd;
                bench.accept(Specs.withVersions(bench.spec, k3s(minor + hop, random), etcd));
                var plan = looked(bench);
                assertThat(plan.blockers()).as("seed %d", seed).isEmpty();
                assertThat(plan.concerns()).as("seed %d", seed).isEmpty();
                assertThat(bench.run(plan, random.nextInt(plan.steps().size() + 1)))
                        .as("seed %d", seed)
                        .isEmpty();
                if (random.nextBoolean()) {
                    var hosts = bench.spec.cluster().hosts();
                    String name = hosts.get(random.nextInt(hosts.size())).name();
                    bench.fleet.crash(bench.id(name));
                }
                assertThat(bench.plan().blockers()).as("seed %d", seed).isEmpty();
                assertThat(bench.run(bench.plan(), UpgradeTest.ALL)).as("seed %d", seed).isEmpty();
                assertThat(bench.plan().converged()).as("seed %d", seed).isTrue();
                assertThat(bench.fleet.violations()).as("seed %d", seed).isEmpty();
            }
            restarts += bench.fleet.totalStarts();
        }
        System.out.printf(
                "upgrade: 100 clusters through three minor versions, interrupted each time, %d"
                        + " starts%n",
                restarts);
    }

    /** What is there in many clusters, and breaks by no upgrade. */
    private static void inhabit(SimulatedApi api, Random random) {
        if (random.nextBoolean()) {
            api.requested.add(new RequestedApi("networking.k8s.io/v1beta1", "ipaddresses", "1.37"));
        }
        if (random.nextBoolean()) {
            api.webhooks.add(webhook("w1", true));
        }
        if (random.nextBoolean()) {
            api.webhooks.add(webhook("", false));
        }
        if (random.nextBoolean()) {
            api.held.put("w1", List.of(new HeldPod("shop/db-0", "db", 1, 1)));
        }
    }

    private static String k3s(int minor, Random random) {
        return "v1.%d.%d+k3s%d".formatted(minor, random.nextInt(9), 1 + random.nextInt(2));
    }

    @Test
    void nobodyJoinsEtcdWhileItGetsAnotherVersion() throws InterruptedException {
        var three = Specs.withVersions(Specs.of(3, 2, 0, 1, false), NEW, "3.5.33");
        var hosts = new ArrayList<>(three.cluster().hosts());
        hosts.removeIf(host -> host.name().equals("e1") || host.name().equals("e2"));
        var bench = new Bench(new ValidSpec(Specs.withHosts(three.cluster(), hosts), 1), 1);
        assertThat(bench.run(bench.plan(), Integer.MAX_VALUE)).isEmpty();

        bench.accept(Specs.withVersions(three, NEW, ETCD).withGeneration(2));
        assertThat(bench.plan().blockers())
                .extracting(Blocker::remedy)
                .hasSize(2)
                .containsOnly("first set etcd.version: 3.5.33 in the spec and apply");

        bench.accept(three.withGeneration(3));
        assertThat(bench.plan().blockers()).isEmpty();
    }
}
