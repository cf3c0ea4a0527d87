package io.davit.controller.cluster.status;

import io.davit.common.HostId;
import io.davit.common.ProbeDetails.Workload;
import io.davit.common.ProbeDetails.Workloads;
import io.davit.controller.Facts;
import io.davit.controller.Specs;
import io.davit.controller.cluster.accepted.StandIn;
import io.davit.controller.cluster.snapshot.Safekeeping;
import io.davit.controller.cluster.status.RoleHealth.State;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.fleet.health.HealthReports.Reported;
import io.davit.controller.fleet.health.HostHealth;
import io.davit.controller.fleet.health.HostHealth.CertificateLife;
import io.davit.controller.fleet.health.HostHealth.FileSystem;
import io.davit.controller.fleet.health.ProbeState;
import io.davit.controller.fleet.health.Watched;
import io.davit.controller.fleet.health.WatchedProbe;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.Role;
import io.davit.controller.model.spec.ValidSpec;
import io.davit.controller.model.version.VersionConcern;
import io.davit.controller.plan.step.Bindings;
import io.davit.controller.plan.step.ClusterRecord;
import io.davit.controller.plan.step.Drift;
import io.davit.controller.simulate.SimulatedFleet;
import io.davit.controller.simulate.SimulatedTimer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/** What is known of a cluster that is well, but for what a test says, by names of hosts. */
public final class TestReadings {

    public static final Instant NOW = Instant.parse("2026-11-23T12:00:00Z");

    /** How old each report is. */
    public static final Duration AGE = Duration.ofSeconds(10);

    private final ValidSpec spec;
    private final Map<HostId, ObservedHost> seen = new HashMap<>();
    private final Map<HostId, Reported> reports = new HashMap<>();
    private final Map<String, List<RoleHealth>> health = new HashMap<>();
    private final TreeMap<String, List<String>> drift = new TreeMap<>();
    private final TreeMap<String, List<String>> additions = new TreeMap<>();
    private List<String> holders = List.of();
    private List<VersionConcern> versions = List.of();
    private Optional<OperationRecord> paused = Optional.empty();
    private Safekeeping.Problems snapshots = Safekeeping.Problems.NONE;
    private List<StandIn> standIns = List.of();

    private TestReadings(ValidSpec spec) {
        this.spec = spec;
        for (HostSpec host : spec.cluster().hosts()) {
            see(host.name(), true, Duration.ZERO);
            health.put(
                    host.name(),
                    host.roles().stream().map(role -> RoleHealth.ok(role, "")).toList());
        }
        if (spec.cluster().endpoint().virtualIp().isPresent()) {
            holders = List.of(spec.cluster().hosts(Role.LOAD_BALANCER).getFirst().name());
        }
    }

    public static TestReadings of(String spec) {
        return new TestReadings(Specs.read(spec));
    }

    private HostId id(String host) {
        var names = spec.cluster().hosts().stream().map(HostSpec::name).toList();
        return new HostId("%032x".formatted(names.indexOf(host) + 1));
    }

    private void see(String host, boolean connected, Duration clockOffset) {
        seen.put(
                id(host),
                new ObservedHost(
                        id(host),
                        spec.cluster().host(host).orElseThrow().address(),
                        connected,
                        Optional.empty(),
                        Duration.ZERO,
                        clockOffset,
                        new ObservedHost.Enrolment(true, "", Set.of(), "", "")));
    }

    /** Its packages were upgraded. */
    public TestReadings needsReboot(String host, String... because) {
        var fleet = new SimulatedFleet(new SimulatedTimer(NOW));
        var machine = fleet.add(new Random(1), "198.18.0.1").id();
        fleet.facts(machine, it -> Facts.with(it, Map.of("rebootBecause", List.of(because))));
        seen.computeIfPresent(
                id(host),
                (id, there) ->
                        new ObservedHost(
                                id,
                                there.peerAddress(),
                                true,
                                fleet.hosts().getFirst().observation(),
                                Duration.ZERO,
                                Duration.ZERO,
                                there.enrolment()));
        return this;
    }

    /** The host has this address, and its agent connects from that one. */
    public TestReadings connectsFrom(String host, String has, String from) {
        var fleet = new SimulatedFleet(new SimulatedTimer(NOW));
        fleet.add(new Random(1), has);
        var observation = fleet.hosts().getFirst().observation();
        seen.computeIfPresent(
                id(host),
                (id, there) ->
                        new ObservedHost(
                                id,
                                from,
                                true,
                                observation,
                                Duration.ZERO,
                                Duration.ZERO,
                                there.enrolment()));
        return this;
    }

    /** Its agent has no session. */
    public TestReadings away(String host) {
        see(host, false, Duration.ZERO);
        return this;
    }

    public TestReadings clockOffset(String host, Duration offset) {
        see(host, true, offset);
        return this;
    }

    public TestReadings failed(String host, Role role, String probe, String error) {
        return role(host, new RoleHealth(role, State.NOT_OK, probe, error));
    }

    public TestReadings waitingForCni(String host, Role role) {
        return role(host, new RoleHealth(role, State.WAITING_FOR_CNI, "", "no CNI"));
    }

    private TestReadings role(String host, RoleHealth now) {
        health.computeIfPresent(
                host,
                (_, roles) -> {
                    var others = new ArrayList<>(roles);
                    others.replaceAll(role -> role.role() == now.role() ? now : role);
                    return others;
                });
        return this;
    }

    public TestReadings virtualIpOn(String... hosts) {
        holders = List.of(hosts);
        return this;
    }

    /** Somebody added this to services of a host. */
    public TestReadings added(String host, String what) {
        additions.put(host, List.of(what));
        return this;
    }

    public TestReadings notAsApplied(String host, String... differences) {
        drift.put(host, List.of(differences));
        return this;
    }

    public TestReadings snapshots(Safekeeping.Problems problems) {
        snapshots = problems;
        return this;
    }

    public TestReadings disk(String host, FileSystem disk) {
        return report(host, new HostHealth(Map.of(), List.of(disk), 0, 0, List.of()), AGE);
    }

    public TestReadings certificate(String host, String slot, Duration left) {
        var life = new CertificateLife("etcd", slot, NOW.plus(left));
        return report(host, new HostHealth(Map.of(), List.of(), 0, 0, List.of(life)), AGE);
    }

    public TestReadings watched(String host, Role role, WatchedProbe... probes) {
        var roles = Map.of(role.text(), List.of(probes));
        return report(host, new HostHealth(roles, List.of(), 0, 0, List.of()), AGE);
    }

    /** What its server says that kube-system lacks. */
    public TestReadings lacking(String server, Workload... workloads) {
        return watched(
                server,
                Role.CONTROL_PLANE,
                new WatchedProbe(
                        Watched.WORKLOADS,
                        ProbeState.OK,
                        Duration.ofDays(1),
                        0,
                        "",
                        Duration.ZERO,
                        new Workloads(List.of(workloads))));
    }

    public TestReadings report(String host, HostHealth report, Duration age) {
        reports.put(id(host), new Reported(report, age));
        return this;
    }

    /** Something speaks against a version that runs. */
    public TestReadings versions(VersionConcern... concerns) {
        versions = List.of(concerns);
        return this;
    }

    /** A spare machine has a host's place, and the file does not say so. */
    public TestReadings steppedIn(String host, String address) {
        standIns = List.of(new StandIn(host, address, "198.18.0.16", NOW));
        return this;
    }

    /** Its operation is, since then. */
    public TestReadings paused(OperationRecord operation) {
        paused = Optional.of(operation);
        return this;
    }

    public ClusterReadings read() {
        var bindings = Bindings.none();
        for (HostSpec host : spec.cluster().hosts()) {
            bindings = bindings.with(host.name(), id(host.name()));
        }
        return new ClusterReadings(
                new AcceptedCluster(spec, bindings, ClusterRecord.fresh(spec.cluster().name(), 1)),
                seen,
                reports,
                health,
                holders,
                "https://198.18.0.14:6443",
                Optional.of(new Drift(drift, additions, new java.util.TreeMap<>())),
                Optional.empty(),
                "",
                paused,
                versions,
                snapshots,
                standIns,
                NOW);
    }

    public ClusterCondition condition() {
        return ClusterCondition.of(read());
    }
}
