package io.davit.controller;

import io.davit.common.HostId;
import io.davit.common.K3sKeys;
import io.davit.controller.fleet.session.Command;
import io.davit.controller.fleet.session.StepOutcome;
import io.davit.controller.model.observed.EtcdVotes;
import io.davit.controller.model.observed.ObservedCluster;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.spec.ClusterSpec;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.ValidSpec;
import io.davit.controller.model.version.EtcdVersion;
import io.davit.controller.model.version.K3sVersion;
import io.davit.controller.plan.Planner;
import io.davit.controller.plan.context.PlanInput;
import io.davit.controller.plan.context.Roles;
import io.davit.controller.plan.material.AgentToken;
import io.davit.controller.plan.material.CertificateProfile;
import io.davit.controller.plan.material.Ref;
import io.davit.controller.plan.material.ServerCredentials;
import io.davit.controller.plan.role.controlplane.ControlPlaneRole;
import io.davit.controller.plan.role.etcd.EtcdRole;
import io.davit.controller.plan.role.loadbalancer.LoadBalancerRole;
import io.davit.controller.plan.role.reboot.Reboots;
import io.davit.controller.plan.role.repair.HostRepair;
import io.davit.controller.plan.role.worker.WorkerRole;
import io.davit.controller.plan.step.AgentWork;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Bindings;
import io.davit.controller.plan.step.Catalog;
import io.davit.controller.plan.step.ClusterRecord;
import io.davit.controller.plan.step.ControllerWork;
import io.davit.controller.plan.step.ControllerWork.Parting;
import io.davit.controller.plan.step.EtcdState;
import io.davit.controller.plan.step.FirstServer;
import io.davit.controller.plan.step.FleetWork;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.plan.step.LeastVersions;
import io.davit.controller.plan.step.Plan;
import io.davit.controller.plan.step.ProbeCall;
import io.davit.controller.plan.step.Step;
import io.davit.controller.simulate.SimulatedFleet;
import io.davit.controller.simulate.SimulatedHost;
import io.davit.controller.simulate.SimulatedMaterial;
import io.davit.controller.simulate.SimulatedTimer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * A spec on a simulated fleet: plans, and does what a plan says, step by step and without an
 * executor.
 */
public final class Bench {

    public static final Instant START = Instant.parse("2026-11-23T12:00:00Z");

    public final SimulatedTimer timer = new SimulatedTimer(START);
    public final SimulatedFleet fleet = new SimulatedFleet(timer);
    public final SimulatedMaterial material = new SimulatedMaterial();
    public final Planner planner = planner();
    public ValidSpec spec;
    public Bindings bindings = Bindings.none();
    public ClusterRecord record;
    public boolean allowDowntime;
    public Set<String> unreachable = Set.of();
    public Optional<AgentWork.Disposal> takeDown = Optional.empty();
    public Set<String> only = Set.of();
    public LeastVersions least = LeastVersions.ANY;
    public Optional<Intent.Snapshot> snapshot = Optional.empty();
    public boolean certificatesOnly;
    public Optional<Intent.Restore> restore = Optional.empty();
    public Optional<Intent.Reboot> reboot = Optional.empty();

    /** The repair to plan, if any. */
    public Optional<Intent.Repair> repair = Optional.empty();

    /** Whose member leads, as etcd says. */
    public Optional<HostId> etcdLeader = Optional.empty();

    public boolean ended;
    public List<Catalog.PackageSet> packageSets = List.of();

    public Bench(ValidSpec spec, long seed) {
        this.spec = spec;
        this.record = ClusterRecord.fresh(spec.cluster().name(), 1);
        var random = new Random(seed);
        for (HostSpec host : spec.cluster().hosts()) {
            SimulatedHost added = fleet.add(random, host.address());
            fleet.name(added.id(), host.name());
        }
    }

    public static Planner planner() {
        var keys = K3sKeys.standard();
        return new Planner(
                new Roles(
                        new EtcdRole(),
                        new LoadBalancerRole(),
                        new ControlPlaneRole(keys),
                        new WorkerRole(keys),
                        new Reboots(),
                        HostRepair::plan));
    }

    /** What is published of a spec's versions, and of those that it goes on to. */
    public static Catalog catalog(ValidSpec spec) {
        var catalog = catalog(spec.cluster().k3sVersion(), spec.cluster().etcdVersion());
        for (ClusterSpec later : spec.next()) {
            catalog = catalog.and(catalog(later.k3sVersion(), later.etcdVersion()));
        }
        return catalog;
    }

    public static Catalog catalog(K3sVersion k3sVersion, EtcdVersion etcdVersion) {
        String k3s = k3sVersion.toString();
        String etcd = etcdVersion.toString();
        return Catalog.of(
                List.of(
                        file("k3s", k3s, "k3s"),
                        file("k3s-images", k3s, "k3s-airgap-images-amd64.tar.zst"),
                        file("etcd", etcd, "etcd-v" + etcd + "-linux-amd64.tar.gz")));
    }

    private static Catalog.ArtifactFile file(String artifact, String version, String name) {
        return new Catalog.ArtifactFile(
                artifact,
                version,
                "amd64",
                name,
                io.davit.common.Digests.sha256Hex(
                        (artifact + version).getBytes(StandardCharsets.UTF_8)),
                60 << 20);
    }

    public PlanInput input() {
        return new PlanInput(
                spec,
                bindings,
                record,
                observed().withAddons(fleet.addons().states(spec.cluster())),
                catalog(spec).with(packageSets),
                material.material(spec.cluster().name()),
                timer.now(),
                new Approval(intent(), allowDowntime, false, unreachable).with(least));
    }

    /** Returns the intent that the public fields select. */
    public Intent intent() {
        if (certificatesOnly) {
            return new Intent.RenewCertificates();
        }
        return Optional.<Intent>empty()
                .or(() -> snapshot)
                .or(() -> takeDown.map(Intent.TakeDown::new))
                .or(() -> reboot)
                .or(() -> repair)
                .or(() -> restore)
                .orElse(only.isEmpty() ? new Intent.Apply() : new Intent.ChangeWorkers(only));
    }

    private ObservedCluster observed() {
        var hosts = ObservedCluster.of(fleet.hosts()).with(votes()).withLackingWorkloads(Set.of());
        boolean told =
                fleet.hosts().stream()
                        .filter(ObservedHost::connected)
                        .anyMatch(host ->
                                fleet.read(
                                                host.hostId(),
                                                "control-plane",
                                                ProbeCall.of("node-states"))
                                        .ok());
        return told ? hosts.withNodes(fleet.nodes()) : hosts;
    }

    private EtcdVotes votes() {
        return fleet.hasQuorum()
                ? new EtcdVotes(
                        etcdLeader,
                        fleet.voters().stream()
                                .filter(it -> !it.isEmpty())
                                .map(HostId::new)
                                .collect(Collectors.toSet()),
                        fleet.downgradeTo())
                : EtcdVotes.UNKNOWN;
    }

    /** The next spec; hosts that leave keep their bindings. */
    public void accept(ValidSpec next) {
        var random = new Random(next.generation());
        for (HostSpec host : next.cluster().hosts()) {
            boolean there =
                    fleet.hosts().stream().anyMatch(h -> h.peerAddress().equals(host.address()));
            if (!there) {
                SimulatedHost added = fleet.add(random, host.address());
                fleet.name(added.id(), host.name());
            }
        }
        var before = bindings.givenBy(spec.cluster());
        spec = next;
        record = record.withGeneration(next.generation()).losing(before, next.cluster());
        bindings = before.givenBy(next.cluster());
        fleet.departing(bindings.byName().keySet(), spec.cluster());
    }

    public Plan plan() {
        return planner.plan(input());
    }

    public HostId id(String name) {
        String address = spec.cluster().host(name).orElseThrow().address();
        return fleet.hosts().stream()
                .filter(h -> h.peerAddress().equals(address))
                .findFirst()
                .orElseThrow()
                .hostId();
    }

    /** Accepts the plan's bindings, as apply does. */
    public void approve(Plan plan) {
        for (Plan.NewBinding binding : plan.newBindings()) {
            bindings = bindings.with(binding.host(), binding.hostId());
            fleet.enrolment(
                    binding.hostId(),
                    old ->
                            new io.davit.controller.model.observed.ObservedHost.Enrolment(
                                    true,
                                    plan.cluster(),
                                    java.util.Set.of(),
                                    "",
                                    old.fingerprintWords()));
        }
    }

    /** Does the first {@code count} steps. Returns the outcomes that were not well. */
    public List<String> run(Plan plan, int count) {
        approve(plan);
        var bad = new ArrayList<String>();
        for (Step step : plan.steps().subList(0, Math.min(count, plan.steps().size()))) {
            switch (step.work()) {
                case AgentWork work -> {
                    var outcome = agent(step, work);
                    if (!(outcome instanceof StepOutcome.Changed)) {
                        bad.add(step.id() + ": " + outcome);
                    }
                }
                case ControllerWork work -> controller(work);
                case FleetWork work -> throw new AssertionError("not for a cluster: " + work);
            }
        }
        return bad;
    }

    /** Members that are still waited for, as they would be beside what comes next. */
    private final Map<HostId, ProbeCall> late = new TreeMap<>();

    private StepOutcome agent(Step step, AgentWork work) {
        if (work instanceof AgentWork.AwaitHealthy await) {
            for (var probe : await.probes()) {
                var reading = fleet.read(step.hostId().orElseThrow(), step.role(), probe);
                // Members come up together: while steps run one by one, the quorum may still be
                // missing.
                if (!reading.ok() && !step.role().equals("etcd")) {
                    return new StepOutcome.Failed(reading.error(), List.of());
                }
                if (!reading.ok()) {
                    late.put(step.hostId().orElseThrow(), probe);
                }
            }
            late.entrySet().removeIf(it -> fleet.read(it.getKey(), "etcd", it.getValue()).ok());
            return new StepOutcome.Changed("healthy");
        }
        return fleet.apply(step.hostId().orElseThrow(), "op", command(step, work));
    }

    public Command command(Step step, AgentWork work) {
        AgentWork known = work;
        Optional<Command.Body> body = Optional.empty();
        if (work instanceof AgentWork.EnsureCertificate ensure) {
            var p = ensure.profile();
            String issuer =
                    material.material(spec.cluster().name()).issuerSha256(p.issuer()).orElseThrow();
            known =
                    new AgentWork.EnsureCertificate(
                            ensure.slot(),
                            new CertificateProfile(
                                    p.issuer(),
                                    new Ref.Known(issuer),
                                    p.commonName(),
                                    p.dnsNames(),
                                    p.ipAddresses(),
                                    p.extendedKeyUsages(),
                                    p.minRemaining()));
        }
        if (work instanceof AgentWork.WriteFile write) {
            body = Optional.of(new Command.Bytes(secretOf(write)));
        }
        return new Command(
                step.id(), 1, step.role(), step.reason().toString(), step.deadline(), known, body);
    }

    private io.davit.common.Secret secretOf(AgentWork.WriteFile write) {
        var out = new java.io.ByteArrayOutputStream();
        for (var part : write.content().parts()) {
            switch (part) {
                case io.davit.controller.plan.material.Content.Literal literal ->
                        out.writeBytes(literal.text().getBytes(StandardCharsets.UTF_8));
                case io.davit.controller.plan.material.Content.SecretRef reference ->
                        out.writeBytes(material.resolve(spec.cluster().name(), reference).reveal());
            }
        }
        return io.davit.common.Secret.of(out.toByteArray());
    }

    private EtcdState.Bootstrapped established() {
        return (EtcdState.Bootstrapped) record.etcd();
    }

    private void credentials(UnaryOperator<ServerCredentials> change) {
        String cluster = spec.cluster().name();
        material.serverCredentials(
                cluster, change.apply(material.material(cluster).serverCredentials()));
    }

    private void controller(ControllerWork work) {
        switch (work) {
            case ControllerWork.MakeMaterial _ -> material.make(spec.cluster().name());
            case ControllerWork.RotateAgentToken rotate ->
                    material.rotateAgentToken(
                            spec.cluster().name(),
                            new AgentToken(rotate.version(), rotate.excludedHosts()));
            case ControllerWork.RotateServerCredentials rotate ->
                    credentials(now -> now.next(rotate.excludedHosts()));
            case ControllerWork.MarkServerCredentialsGiven _ ->
                    credentials(ServerCredentials::handedOut);
            case ControllerWork.MarkServerCredentialsAlone _ ->
                    credentials(ServerCredentials::settled);
            case ControllerWork.MarkEtcdBootstrapping begun ->
                    record =
                            record.withEtcd(
                                    new EtcdState.Bootstrapping(
                                            begun.incarnation(), begun.token(), begun.members()));
            case ControllerWork.MarkEtcdBootstrapped _ -> {
                var begun = (EtcdState.Bootstrapping) record.etcd();
                record = record.withEtcd(begun.done());
            }
            case ControllerWork.MarkEtcdRestored restored ->
                    record = record.restored(restored.etcd(), restored.snapshot());
            case ControllerWork.MarkEtcdChanging begun ->
                    record = record.withEtcd(established().begin(begun.change()));
            case ControllerWork.MarkEtcdChanged ended ->
                    record = record.withEtcd(established().end(ended.change()));
            case ControllerWork.MarkEtcdMoved moved ->
                    record = record.withEtcd(established().moved(moved.member()));
            case ControllerWork.MarkFirstServerStarting first ->
                    record =
                            record.withFirstServer(
                                    new FirstServer.Starting(first.host(), first.hostId()));
            case ControllerWork.MarkFirstServerStarted first ->
                    record =
                            record.withFirstServer(
                                    new FirstServer.Started(first.host(), first.hostId()));
            case ControllerWork.MarkJoined joined ->
                    record = record.withJoined(joined.role(), joined.host(), joined.hostId());
            case ControllerWork.MarkLeft left ->
                    record = record.withoutJoined(left.role(), left.host(), left.hostId());
            case ControllerWork.EndBinding end -> {
                bindings = bindings.without(end.host());
                record = record.withoutHost(end.host());
                fleet.enrolment(
                        new HostId(end.hostId().id()),
                        old ->
                                new ObservedHost.Enrolment(
                                        end.parting() == Parting.FREE,
                                        "",
                                        Set.of(),
                                        "",
                                        old.fingerprintWords()));
            }
            case ControllerWork.EndCluster _ -> ended = true;
            case ControllerWork.AwaitBoot await -> fleet.boot(await.host());
            case ControllerWork.Pause _,
                    ControllerWork.InWindow _,
                    ControllerWork.AwaitTurn _,
                    ControllerWork.AwaitVirtualIp _,
                    ControllerWork.MayRestart _,
                    ControllerWork.MayReboot _,
                    ControllerWork.MayUpgrade _,
                    ControllerWork.AwaitSystemWorkloads _,
                    ControllerWork.MayLeave _ -> {
                // steps are done one by one: those before have ended
            }
            case ControllerWork.AwaitProbe await -> {
                boolean ok =
                        await.via().stream()
                                .anyMatch(id -> fleet.read(id, await.role(), await.probe()).ok());
                if (!ok) {
                    throw new AssertionError("probe " + await.probe() + " does not succeed");
                }
            }
        }
    }
}
