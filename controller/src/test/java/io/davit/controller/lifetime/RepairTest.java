package io.davit.controller.lifetime;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.HostId;
import io.davit.controller.cluster.change.ClusterLifecycle.Answer;
import io.davit.controller.cluster.change.ClusterLifecycle.AsksFirst;
import io.davit.controller.cluster.change.ClusterLifecycle.NothingToDo;
import io.davit.controller.cluster.change.ClusterLifecycle.Refused;
import io.davit.controller.cluster.change.ClusterLifecycle.Started;
import io.davit.controller.cluster.change.RepairHost;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.model.observed.RoleInventory.Obstacle;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.Plan;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code davit repair} on simulated machines, with a controller that can crash. */
class RepairTest {

    private static final Map<String, String> UNITS =
            Map.of(
                    "etcd",
                    "etcd",
                    "load-balancer",
                    "haproxy",
                    "control-plane",
                    "k3s",
                    "worker",
                    "k3s-agent");

    private static final Set<Role> ALL = Set.of(Role.ETCD, Role.LOAD_BALANCER, Role.CONTROL_PLANE);
    private static final Set<Role> MEMBER = Set.of(Role.ETCD);
    private static final Set<Role> WORKER = Set.of(Role.WORKER);

    @TempDir Path folder;

    /** A running cluster whose hosts are named h11, h12 and so on. */
    private final class Cluster {
        final World world;
        final Operator operator;
        final ClusterFile file;

        Cluster(List<Set<Role>> hosts) throws Exception {
            var next = new Edits().first(new Random(1));
            for (String name : Set.copyOf(next.hosts().keySet())) {
                next = next.without(name);
            }
            for (int i = 0; i < hosts.size(); i++) {
                next = next.with(new ClusterFile.Host(11 + i, hosts.get(i), 0));
            }
            file = next;
            world = new World(file, 1, Files.createTempDirectory(folder, "state"), Build.GOOD);
            operator = new Operator(world, file);
            operator.reach(file, new Wishes());
            world.fleet.write("rows");
        }

        HostId id(String host) {
            return world.machine(host).orElseThrow();
        }

        Answer ask(String host, boolean allowDowntime, String digest, Role... roles) {
            return world.ask(
                    new RepairHost(ClusterFile.NAME, host, Set.of(roles), allowDowntime, digest));
        }

        Plan plan(String host, Role... roles) {
            var answer = ask(host, false, "", roles);
            assertThat(answer).isInstanceOf(AsksFirst.class);
            return ((AsksFirst) answer).plan();
        }

        String refusal(String host, Role... roles) {
            var answer = ask(host, false, "", roles);
            assertThat(answer).isInstanceOf(Refused.class);
            return answer.toString();
        }

        OperationRecord run(String host, Role... roles) {
            assertThat(ask(host, false, plan(host, roles).digest(), roles))
                    .isInstanceOf(Started.class);
            return world.idle();
        }

        /**
         * Repairs a host, and checks that the cluster is whole and that no other host restarted.
         */
        void repair(String host, Role... roles) {
            var before = startsExcept(host);
            var ended = run(host, roles);
            assertThat(ended.state())
                    .as("%s %s", ended, world.steps())
                    .isEqualTo(OperationState.DONE);
            assertThat(startsExcept(host)).isEqualTo(before);
            isWhole();
        }

        void isWhole() {
            assertThat(world.violation()).isEmpty();
            Truth.check(world, file);
            assertThat(world.fleet.written()).isEqualTo("rows");
            assertThat(world.ask(new Wishes().apply(file.text(world::address))))
                    .isInstanceOf(NothingToDo.class);
        }

        Map<String, Integer> startsExcept(String host) {
            var starts = new TreeMap<String, Integer>();
            for (String name : file.hosts().keySet()) {
                if (!name.equals(host)) {
                    UNITS.forEach((role, unit) ->
                            starts.put(
                                    name + " " + unit, world.fleet.starts(id(name), role, unit)));
                }
            }
            return starts;
        }

        List<String> setAside(String host, String role) {
            return world.fleet.dataDirectories(id(host), role).stream()
                    .filter(it -> it.startsWith("set-aside"))
                    .toList();
        }
    }

    private Cluster highlyAvailable() throws Exception {
        return new Cluster(List.of(ALL, ALL, Set.of(Role.ETCD, Role.CONTROL_PLANE), WORKER));
    }

    @ParameterizedTest
    @CsvSource({
        "h11, etcd, /var/lib/etcd",
        "h13, control-plane, /var/lib/rancher/k3s",
        "h14, worker, /var/lib/rancher/k3s"
    })
    void damagedDataIsSetAsideAndTheRoleIsRebuilt(String host, String role, String directory)
            throws Exception {
        var cluster = highlyAvailable();
        for (int time = 1; time <= 2; time++) {
            cluster.world.fleet.damage(cluster.id(host), role);
            assertThat(cluster.plan(host).warnings().toString())
                    .contains("moved to " + directory + "/set-aside-" + time);
            cluster.repair(host);
        }
        assertThat(cluster.setAside(host, role)).containsExactly("set-aside-1", "set-aside-2");
        var apply =
                (NothingToDo)
                        cluster.world.ask(
                                new Wishes().apply(cluster.file.text(cluster.world::address)));
        assertThat(apply.plan().warnings().toString())
                .contains("rm -r %1$s/set-aside-1 %1$s/set-aside-2".formatted(directory));
    }

    @ParameterizedTest
    @CsvSource({"h11, etcd", "h11, load-balancer", "h11, control-plane", "h14, worker"})
    void aHungServiceIsRepaired(String host, String role) throws Exception {
        var cluster = highlyAvailable();
        cluster.world.fleet.hang(cluster.id(host), role, UNITS.getOrDefault(role, ""));
        cluster.repair(host);
    }

    @ParameterizedTest
    @CsvSource({"h12", "h14"})
    void aDeletedNodeRegistersAgain(String host) throws Exception {
        var cluster = highlyAvailable();
        cluster.world.fleet.deleteNode(host);
        cluster.repair(host);
    }

    @Test
    void aBackendInMaintenanceIsEnabled() throws Exception {
        var cluster = highlyAvailable();
        cluster.world.fleet.putInMaintenance(cluster.id("h11"), "h13");
        cluster.repair("h11");
        assertThat(cluster.ask("h11", false, "")).isInstanceOf(NothingToDo.class);
    }

    @Test
    void aHealthyRoleIsRepairedOnlyIfItIsNamed() throws Exception {
        var cluster = highlyAvailable();
        assertThat(cluster.ask("h11", false, "")).isInstanceOf(NothingToDo.class);
        assertThat(cluster.refusal("h14", Role.ETCD)).contains("does not have the role etcd");
        cluster.repair("h11", Role.ETCD, Role.LOAD_BALANCER, Role.CONTROL_PLANE);
        assertThat(cluster.setAside("h11", "etcd")).hasSize(1);
    }

    @Test
    void withoutQuorumNothingIsRebuilt() throws Exception {
        var cluster = highlyAvailable();
        cluster.world.fleet.damage(cluster.id("h12"), "etcd");
        cluster.world.fleet.damage(cluster.id("h13"), "etcd");
        assertThat(cluster.refusal("h13")).contains("davit etcd restore", "etcd is unhealthy");
        assertThat(cluster.refusal("h11")).contains("davit etcd restore");
        assertThat(cluster.refusal("h14", Role.WORKER)).contains("repair etcd first");
    }

    @Test
    void aRestartRestoresTheQuorumAndTheServerIsLeftAlone() throws Exception {
        var cluster = highlyAvailable();
        cluster.world.fleet.hang(cluster.id("h12"), "etcd", "etcd");
        cluster.world.fleet.hang(cluster.id("h13"), "etcd", "etcd");
        assertThat(cluster.run("h13").state()).isEqualTo(OperationState.DONE);
        assertThat(cluster.setAside("h13", "etcd")).isEmpty();
        assertThat(cluster.setAside("h13", "control-plane")).isEmpty();
        cluster.repair("h12");
    }

    @Test
    void theOnlyMemberIsRestartedButNeverRebuilt() throws Exception {
        var cluster = new Cluster(List.of(MEMBER, Set.of(Role.CONTROL_PLANE), WORKER));
        assertThat(cluster.refusal("h11", Role.ETCD))
                .contains("only etcd member", "davit etcd restore");
        cluster.world.fleet.hang(cluster.id("h11"), "etcd", "etcd");
        cluster.repair("h11");
        assertThat(cluster.setAside("h11", "etcd")).isEmpty();
    }

    @Test
    void theOnlyServerNeedsConsentOnlyWhileItServes() throws Exception {
        var cluster = new Cluster(List.of(MEMBER, Set.of(Role.CONTROL_PLANE), WORKER));
        assertThat(cluster.refusal("h12", Role.CONTROL_PLANE)).contains("--allow-downtime");
        assertThat(cluster.ask("h12", true, "", Role.CONTROL_PLANE)).isInstanceOf(AsksFirst.class);
        cluster.world.fleet.damage(cluster.id("h12"), "control-plane");
        assertThat(cluster.refusal("h13")).contains("no server is ready");
        cluster.repair("h12");
    }

    @Test
    void twoDamagedMembersOfFiveDoNotBlockEachOther() throws Exception {
        var cluster = new Cluster(List.of(ALL, ALL, MEMBER, MEMBER, MEMBER));
        cluster.world.fleet.damage(cluster.id("h14"), "etcd");
        cluster.world.fleet.damage(cluster.id("h15"), "etcd");
        assertThat(cluster.refusal("h13", Role.ETCD)).contains("davit repair h14");
        assertThat(cluster.run("h14").causes().toString())
                .contains("run `davit repair h15`, then `davit apply`");
        assertThat(cluster.run("h15").state()).isEqualTo(OperationState.DONE);
        cluster.operator.reach(cluster.file, new Wishes());
        cluster.isWhole();
    }

    @Test
    void anOlderAgentIsRefusedBeforeAnythingChanges() throws Exception {
        var cluster = highlyAvailable();
        cluster.world.fleet.damage(cluster.id("h13"), "etcd");
        cluster.world.fleet.withoutFeatures(cluster.id("h13"));
        assertThat(cluster.refusal("h13")).contains("run `davit agents upgrade`");
        assertThat(cluster.world.fleet.voters()).hasSize(3);
    }

    @Test
    void anOfflineHostIsRefused() throws Exception {
        var cluster = highlyAvailable();
        cluster.world.goesOff(cluster.id("h14"));
        assertThat(cluster.refusal("h14")).contains("it is offline", "davit replace h14");
    }

    @ParameterizedTest
    @CsvSource({"h11, etcd load-balancer control-plane", "h14, worker"})
    void aControllerCrashAtAnyWriteRebuildsEachRoleOnce(String host, String roles)
            throws Exception {
        var cluster = highlyAvailable();
        var fleet = cluster.world.fleet;
        var names = List.of(roles.split(" "));
        var all = names.stream().map(it -> Role.of(it).orElseThrow()).toArray(Role[]::new);
        var others = cluster.startsExcept(host);
        int repairs = 0;
        for (boolean crashed = true; crashed; ) {
            long epoch = cluster.world.epoch();
            String digest = cluster.plan(host, all).digest();
            cluster.world.controllerDiesAt(2 + repairs / 2, repairs % 2 == 1);
            cluster.ask(host, false, digest, all);
            var ended = cluster.world.idle();
            cluster.world.controllerDiesAt(Integer.MAX_VALUE, false);
            crashed = cluster.world.epoch() > epoch;
            repairs++;

            assertThat(ended.state())
                    .as("crash %d: %s %s", repairs, ended, cluster.world.steps())
                    .isEqualTo(OperationState.DONE);
            for (String role : names) {
                assertThat(fleet.starts(cluster.id(host), role, UNITS.getOrDefault(role, "")))
                        .as("starts of %s after crash %d", role, repairs)
                        .isEqualTo(1 + repairs);
            }
            assertThat(cluster.startsExcept(host)).isEqualTo(others);
            cluster.isWhole();
        }
        assertThat(repairs).isGreaterThan(10);
    }

    @ParameterizedTest
    @CsvSource({"h13, etcd", "h13, control-plane", "h14, worker"})
    void aPowerLossOfTheHostAtAnyStepRebuildsTheRoleOnce(String host, String role)
            throws Exception {
        var cluster = highlyAvailable();
        var world = cluster.world;
        HostId machine = cluster.id(host);
        world.fleet.damage(machine, role);
        int steps = cluster.plan(host).steps().size();
        for (int step = 1; step <= steps; step++) {
            world.fleet.damage(machine, role);
            world.later(
                    step,
                    _ -> {
                        world.after(Duration.ofSeconds(20), () -> world.comesBack(machine));
                        world.goesOff(machine);
                    });
            var ended = cluster.run(host);
            world.forgetTraps();
            world.pass(Duration.ofMinutes(1));

            if (ended.state() != OperationState.DONE) {
                // Unlike a real agent, the simulated one does not wait for a learner that is down.
                assertThat(ended.causes())
                        .extracting(Blocker::step)
                        .containsExactly(host + "/etcd/member-promote");
                cluster.operator.reach(cluster.file, new Wishes());
            }
            assertThat(cluster.setAside(host, role)).hasSize(step);
            cluster.isWhole();
        }
    }

    @Test
    void missingK3sDataBlocksAnApplyButNotARepair() throws Exception {
        var cluster = highlyAvailable();
        cluster.world.fleet.damage(cluster.id("h14"), "worker");
        cluster.world.fleet.add(
                cluster.id("h14"),
                "worker",
                new Obstacle(
                        Obstacle.Kind.DATA_MISSING,
                        "/var/lib/rancher/k3s/agent",
                        "the K3s data is missing",
                        "mount the disk"));

        assertThat(
                        cluster.world
                                .ask(new Wishes().apply(cluster.file.text(cluster.world::address)))
                                .toString())
                .contains("davit repair h14");
        assertThat(cluster.run("h14").state()).isEqualTo(OperationState.DONE);
    }

    @Test
    void aRepairKeepsTheInstalledVersionsAfterACancelledUpgrade() throws Exception {
        var cluster = highlyAvailable();
        var newer = cluster.file.withVersions(cluster.file.k3s() + 1, cluster.file.etcd());
        cluster.world.later(1, _ -> cluster.world.cancel());
        assertThat(cluster.operator.reach(newer, new Wishes()))
                .as("the upgrade finished")
                .isFalse();
        cluster.world.fleet.damage(cluster.id("h14"), "worker");

        assertThat(cluster.run("h14").state()).isEqualTo(OperationState.DONE);
        Truth.check(cluster.world, cluster.file);
    }
}
