package io.davit.controller.plan.role;

import static java.util.Map.entry;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.davit.controller.Bench;
import io.davit.controller.Specs;
import io.davit.controller.engine.observe.DatabaseReadings;
import io.davit.controller.model.observed.RoleInventory;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.Role;
import io.davit.controller.model.spec.ValidSpec;
import io.davit.controller.plan.context.PlanInput;
import io.davit.controller.plan.snapshot.SnapshotRestoreTest;
import io.davit.controller.plan.step.AgentWork;
import io.davit.controller.plan.step.AgentWork.Disposal;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Catalog.ArtifactFile;
import io.davit.controller.plan.step.Catalog.PackageSet;
import io.davit.controller.plan.step.ControllerWork;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.plan.step.LeastVersions;
import io.davit.controller.plan.step.RoleRepair;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The contract between controller and agent. Simulated clusters live through everything that can be
 * planned, and each step is held to what the agents' profiles accept. So is what then lies on the
 * hosts: the simulation has no opinion of its own about modes, owners and inputs, and where a role
 * has another one than the agent, the outcome of its plan is planned again.
 */
class AgentContractTest {

    private static final int ALL = 10_000;

    /** What no plan asks for, and who does. */
    private static final Map<String, String> NOT_PLANNED =
            Map.ofEntries(
                    entry("host probe address-taken", "each plan, while nobody has the virtual IP"),
                    entry("host argument address-taken address", "the same"),
                    entry("host probe file-missing", "each plan, if the spec refers to files"),
                    entry("host argument file-missing path", "the same"),
                    entry("control-plane probe log", "davit why"),
                    entry("etcd probe log", "davit why"),
                    entry("load-balancer probe log", "davit why"),
                    entry("load-balancer probe keepalived-log", "davit why"),
                    entry("worker probe log", "davit why"),
                    entry("control-plane probe node-states", "each plan, if the agent is older"),
                    entry("control-plane probe node-page", "each plan, for what it is made of"),
                    entry("control-plane argument node-page page", "the same"),
                    entry("control-plane probe persistent-volumes", "before a node is removed"),
                    entry("control-plane argument persistent-volumes page", "the same"),
                    entry("control-plane probe local-data", "before the role is removed"),
                    entry("control-plane argument local-data page", "the same"),
                    entry("worker probe local-data", "before the role is removed"),
                    entry("worker argument local-data page", "the same"),
                    entry("etcd probe local-data", "before the role is removed"),
                    entry("etcd argument local-data page", "the same"),
                    entry("control-plane probe requested-apis", "before an upgrade begins"),
                    entry("control-plane probe webhooks", "before an upgrade begins"),
                    entry("control-plane probe packaged-charts", "before an upgrade begins"),
                    entry("control-plane probe held-pods", "before a node is drained"),
                    entry("control-plane argument held-pods name", "the same"),
                    entry(
                            "etcd probe member",
                            "the guard of restarts, and the choice of a snapshot"));

    private static final String REGISTRIES =
            """
              registries:
                mirrors:
                  docker.io: {endpoint: ["https://mirror.example.test:5000"]}
            """;

    private static final PackageSet HELD =
            new PackageSet(
                    new ArtifactFile(
                            "os-packages", "debian-12", "amd64", "os.tar", "ab".repeat(32), 1),
                    Map.of("haproxy", "2.6.12-1", "keepalived", "1:2.2.7-1"));

    private final AgentCatalogue agent = new AgentCatalogue();

    AgentContractTest() throws IOException {}

    @Test
    void whateverIsPlannedIsWhatTheAgentsAcceptAndNothingOfThemIsLeftOut()
            throws IOException, InterruptedException {
        Stream.of(Role.values()).forEach(role -> agent.find(role.text()));
        try (var examples = Files.list(Path.of("../examples"))) {
            for (Path example : examples.sorted().toList()) {
                fromBringUpToTakeDown(Files.readString(example));
            }
        }
        fromBringUpToTakeDown(Specs.SMALL.replaceAll("cni: .*\n.*", "cni: none"));
        hostsLeave();
        anAddressChanges();
        membersOfEtcdChange();
        rolesMove();
        membersOfPoolsComeAndGo();
        theOnlyServerIsReplaced();
        aSnapshotComesBack();
        hostsBootAnew();
        hostsAreRepaired();
        anotherVersionComes();
        etcdGoesBack();
        aFullEtcdIsDefragmented();

        assertThat(agent.unseen())
                .as("what the agents have and no plan uses; WatchedTest holds what is watched")
                .filteredOn(fact -> !fact.contains(" watched "))
                .containsExactlyInAnyOrderElementsOf(NOT_PLANNED.keySet());
        assertThat(agent.kinds())
                .as("kinds of steps that were planned")
                .contains(AgentWork.class.getPermittedSubclasses())
                .contains(ControllerWork.class.getPermittedSubclasses());
    }

    private void fromBringUpToTakeDown(String spec) {
        var bench = new Bench(Specs.read(spec), 1);
        settles(bench);

        bench.allowDowntime = true;
        bench.accept(Specs.read(everyUnitRestarts(spec)));
        settles(bench);
        bench.least =
                LeastVersions.after(
                        bench.material.material(bench.spec.cluster().name()), bench.record);
        settles(bench);

        String member = bench.spec.cluster().hosts(Role.ETCD).getFirst().name();
        bench.snapshot = Optional.of(new Intent.Snapshot("daily", member));
        bench.plan().steps().forEach(agent::hold);
        bench.snapshot = Optional.empty();

        bench.takeDown = Optional.of(Disposal.DESTROY);
        runs(bench);
    }

    /** By another program, another configuration and another file. */
    private static String everyUnitRestarts(String spec) {
        return spec.replace("v1.34.1+k3s1", "v1.34.2+k3s1\n    agent: {debug: true}")
                        .replace("version: 3.6.14", "version: 3.6.15")
                + REGISTRIES;
    }

    private void anAddressChanges() {
        var bench = new Bench(Specs.ha(), 1);
        settles(bench);
        bench.fleet.changeAddress(bench.id("e1"), "198.18.0.41");
        bench.accept(Specs.read(Specs.HA.replace("198.18.0.11", "198.18.0.41")));
        settles(bench);
    }

    private void hostsLeave() {
        String balancer = "    - {name: b3, address: 198.18.0.19, roles: [load-balancer]}\n";
        var bench = new Bench(Specs.read(Specs.HA + balancer), 1);
        bench.packageSets = List.of(HELD);
        settles(bench);

        var whole = bench.spec;
        bench.accept(without(whole, "w1"));
        assertThat(bench.run(bench.plan(), 1)).as("it is cordoned").isEmpty();
        bench.accept(whole);
        settles(bench);

        bench.accept(without(whole, "b3", "s3", "w1"));
        settles(bench);

        bench.fleet.connected(bench.id("w2"), false);
        bench.accept(without(bench.spec, "w2"));
        bench.unreachable = Set.of("w2");
        settles(bench);
    }

    private void membersOfEtcdChange() {
        var bench = new Bench(Specs.read(Specs.HA), 1);
        settles(bench);
        var more = Specs.HA.replace("[control-plane]", "[control-plane, etcd]");
        bench.accept(Specs.read(more).withGeneration(2));
        settles(bench);
        bench.accept(without(bench.spec, "e3"));
        settles(bench);
    }

    private void etcdGoesBack() {
        var bench = new Bench(Specs.withVersions(Specs.ha(), "v1.34.1+k3s1", "3.6.14"), 1);
        settles(bench);
        bench.accept(Specs.withVersions(bench.spec, "v1.34.1+k3s1", "3.5.33"));
        settles(bench);
    }

    private void aFullEtcdIsDefragmented() throws InterruptedException {
        var bench = new Bench(Specs.small(), 1);
        settles(bench);
        bench.fleet.databases().write(0, 2L << 30);
        var databases = new DatabaseReadings(bench.fleet).read(bench.record.etcd().members());
        var usual = bench.input();
        var input =
                new PlanInput(
                        usual.spec(),
                        usual.bindings(),
                        usual.record(),
                        usual.observed().with(usual.observed().etcd().with(databases)),
                        usual.catalog(),
                        usual.material(),
                        usual.now(),
                        Approval.of(new Intent.DefragmentEtcd(8, Map.of("e1", 0L), false)));
        bench.planner.plan(input).steps().forEach(agent::hold);
    }

    private void rolesMove() {
        var bench = new Bench(Specs.read(Specs.HA), 1);
        settles(bench);
        var next =
                Specs.HA
                        .replaceAll("(w1, .*)worker", "$1control-plane")
                        .replaceAll("(s3, .*)control-plane", "$1worker")
                        .replaceAll("(e1, .*), load-balancer", "$1")
                        .replaceAll("(e3, .*)etcd", "$1etcd, load-balancer");
        bench.accept(Specs.read(next).withGeneration(2));
        settles(bench);
    }

    private void membersOfPoolsComeAndGo() throws IOException {
        var spec = Specs.read(Files.readString(Path.of("../examples/pool.yaml")));
        var bench = new Bench(spec, 1);
        settles(bench);
        var member = spec.cluster().pools().getFirst().member("web-00000001", "198.18.0.200");
        bench.only = Set.of(member.name());
        bench.accept(with(spec, Stream.concat(spec.cluster().hosts().stream(), Stream.of(member))));
        bench.bindings =
                bench.bindings.with(member.name(), bench.id(member.name()), member.roles());
        settles(bench);
        bench.accept(spec);
        settles(bench);
    }

    private void theOnlyServerIsReplaced() {
        var bench = new Bench(Specs.small(), 1);
        settles(bench);
        var old = bench.id("s1");
        bench.fleet.connected(old, false);
        var next = bench.fleet.add(new Random(2), "198.18.0.14").id();
        bench.bindings = bench.bindings.with("s1", next);
        bench.record = bench.record.replacing(Map.of("s1", old), bench.spec.cluster());
        bench.plan().steps().forEach(agent::hold);
    }

    private void aSnapshotComesBack() {
        var bench = new Bench(Specs.read(Specs.HA), 1);
        settles(bench);
        bench.restore = Optional.of(SnapshotRestoreTest.taken(bench));
        settles(bench);
        bench.restore = Optional.empty();
        settles(bench);
    }

    private void hostsAreRepaired() {
        var bench = new Bench(Specs.read(Specs.HA), 1);
        settles(bench);
        var member = bench.record.etcd().members().getFirst();
        Map<String, RoleRepair> repairs =
                Map.of(
                        member.host(),
                        new RoleRepair.Rejoin(member.dataDirectory(), "set-aside-1"),
                        "s1",
                        new RoleRepair.Reinstall(Role.CONTROL_PLANE, true, "set-aside-1"),
                        "w1",
                        new RoleRepair.Reinstall(Role.WORKER, false, "set-aside-1"));
        repairs.forEach((host, repair) -> {
            bench.repair = Optional.of(new Intent.Repair(host, bench.id(host), List.of(repair)));
            settles(bench);
        });
    }

    private void hostsBootAnew() {
        var bench = new Bench(Specs.read(Specs.HA), 1);
        settles(bench);
        var names = bench.spec.cluster().hosts().stream().map(HostSpec::name);
        bench.reboot =
                Optional.of(new Intent.Reboot(names.collect(toMap(it -> it, _ -> "boot-0"))));
        settles(bench);
        bench.reboot = Optional.empty();
        settles(bench);
    }

    private void anotherVersionComes() {
        var bench = new Bench(Specs.read(Specs.HA.replace("v1.34.1", "v1.33.2")), 1);
        settles(bench);
        String settings =
"""
  upgrade:
    soak: 5m
    pauseAfter: servers
    drain: {timeout: 60m, grace: 59m}
    window: {start: "01:00", end: "05:00", timeZone: UTC}
    checks:
      - {kind: Deployment, namespace: shop, name: web}
      - {kind: CronJob, namespace: shop, name: smoke}
  network:\
""";
        bench.accept(Specs.read(Specs.HA.replace("  network:", settings)).withGeneration(2));
        settles(bench);
    }

    private static ValidSpec without(ValidSpec spec, String... names) {
        return with(
                spec,
                spec.cluster().hosts().stream().filter(it -> !List.of(names).contains(it.name())));
    }

    private static ValidSpec with(ValidSpec spec, Stream<HostSpec> hosts) {
        return new ValidSpec(
                Specs.withHosts(spec.cluster(), hosts.toList()), spec.generation() + 1);
    }

    /** Does what is planned; then nothing is left to do. */
    private void settles(Bench bench) {
        runs(bench);
        assertThat(bench.plan().steps())
                .as("planned again: controller and agent disagree")
                .extracting(step -> step.id() + ": " + step.reason())
                .isEmpty();
    }

    private void runs(Bench bench) {
        var plan = bench.plan();
        assertThat(plan.blockers()).isEmpty();
        plan.steps().forEach(agent::hold);
        assertThat(bench.run(plan, ALL)).isEmpty();
        for (var host : bench.fleet.hosts()) {
            for (RoleInventory role : host.observation().orElseThrow().roles().values()) {
                if (!role.installed()) {
                    continue;
                }
                role.slots()
                        .keySet()
                        .forEach(slot -> {
                            String content = bench.fleet.content(host.hostId(), role.role(), slot);
                            agent.holdFile(role, slot, content.length());
                        });
                role.units().keySet().forEach(unit -> agent.holdInputs(role, unit));
            }
        }
    }
}
