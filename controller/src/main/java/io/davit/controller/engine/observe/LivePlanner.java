package io.davit.controller.engine.observe;

import io.davit.common.HostId;
import io.davit.controller.engine.ports.ArtifactCatalog;
import io.davit.controller.engine.ports.BlobStore;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.engine.ports.MaterialSource;
import io.davit.controller.engine.ports.Timer;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.model.observed.EtcdDatabases;
import io.davit.controller.model.observed.EtcdVotes;
import io.davit.controller.model.observed.HostFacts;
import io.davit.controller.model.observed.Observation;
import io.davit.controller.model.observed.ObservedCluster;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.spec.ClusterSpec;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.Role;
import io.davit.controller.model.spec.ValidSpec;
import io.davit.controller.plan.Planner;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanInput;
import io.davit.controller.plan.context.RolloutProgress;
import io.davit.controller.plan.context.RunningVersions;
import io.davit.controller.plan.material.CredentialRotation;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Bindings;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.Catalog;
import io.davit.controller.plan.step.ClusterRecord;
import io.davit.controller.plan.step.FirstServer;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.plan.step.LeastVersions;
import io.davit.controller.plan.step.Plan;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Observes a cluster and passes the result to the pure planner. It changes nothing. */
public record LivePlanner(
        Agents agents,
        MaterialSource material,
        ArtifactCatalog artifacts,
        Planner planner,
        BlobStore blobs,
        Timer timer,
        PlanTimes times) {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration BACKGROUND_TIMEOUT = Duration.ofSeconds(5);
    private static final Catalog NO_DOWNLOADS =
            Catalog.unknown("this operation does not download artifacts", "");

    /** Plans a new operation. The plan proposes the bindings that are missing. */
    public Plan plan(ValidSpec spec, Bindings bindings, ClusterRecord record, Approval approval)
            throws InterruptedException {
        return plan(new AcceptedCluster(spec, bindings, record), approval, RolloutProgress.NONE);
    }

    /** Observes as much of the cluster as the intent needs, and plans. */
    public Plan plan(AcceptedCluster cluster, Approval approval, RolloutProgress rollout)
            throws InterruptedException {
        var snapshot = approval.as(Intent.Snapshot.class);
        String name = cluster.record().cluster();
        if (snapshot.isPresent() && blobs.holds(name, snapshot.get().name())) {
            return PlanBuilder.empty(name, cluster.spec().generation());
        }
        long began = System.nanoTime();
        var facts =
                switch (approval.intent()) {
                    case Intent.Snapshot it -> observeHost(cluster, it.host());
                    case Intent.Reboot _ -> observeForReboot(cluster);
                    case Intent.Repair _ -> {
                        var observed =
                                new DatabaseReadings(agents)
                                        .readIfAlarmed(
                                                observeForRepair(cluster),
                                                cluster.record().etcd().members());
                        yield new Facts(observed, catalog(cluster.spec(), observed));
                    }
                    case Intent.DefragmentEtcd _ -> observeEtcd(cluster);
                    default -> observeAll(cluster, approval);
                };
        return compute(began, input(cluster, facts, approval, rollout));
    }

    /** Plans for the drift check: asks one host at a time, briefly, and no download site. */
    public Plan planQuietly(AcceptedCluster cluster) throws InterruptedException {
        long began = System.nanoTime();
        var observed =
                hosts().oneByOne(
                                Set.copyOf(cluster.bindings().byName().values()),
                                BACKGROUND_TIMEOUT);
        if (cluster.record().firstServer() instanceof FirstServer.Started) {
            observed = readNodes(observed, cluster, BACKGROUND_TIMEOUT);
            observed =
                    new AddonReadings(agents)
                            .readInto(observed, cluster.spec().cluster(), servers(cluster));
        }
        var spec = cluster.spec().cluster();
        var archs = archs(cluster.spec(), observed);
        var known = artifacts.known(spec.k3sVersion(), spec.etcdVersion(), archs);
        if (spec.holdsWorkers()) {
            known = known.and(artifacts.known(spec.workerVersion(), spec.etcdVersion(), archs));
        }
        return compute(
                began,
                input(
                        cluster,
                        new Facts(observed, known),
                        Approval.of(true),
                        RolloutProgress.NONE));
    }

    /** Returns the versions that the cluster's servers and etcd members run. */
    public RunningVersions running(AcceptedCluster cluster) throws InterruptedException {
        var asked = new HashSet<>(servers(cluster));
        asked.addAll(members(cluster));
        var observed =
                readNodes(hosts().inParallel(it -> asked.contains(it.hostId())), cluster, TIMEOUT);
        return planner.running(
                input(
                        cluster,
                        new Facts(observed, NO_DOWNLOADS),
                        Approval.of(false),
                        RolloutProgress.NONE));
    }

    /** Returns the current state of the databases of the voting etcd members. */
    public EtcdDatabases databases(ClusterRecord record) throws InterruptedException {
        return new DatabaseReadings(agents).read(record.etcd().members());
    }

    /** Returns the intent to reboot these hosts, or all hosts that need it if the set is empty. */
    public Intent.Reboot boots(AcceptedCluster cluster, Set<String> names)
            throws InterruptedException {
        var observed = hosts().all(cluster);
        var boots = new TreeMap<String, String>();
        names.forEach(name -> boots.put(name, ""));
        for (HostSpec host : cluster.spec().cluster().hosts()) {
            cluster.bindings()
                    .host(host.name())
                    .flatMap(observed::host)
                    .filter(ObservedHost::connected)
                    .flatMap(ObservedHost::observation)
                    .map(Observation::facts)
                    .filter(facts ->
                            names.isEmpty()
                                    ? !facts.rebootBecause().isEmpty()
                                    : names.contains(host.name()))
                    .ifPresent(facts -> boots.put(host.name(), facts.bootId()));
        }
        return new Intent.Reboot(boots);
    }

    /**
     * Decides how to repair a host that has a machine.
     *
     * @param roles the roles to repair even if they are healthy; empty for the unhealthy roles
     */
    public RepairDiagnosis.Result diagnose(AcceptedCluster cluster, HostSpec host, Set<Role> roles)
            throws InterruptedException {
        var observed = observeForRepair(cluster);
        var machine = cluster.bindings().host(host.name()).flatMap(observed::host).orElseThrow();
        return new RepairDiagnosis(
                        new RepairReadings(agents), cluster, observed, new BoundHost(host, machine))
                .decide(roles);
    }

    /** Returns the versions that the cluster's credentials have after this rotation. */
    public LeastVersions versionsAfter(
            CredentialRotation rotation, ClusterRecord record, String cluster) {
        var all = LeastVersions.after(material.material(cluster), record);
        return switch (rotation) {
            case NONE -> LeastVersions.ANY;
            case AGENT_TOKEN -> new LeastVersions(all.agentToken(), 0);
            case ALL -> all;
        };
    }

    private record Facts(ObservedCluster observed, Catalog catalog) {}

    private Facts observeHost(AcceptedCluster cluster, String name) throws InterruptedException {
        var host = cluster.bindings().host(name);
        return new Facts(
                hosts().inParallel(it -> host.equals(Optional.of(it.hostId()))), NO_DOWNLOADS);
    }

    /** Asks only the etcd members, because K3s may be down. */
    private Facts observeEtcd(AcceptedCluster cluster) throws InterruptedException {
        var etcd = EtcdVotes.UNKNOWN.with(databases(cluster.record()));
        return new Facts(ObservedCluster.of(agents.hosts()).with(etcd), NO_DOWNLOADS);
    }

    private Facts observeForReboot(AcceptedCluster cluster) throws InterruptedException {
        var observed = readNodes(hosts().all(cluster), cluster, TIMEOUT);
        return new Facts(
                new EtcdReadings(agents).readInto(observed, members(cluster), TIMEOUT),
                NO_DOWNLOADS);
    }

    private ObservedCluster observeForRepair(AcceptedCluster cluster) throws InterruptedException {
        var started =
                new StartingServers(agents)
                        .readInto(hosts().all(cluster), servers(cluster), TIMEOUT);
        var probed = new RepairReadings(agents).readInto(started, cluster.bindings());
        var members =
                cluster.record().etcd().members().stream()
                        .flatMap(member -> probed.host(member.hostId()).stream())
                        .filter(host -> RepairReadings.isActive(host, Role.ETCD))
                        .map(ObservedHost::hostId)
                        .toList();
        var observed = new NodeReadings(agents).readInto(probed, servers(cluster), TIMEOUT);
        return new EtcdReadings(agents).readInto(observed, members, TIMEOUT);
    }

    private Facts observeAll(AcceptedCluster cluster, Approval approval)
            throws InterruptedException {
        var spec = cluster.spec().cluster();
        var observed = hosts().all(cluster);
        boolean built = cluster.record().firstServer() instanceof FirstServer.Started;
        boolean takeDown = approval.intent() instanceof Intent.TakeDown;
        if (built && !takeDown) {
            observed = readNodes(observed, cluster, TIMEOUT);
            observed =
                    new EtcdReadings(agents)
                            .readInto(
                                    observed,
                                    members(cluster),
                                    cluster.record(),
                                    spec.etcdVersion(),
                                    TIMEOUT);
        } else if (!takeDown && approval.onlyHosts().isEmpty()) {
            // Once the cluster is built, a host that answers at the virtual IP is one of its own.
            observed = new VirtualIpReadings(agents).readInto(observed, spec);
        }
        if (built && approval.intent() instanceof Intent.Apply) {
            observed =
                    new DatabaseReadings(agents)
                            .readIfAlarmed(observed, cluster.record().etcd().members());
        }
        observed =
                new SystemWorkloadReadings(agents, timer)
                        .readInto(observed, spec, servers(cluster));
        if (approval.intent() instanceof Intent.Apply || approval.intent() instanceof Intent.Heal) {
            observed = new AddonReadings(agents).readInto(observed, spec, servers(cluster));
        }
        observed = new FileReadings(agents).readInto(observed, spec, approval);
        return new Facts(observed, catalog(cluster.spec(), observed));
    }

    private PlanInput input(
            AcceptedCluster cluster, Facts facts, Approval approval, RolloutProgress rollout) {
        return new PlanInput(
                cluster.spec(),
                cluster.bindings(),
                cluster.record(),
                facts.observed(),
                facts.catalog(),
                material.material(cluster.record().cluster()),
                timer.now(),
                approval,
                rollout);
    }

    private Plan compute(long beganNanos, PlanInput input) {
        long observed = System.nanoTime();
        var plan = planner.plan(input);
        times.planned(
                Duration.ofNanos(observed - beganNanos),
                Duration.ofNanos(System.nanoTime() - observed));
        return plan;
    }

    private HostObserver hosts() {
        return new HostObserver(agents);
    }

    private ObservedCluster readNodes(
            ObservedCluster hosts, AcceptedCluster cluster, Duration timeout)
            throws InterruptedException {
        var servers = servers(cluster);
        var started = new StartingServers(agents).readInto(hosts, servers, timeout);
        return new NodeReadings(agents).readInto(started, servers, timeout);
    }

    private static List<HostId> members(AcceptedCluster cluster) {
        return cluster.bindings().hosts(cluster.spec().cluster(), Role.ETCD);
    }

    /** Includes the servers that are leaving, because they can answer until they have left. */
    private static List<HostId> servers(AcceptedCluster cluster) {
        var servers =
                new LinkedHashSet<>(
                        cluster.bindings().hosts(cluster.spec().cluster(), Role.CONTROL_PLANE));
        cluster.bindings()
                .byName()
                .forEach((name, id) -> {
                    if (cluster.record().hasJoined(Role.CONTROL_PLANE.text(), name, id)) {
                        servers.add(id);
                    }
                });
        return List.copyOf(servers);
    }

    private Catalog catalog(ValidSpec spec, ObservedCluster observed) throws InterruptedException {
        var archs = archs(spec, observed);
        var catalog = planned(spec.cluster(), archs);
        for (ClusterSpec later : spec.next()) {
            catalog = catalog.and(planned(later, archs));
        }
        return catalog.with(artifacts.packageSets());
    }

    private Catalog planned(ClusterSpec spec, Set<String> archs) throws InterruptedException {
        var files = artifacts.planned(spec.k3sVersion(), spec.etcdVersion(), archs);
        return spec.holdsWorkers()
                ? files.and(artifacts.planned(spec.workerVersion(), spec.etcdVersion(), archs))
                : files;
    }

    private static Set<String> archs(ValidSpec spec, ObservedCluster observed) {
        var archs = new TreeSet<String>();
        var addresses = HostObserver.addresses(spec);
        observed.hosts().values().stream()
                .filter(host -> addresses.contains(host.peerAddress()))
                .forEach(host -> host.observation().ifPresent(o -> archs.add(o.facts().arch())));
        archs.retainAll(HostFacts.ARCHITECTURES);
        return archs;
    }
}
