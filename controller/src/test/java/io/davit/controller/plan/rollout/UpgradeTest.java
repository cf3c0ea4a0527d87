package io.davit.controller.plan.rollout;

import static io.davit.controller.plan.PlannerTest.ids;
import static io.davit.controller.plan.PlannerTest.step;
import static org.assertj.core.api.Assertions.assertThat;

import io.davit.controller.Bench;
import io.davit.controller.Specs;
import io.davit.controller.engine.preflight.Preflight;
import io.davit.controller.model.observed.ObservedCluster;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.Role;
import io.davit.controller.model.spec.ValidSpec;
import io.davit.controller.plan.context.PlanInput;
import io.davit.controller.plan.step.AgentWork;
import io.davit.controller.plan.step.AgentWork.EnsureArtifact;
import io.davit.controller.plan.step.AgentWork.FetchArtifact;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.ControllerWork;
import io.davit.controller.plan.step.Plan;
import io.davit.controller.plan.step.ProbeCall;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Another version of k3s or etcd: in which order, and what holds wherever it stops. */
public class UpgradeTest {

    public static final int ALL = 10_000;
    private static final String OLD = "v1.33.2+k3s1";
    private static final String NEW = "v1.34.1+k3s1";

    /** The file of the large example with these versions, three workers and no more. */
    static String file(String k3s, String etcd) {
        return Specs.HA.replace(NEW, k3s).replace("version: 3.5.16", "version: " + etcd)
                + "    - {name: w3, address: 198.18.0.19, roles: [worker]}\n";
    }

    public static Bench built(String k3s, String etcd) {
        var bench = new Bench(Specs.read(file(k3s, etcd)), 1);
        assertThat(bench.run(bench.plan(), ALL)).isEmpty();
        assertThat(bench.plan().converged()).isTrue();
        return bench;
    }

    /** The next file. */
    public static void write(Bench bench, String k3s, String etcd) {
        write(bench, file(k3s, etcd));
    }

    private static void write(Bench bench, String file) {
        bench.accept(new ValidSpec(Specs.read(file).cluster(), 7));
    }

    private static Bench upgrading() {
        var bench = built(OLD, "3.6.14");
        write(bench, NEW, "3.6.14");
        return bench;
    }

    private static List<String> versions(Bench bench) {
        return bench.fleet.nodes().stream()
                .map(node -> node.name() + " " + node.kubeletVersion())
                .toList();
    }

    private static void allRun(Bench bench, String version) {
        assertThat(versions(bench)).hasSize(6).allMatch(node -> node.endsWith(" " + version));
        assertThat(bench.fleet.violations()).isEmpty();
        assertThat(bench.plan().converged()).isTrue();
    }

    /** It still runs the version before, and nobody can do anything about that now. */
    @Test
    void aWorkerThatIsAwayKeepsNobodyBusy() {
        var bench = upgrading();
        bench.fleet.connected(bench.id("w2"), false);
        assertThat(bench.run(bench.plan(), ALL)).isEmpty();
        assertThat(ids(bench.plan())).isEmpty();
    }

    @Test
    void filesThenASnapshotThenServersThenOneWorkerThenTheOthers() {
        var bench = upgrading();

        var plan = bench.plan();

        assertThat(plan.blockers()).isEmpty();
        assertThat(ids(plan))
                .containsSubsequence(
                        "s1/control-plane/fetch.k3s",
                        "w3/worker/fetch.k3s",
                        "e1/etcd/snapshot",
                        "s1/control-plane/may-restart",
                        "e1/load-balancer/drain.s1",
                        "s1/control-plane/artifact.k3s",
                        "s1/control-plane/service.k3s",
                        "s1/control-plane/await",
                        "s2/control-plane/artifact.k3s",
                        "s3/control-plane/service.k3s",
                        "w1/worker/artifact.k3s",
                        "w1/worker/service.k3s-agent",
                        "w1/worker/await-version",
                        "w1/worker/await-node",
                        "w2/worker/artifact.k3s",
                        "w3/worker/service.k3s-agent");
        assertThat(step(plan, "e1/etcd/snapshot").dependsOn())
                .contains("s3/control-plane/fetch.k3s", "w3/worker/artifact.k3s-images");
        assertThat(step(plan, "s1/control-plane/may-restart").dependsOn())
                .contains("e1/etcd/snapshot");
        assertThat(step(plan, "s2/control-plane/may-restart").dependsOn())
                .contains("s1/control-plane/await");
        assertThat(step(plan, "w1/worker/await-endpoint").dependsOn())
                .contains("s3/control-plane/await");
        assertThat(step(plan, "w2/worker/await-endpoint").dependsOn())
                .contains("w1/worker/await-node");
        assertThat(step(plan, "w3/worker/await-endpoint").dependsOn())
                .contains("w2/worker/await-node");
        assertThat(step(plan, "s1/control-plane/service.k3s").reason().toString())
                .contains("k3s (v1.33.2+k3s1 → v1.34.1+k3s1)");

        int starts = bench.fleet.totalStarts();
        assertThat(bench.run(plan, ALL)).isEmpty();
        assertThat(bench.fleet.totalStarts() - starts).as("3 servers, 3 workers").isEqualTo(6);
        allRun(bench, NEW);
    }

    /** One that is not well holds the next ones up, however often somebody applies. */
    @Test
    void whoeverAnEarlierApplyHasRestartedIsAwaitedAgain() {
        var bench = upgrading();
        var plan = bench.plan();
        assertThat(bench.run(plan, ids(plan).indexOf("s2/control-plane/may-restart"))).isEmpty();

        var next = bench.plan();

        assertThat(step(next, "s2/control-plane/may-restart").dependsOn())
                .contains("s1/control-plane/await");
        assertThat(bench.run(next, ALL)).isEmpty();
        allRun(bench, NEW);
    }

    /** What a person has to know before they say yes. */
    @Test
    void thePlanSaysFromWhereToWhereWhoRestartsAndTheWayBack() {
        var bench = upgrading();
        assertThat(bench.plan().outline())
                .containsExactly(
                        "k3s v1.33.2+k3s1 → v1.34.1+k3s1",
                        "  1. download the new version to 6 hosts",
                        "  2. take an etcd snapshot on e1",
                        "  3. restart servers (taken out of the load balancers during the restart),"
                                + " one at a time: s1, s2, s3",
                        "  4. restart workers: w1 first; if it is healthy, then w2, w3",
                        "estimated time after the downloads: about 2 minutes",
                        "stays available: running containers and the Kubernetes API",
                        "rollback: if s1 has not restarted yet, set k3s.version: v1.33.2+k3s1 again"
                                + " and apply; otherwise use `davit etcd restore --with-versions`,"
                                + " which loses the data written after the snapshot");
        assertThat(bench.run(bench.plan(), ids(bench.plan()).indexOf("s1/control-plane/await")))
                .isEmpty();
        assertThat(bench.plan().outline())
                .contains(
                        "  1. restart servers (taken out of the load balancers during the restart),"
                                + " one at a time: s2, s3")
                .last()
                .asString()
                .startsWith("rollback: only by restoring an earlier snapshot");
        assertThat(built(NEW, "3.6.14").plan().outline()).isEmpty();
    }

    /** Power, a crash, a person who restarts it: whatever starts k3s starts what ran there. */
    @Test
    void whoeverDiesBeforeItsTurnStartsAsItWas() {
        int steps = upgrading().plan().steps().size();
        for (int done = 0; done <= steps; done++) {
            var bench = upgrading();
            var plan = bench.plan();
            assertThat(bench.run(plan, done)).as("after %d", done).isEmpty();
            for (HostSpec host : bench.spec.cluster().hosts()) {
                bench.fleet.crash(bench.id(host.name()));
            }
            assertThat(bench.fleet.violations()).as("after %d", done).isEmpty();

            assertThat(bench.plan().blockers()).as("after %d", done).isEmpty();
            assertThat(bench.run(bench.plan(), ALL)).as("after %d", done).isEmpty();
            allRun(bench, NEW);
        }
        System.out.printf("upgrade: all hosts died after each of %d steps%n", steps);
    }

    @Test
    void untilAServerHasRunItTheOldFileCounts() {
        var plan = upgrading().plan();
        int first = ids(plan).indexOf("s1/control-plane/service.k3s");
        for (int done = 0; done <= first; done++) {
            var bench = upgrading();
            assertThat(bench.run(plan, done)).isEmpty();
            int starts = bench.fleet.totalStarts();
            write(bench, OLD, "3.6.14");

            assertThat(bench.plan().blockers()).as("after %d", done).isEmpty();
            assertThat(bench.run(bench.plan(), ALL)).as("after %d", done).isEmpty();

            assertThat(bench.fleet.totalStarts()).as("nobody restarts").isEqualTo(starts);
            allRun(bench, OLD);
        }
        var bench = upgrading();
        assertThat(bench.run(plan, first + 1)).isEmpty();
        write(bench, OLD, "3.6.14");
        assertThat(bench.plan().blockers())
                .singleElement()
                .satisfies(why -> {
                    assertThat(why.cause())
                            .startsWith("cannot downgrade K3s to v1.33.2+k3s1: s1 has");
                    assertThat(why.remedy())
                            .startsWith("set k3s.version: v1.34.1+k3s1 in the spec;");
                });
    }

    /** Nothing but its own steps may depend on it. */
    @Test
    void aWorkerThatFailsStopsTheOthers() {
        var plan = upgrading().plan();
        assertThat(step(plan, "w2/worker/await-endpoint").dependsOn())
                .as("not only its end")
                .contains("w1/worker/await-node");
        assertThat(plan.steps())
                .filteredOn(step -> step.host().startsWith("w"))
                .noneMatch(step -> step.work() instanceof ControllerWork.AwaitTurn);
    }

    @Test
    void oneWorkerThatHasRestartedAndIsNotWellIsTheFirstAgain() {
        var bench = upgrading();
        var plan = bench.plan();
        assertThat(bench.run(plan, ids(plan).indexOf("w2/worker/await"))).isEmpty();
        bench.fleet.kill(bench.id("w2"), "worker", "k3s-agent");

        var next = bench.plan();

        assertThat(next.blockers()).isEmpty();
        assertThat(step(next, "w3/worker/await-endpoint").dependsOn())
                .contains("w2/worker/await-node");
        assertThat(bench.run(next, ALL)).isEmpty();
        allRun(bench, NEW);
    }

    @Test
    void manyWorkersRestartATenthAtATime() {
        var hosts = new StringBuilder(file(OLD, "3.6.14"));
        for (int i = 4; i <= 30; i++) {
            hosts.append(
                    "    - {name: w%d, address: 198.18.1.%d, roles: [worker]}\n".formatted(i, i));
        }
        var bench = new Bench(Specs.read(hosts.toString()), 1);
        assertThat(bench.run(bench.plan(), ALL)).isEmpty();
        bench.accept(Specs.read(hosts.toString().replace(OLD, NEW)));
        var plan = bench.plan();

        assertThat(step(plan, "w10/worker/await-endpoint").dependsOn())
                .contains("w1/worker/await-node")
                .doesNotContain("w11/worker/await-node");
        assertThat(step(plan, "w13/worker/await-endpoint").dependsOn())
                .contains(
                        "w10/worker/await-node", "w11/worker/await-node", "w12/worker/await-node");
        assertThat(bench.run(plan, ALL)).isEmpty();
        assertThat(bench.fleet.violations()).isEmpty();
    }

    /** What shows only after a while shows on one host. */
    @Test
    void whoHasRestartedIsWatchedAsLongAsTheFileSaysBeforeTheNext() {
        String settings = "  upgrade: {batch: 2, soak: 5m}\n  network:";
        var bench = built(OLD, "3.6.14");
        write(bench, file(NEW, "3.6.14").replace("  network:", settings));
        var plan = bench.plan();

        assertThat(plan.outline())
                .contains(
                        "soak time: each batch must stay healthy for 5 minutes",
                        "estimated time after the downloads: about 27 minutes"); // 5 restarts in a
        // row
        assertThat(step(plan, "s2/control-plane/may-restart").dependsOn())
                .contains("s1/control-plane/soak");
        assertThat(step(plan, "w1/worker/await-endpoint").dependsOn())
                .contains("s3/control-plane/soak");
        for (String worker : List.of("w2", "w3")) {
            assertThat(step(plan, worker + "/worker/await-endpoint").dependsOn())
                    .contains("w1/worker/soak")
                    .doesNotContain("w2/worker/soak");
        }
        assertThat(step(plan, "w1/worker/soak").work())
                .isEqualTo(
                        new AgentWork.AwaitHealthy(
                                List.of(ProbeCall.of("kubelet")), Duration.ofMinutes(5)));

        int done = ids(plan).indexOf("w1/worker/soak");
        assertThat(bench.run(plan, done)).isEmpty();
        assertThat(step(bench.plan(), "w2/worker/await-endpoint").dependsOn())
                .as("cut short, it begins anew")
                .contains("w1/worker/soak");
        assertThat(bench.run(bench.plan(), ALL)).isEmpty();
        allRun(bench, NEW);
    }

    @Test
    void itPausesAfterTheStageThatTheFileNamesAndOnlyOnce() {
        for (var pause :
                Map.of(
                                "etcd", List.of("e3/etcd/await", "s1/control-plane/may-restart"),
                                "servers",
                                        List.of(
                                                "s3/control-plane/await",
                                                "w1/worker/await-endpoint"),
                                "canary",
                                        List.of("w1/worker/await-node", "w2/worker/await-endpoint"))
                        .entrySet()) {
            var bench = built(OLD, "3.5.33");
            String settings = "  upgrade: {pauseAfter: %s}\n  network:".formatted(pause.getKey());
            write(bench, file(NEW, "3.6.14").replace("  network:", settings));
            var plan = bench.plan();
            String id = "cluster/pause-after-" + pause.getKey();

            assertThat(ids(plan))
                    .containsSubsequence(
                            pause.getValue().getFirst(), id, pause.getValue().getLast());
            assertThat(plan.outline()).anyMatch(line -> line.contains("pause after the"));
            assertThat(before(plan, pause.getValue().getLast())).contains(id);
            assertThat(bench.run(plan, ids(plan).indexOf(id) + 1)).isEmpty();
            assertThat(ids(bench.plan())).as("resumed").doesNotContain(id);
            assertThat(bench.run(bench.plan(), ALL)).isEmpty();
            allRun(bench, NEW);
            assertThat(bench.fleet.violations()).isEmpty();
        }
    }

    private static final String CAREFUL =
"""
  upgrade:
    batch: 2
    canary: w3
    drain: {}
    window: {start: "01:00", end: "05:00", timeZone: UTC}
    checks: [{kind: Deployment, namespace: shop, name: web}]
""";

    @Test
    void workersAreDrainedAlsoIfNoServerListedTheNodesWhenThePlanWasMade() {
        var bench = built(OLD, "3.6.14");
        write(bench, file(NEW, "3.6.14") + CAREFUL);
        var first = bench.plan();
        bench.approve(first);
        bench.run(first, ids(first).indexOf("w3/node/cordon"));
        var input = bench.input();
        var seen = input.observed();
        var withoutNodes =
                new ObservedCluster(
                        seen.hosts(),
                        Optional.empty(),
                        false,
                        seen.etcd(),
                        seen.takenAddresses(),
                        seen.lackingWorkloads(),
                        Map.of(),
                        Map.of());

        var plan =
                bench.planner.plan(
                        new PlanInput(
                                input.spec(),
                                input.bindings(),
                                input.record(),
                                withoutNodes,
                                input.catalog(),
                                input.material(),
                                input.now(),
                                input.approval()));

        assertThat(plan.blockers()).isEmpty();
        assertThat(ids(plan))
                .containsSubsequence(
                        "w1/node/cordon",
                        "w1/node/evict",
                        "w1/worker/service.k3s-agent",
                        "w1/node/uncordon");
    }

    @Test
    void eachTurnIsCheckedOnceWhenTheOneBeforeTakesPodsAgain() {
        var bench = built(OLD, "3.6.14");
        write(bench, file(NEW, "3.6.14") + CAREFUL);

        var plan = bench.plan();

        assertThat(ids(plan))
                .filteredOn(id -> id.contains("/check-"))
                .map(id -> id.substring(id.indexOf('.') + 1))
                .containsExactly("s1", "s2", "s3", "w3", "w1");
        assertThat(before(plan, "cluster/check-1.w1")).contains("w3/node/uncordon");
        assertThat(before(plan, "w2/node/cordon")).contains("cluster/check-1.w1");
        assertThat(ids(plan))
                .containsSubsequence(
                        "w3/node/cordon",
                        "w3/node/evict",
                        "w3/worker/artifact.k3s",
                        "w3/worker/service.k3s-agent")
                .doesNotContain("s1/node/cordon");
        assertThat(plan.outline())
                .contains(
                        "  4. restart workers: w3 first; if it is healthy, then w1, w2",
                        "each worker is drained first; if Pods remain after 5 minutes, the upgrade"
                                + " stops",
                        "checked before each batch of nodes: Deployment shop/web",
                        "maintenance window: work on a host starts only daily 01:00 to 05:00 UTC;"
                                + " the operation waits until Tue 2026-11-24 01:00 UTC",
                        "stays available: workloads with Pods on other nodes and the Kubernetes"
                                + " API");
    }

    /** Else it would stand empty for ever where a check needs its Pods. */
    @Test
    void aTurnThatWasCutOffIsFinishedBeforeAnyCheck() {
        for (String last :
                List.of(
                        "w3/node/evict",
                        "w3/worker/await-node",
                        "s2/node/evict",
                        "s2/control-plane/await")) {
            String file = file(OLD, "3.6.14").replace("[control-plane]", "[control-plane, worker]");
            var bench = new Bench(Specs.read(file), 1);
            assertThat(bench.run(bench.plan(), ALL)).isEmpty();
            write(bench, file.replace(OLD, NEW) + CAREFUL);
            assertThat(bench.run(bench.plan(), ids(bench.plan()).indexOf(last) + 1)).isEmpty();

            var plan = bench.plan();

            assertThat(ids(plan).stream().takeWhile(id -> !id.startsWith("cluster/check")))
                    .as(last)
                    .contains(last.substring(0, 2) + "/node/uncordon");
            assertThat(bench.run(plan, ALL)).isEmpty();
            allRun(bench, NEW);
        }
    }

    /** All that a step waits for, near and far. */
    private static Set<String> before(Plan plan, String id) {
        var all = new HashSet<String>();
        for (String near : step(plan, id).dependsOn()) {
            all.add(near);
            all.addAll(before(plan, near));
        }
        return all;
    }

    /** A configuration that the old version does not read comes with the new one. */
    @Test
    void theConfigurationChangesWithTheProgram() {
        var bench = built(OLD, "3.5.33");
        write(bench, NEW, "3.6.14");
        var plan = bench.plan();
        assertThat(ids(plan))
                .containsSubsequence(
                        "e1/etcd/snapshot",
                        "e1/etcd/artifact.etcd",
                        "e1/etcd/file.etcd.config",
                        "e1/etcd/service.etcd",
                        "e1/etcd/await",
                        "e2/etcd/artifact.etcd",
                        "e2/etcd/file.etcd.config",
                        "e3/etcd/await",
                        "s1/control-plane/may-restart");
        assertThat(bench.run(plan, ALL)).isEmpty();
        allRun(bench, NEW);
    }

    @Test
    void aNewServerAndANewWorkerComeInTheSameFile() {
        var bench = built(OLD, "3.6.14");
        write(
                bench,
                file(NEW, "3.6.14")
                        + "    - {name: s4, address: 198.18.0.20, roles: [control-plane]}\n"
                        + "    - {name: w4, address: 198.18.0.21, roles: [worker]}\n");
        assertThat(bench.plan().blockers()).isEmpty();
        assertThat(bench.run(bench.plan(), ALL)).isEmpty();
        assertThat(bench.fleet.violations()).isEmpty();
        assertThat(bench.plan().converged()).isTrue();
    }

    /** As a member of a pool that boots while servers are of two versions. */
    @Test
    void aMemberOfAPoolDoesNotJoinAnOlderServer() {
        var bench = upgrading();
        var plan = bench.plan();
        assertThat(bench.run(plan, ids(plan).indexOf("s2/control-plane/may-restart"))).isEmpty();
        write(
                bench,
                file(NEW, "3.6.14") + "    - {name: w4, address: 198.18.0.21, roles: [worker]}\n");
        bench.bindings = bench.bindings.with("w4", bench.id("w4"), List.of(Role.WORKER));
        bench.only = java.util.Set.of("w4");

        assertThat(bench.plan().blockers())
                .extracting(Blocker::host, Blocker::cause)
                .containsExactly(
                        org.assertj.core.groups.Tuple.tuple(
                                "w4",
                                "server s2 still runs v1.33.2+k3s1, so a node with a newer kubelet"
                                        + " cannot join"));
    }

    @Test
    void whatIsFetchedIsNotFetchedAgain() {
        var bench = upgrading();
        var plan = bench.plan();
        assertThat(bench.run(plan, ids(plan).indexOf("e1/etcd/snapshot"))).isEmpty();
        assertThat(bench.plan().steps())
                .noneMatch(step -> step.work() instanceof FetchArtifact)
                .anyMatch(step -> step.work() instanceof EnsureArtifact);
    }

    /** Each change of the leader is felt for a moment. */
    @Test
    void whoLeadsEtcdRestartsLast() {
        var bench = built(NEW, "3.5.33");
        write(bench, NEW, "3.6.14");
        bench.etcdLeader = Optional.of(bench.id("e1"));
        var plan = bench.plan();
        assertThat(ids(plan))
                .containsSubsequence(
                        "e2/etcd/service.etcd", "e3/etcd/service.etcd", "e1/etcd/service.etcd");
        assertThat(bench.run(plan, ALL)).isEmpty();
        assertThat(bench.fleet.violations()).isEmpty();
    }

    @Test
    void aMemberOfEtcdGoesBackWhileAnotherStillRunsTheOldVersion() {
        var bench = built(NEW, "3.5.33");
        write(bench, NEW, "3.6.14");
        var plan = bench.plan();
        assertThat(bench.run(plan, ids(plan).indexOf("e3/etcd/artifact.etcd"))).isEmpty();
        assertThat(bench.plan().outline().getLast()).contains("set etcd.version: 3.5.33 again");
        write(bench, NEW, "3.5.33");
        assertThat(bench.plan().blockers()).isEmpty();
        assertThat(bench.run(bench.plan(), ALL)).isEmpty();
        allRun(bench, NEW);
    }

    private static Bench downgrading() {
        var bench = built(NEW, "3.6.14");
        write(bench, NEW, "3.5.33");
        return bench;
    }

    @Test
    void etcdGoesBackWithItsDataAfterASnapshotAndADowngrade() {
        var plan = downgrading().plan();

        assertThat(step(plan, "e1/etcd/downgrade-enable").dependsOn()).contains("e1/etcd/snapshot");
        assertThat(ids(plan))
                .containsSubsequence(
                        "e1/etcd/downgrade-enable",
                        "e1/etcd/artifact.etcd",
                        "e1/etcd/await",
                        "e2/etcd/downgrade-end",
                        "e2/etcd/artifact.etcd");
        assertThat(plan.outline().getLast()).contains("3.6.14 again and apply (no data is lost)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.5.33", "3.6.14"})
    void aDowngradeEndsEitherWayWhereverItStops(String chosen) {
        int steps = downgrading().plan().steps().size();
        for (int done = 0; done <= steps; done++) {
            var bench = downgrading();
            assertThat(bench.run(bench.plan(), done)).isEmpty();
            for (String member : List.of("e1", "e2", "e3")) {
                bench.fleet.powerOff(bench.id(member));
                bench.fleet.powerOn(bench.id(member));
            }
            write(bench, NEW, chosen);

            assertThat(bench.plan().blockers()).as("after %d", done).isEmpty();
            assertThat(bench.run(bench.plan(), ALL)).isEmpty();

            allRun(bench, NEW);
            assertThat(bench.fleet.downgradeTo()).isEmpty();
        }
    }

    @Test
    void aMemberThatIsDownIsNotStartedWithAnOlderEtcd() {
        var bench = downgrading();
        bench.fleet.kill(bench.id("e2"), "etcd", "etcd");

        assertThat(bench.plan().blockers())
                .asString()
                .contains("apply with etcd.version: 3.6.14 first");
    }

    @Test
    void aDowngradeIsCancelledForWhoJoinsOnItsWay() {
        var bench = downgrading();
        var plan = bench.plan();
        assertThat(bench.run(plan, ids(plan).indexOf("e2/etcd/downgrade-end"))).isEmpty();

        write(bench, file(NEW, "3.5.33").replaceAll("(w[12], .*)worker", "$1etcd, worker"));

        assertThat(bench.run(bench.plan(), ALL)).isEmpty();
        allRun(bench, NEW);
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.5.33", "3.6.13"})
    void anOlderEtcdIsAskedAbout(String older) throws Exception {
        var bench = built(NEW, "3.6.14");
        write(bench, NEW, older);

        var plan =
                new Preflight(bench.fleet)
                        .look(bench.plan(), bench.spec, bench.bindings, Approval.of(false));

        assertThat(plan.blockers()).isEmpty();
        assertThat(plan.concerns()).asString().contains("etcd is downgraded", older);
    }

    /** Else a host that is refused would start with the next version whenever it dies. */
    @Test
    void theGuardIsAskedBeforeADrainAndAgainBeforeAProgramIsInPlace() {
        String file = file(OLD, "3.5.33").replace("[control-plane]", "[control-plane, worker]");
        var bench = new Bench(Specs.read(file), 1);
        assertThat(bench.run(bench.plan(), ALL)).isEmpty();
        write(bench, file.replace(OLD, NEW).replace("3.5.33", "3.6.14") + CAREFUL);

        assertThat(ids(bench.plan()))
                .containsSubsequence(
                        "e2/etcd/may-upgrade",
                        "e2/etcd/artifact.etcd",
                        "s2/control-plane/may-drain",
                        "s2/node/cordon",
                        "s2/control-plane/drained",
                        "s2/control-plane/may-upgrade",
                        "s2/control-plane/artifact.k3s");
        assertThat(ids(downgrading().plan()))
                .as("the way back")
                .noneMatch(it -> it.endsWith("may-upgrade"));
    }

    /** A kubelet calls itself healthy whatever becomes of its node. */
    @Test
    void aNodeHasToBeReadyAtTheEndOfItsSoak() {
        var bench = built(OLD, "3.6.14");
        write(bench, file(NEW, "3.6.14") + "  upgrade: {soak: 5m}\n");
        var plan = bench.plan();

        assertThat(before(plan, "w2/worker/await-endpoint"))
                .contains("w1/worker/soaked", "s3/control-plane/soaked");
        assertThat(step(plan, "w1/worker/soaked").work().toString()).contains("node-ready");
    }

    @Test
    void aPatchGoesBackPastAServerThatItHasTakenAwayAndInBatchesAsTheFileSays() {
        var bench = built("v1.34.2+k3s1", "3.6.14");
        bench.fleet.powerOff(bench.id("s2"));
        write(bench, file(NEW, "3.6.14") + CAREFUL);

        var plan = bench.plan();

        assertThat(plan.blockers()).isEmpty();
        assertThat(plan.outline())
                .anyMatch(it -> it.endsWith("w3 first; if it is healthy, then w1, w2"));
        assertThat(before(plan, "w2/worker/await-endpoint")).doesNotContain("w1/worker/await-node");
    }
}
