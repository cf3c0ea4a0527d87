package io.davit.controller.server.startup;

import io.davit.common.K3sKeys;
import io.davit.controller.artifact.releases.EtcdReleases;
import io.davit.controller.artifact.releases.K3sReleases;
import io.davit.controller.artifact.releases.VersionConcerns;
import io.davit.controller.cluster.accepted.Acceptance;
import io.davit.controller.cluster.accepted.AcceptedClusters;
import io.davit.controller.cluster.accepted.ClusterEnd;
import io.davit.controller.cluster.accepted.ImportedVersions;
import io.davit.controller.cluster.accepted.SnapshotOrigins;
import io.davit.controller.cluster.accepted.StoredOperations;
import io.davit.controller.cluster.accepted.StoredPoolMembers;
import io.davit.controller.cluster.agentupgrade.AgentUpgrades;
import io.davit.controller.cluster.agentupgrade.UpgradeFleet;
import io.davit.controller.cluster.agentupgrade.UpgradeRecord;
import io.davit.controller.cluster.change.ClusterLifecycle;
import io.davit.controller.cluster.change.ClusterVersions;
import io.davit.controller.cluster.change.DesiredClusters;
import io.davit.controller.cluster.change.OperationIds;
import io.davit.controller.cluster.credentials.ClientCertificates;
import io.davit.controller.cluster.credentials.ClusterMaterial;
import io.davit.controller.cluster.credentials.ClusterSecrets;
import io.davit.controller.cluster.credentials.HostCertificates;
import io.davit.controller.cluster.credentials.MaterialImport;
import io.davit.controller.cluster.reconcile.CertificateUpkeep;
import io.davit.controller.cluster.reconcile.PeriodicTask;
import io.davit.controller.cluster.reconcile.PoolJoins;
import io.davit.controller.cluster.reconcile.RetiredHosts;
import io.davit.controller.cluster.reconcile.SnapshotSchedule;
import io.davit.controller.cluster.reconcile.SpareMachines;
import io.davit.controller.cluster.reconcile.WindowWatch;
import io.davit.controller.cluster.snapshot.SnapshotSource;
import io.davit.controller.cluster.snapshot.SnapshotStore;
import io.davit.controller.cluster.snapshot.Snapshots;
import io.davit.controller.cluster.status.ClusterObserver;
import io.davit.controller.cluster.status.DriftWatch;
import io.davit.controller.engine.observe.LivePlanner;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.engine.ports.Timer;
import io.davit.controller.engine.ports.Timer.Moment;
import io.davit.controller.engine.preflight.Preflight;
import io.davit.controller.engine.run.Executor;
import io.davit.controller.engine.run.Operations;
import io.davit.controller.engine.run.Operations.OperationRefusedException;
import io.davit.controller.engine.run.PlanChecks;
import io.davit.controller.engine.run.RunningSteps;
import io.davit.controller.fleet.session.FetchableFile;
import io.davit.controller.fleet.session.HostLogs;
import io.davit.controller.model.spec.SpecReader;
import io.davit.controller.model.version.VersionConcern;
import io.davit.controller.plan.Planner;
import io.davit.controller.plan.context.Roles;
import io.davit.controller.plan.role.controlplane.ControlPlaneRole;
import io.davit.controller.plan.role.etcd.EtcdRole;
import io.davit.controller.plan.role.loadbalancer.LoadBalancerRole;
import io.davit.controller.plan.role.reboot.Reboots;
import io.davit.controller.plan.role.worker.WorkerRole;
import io.davit.controller.plan.step.Drift;
import io.davit.controller.security.audit.AuditTrail;
import io.davit.controller.server.api.AdoptionService;
import io.davit.controller.server.api.AgentVersions;
import io.davit.controller.server.api.AgentsService;
import io.davit.controller.server.api.ArtifactsService;
import io.davit.controller.server.api.ClustersService;
import io.davit.controller.server.api.HealthService;
import io.davit.controller.server.api.LocalSnapshotsService;
import io.davit.controller.server.api.LogsService;
import io.davit.controller.server.api.OperationsService;
import io.davit.controller.server.api.ReleasesService;
import io.davit.controller.server.api.SnapshotsService;
import io.davit.controller.server.metrics.ClusterSource;
import io.davit.controller.state.store.Transaction;
import io.grpc.BindableService;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds what plans and executes, by hand, from the foundation up: the constructor is the graph.
 * The list of roles stands here.
 */
public final class EngineWiring {

    private static final Logger LOG = LoggerFactory.getLogger(EngineWiring.class);

    private static final Duration VERSION_NEWS = Duration.ofDays(1);

    private static final K3sKeys K3S_KEYS = K3sKeys.standard();

    private final Foundation base;
    private final ClusterKeys keys;
    private final Stored stored;
    private final Releases releases;
    private final Execution execution;
    private final ClusterLifecycle lifecycle;
    private final VersionConcerns versions;
    private final PeriodicTask versionNews;
    private final Observation observation;
    private final AgentVersions agentVersions;
    private final AgentUpgrades upgrades;
    private final PoolJoins joins;
    private final RetiredHosts retired;
    private final CertificateUpkeep certificates;
    private final SnapshotSchedule schedule;
    private final SnapshotUpkeep upkeep;
    private final SpareMachines spares;
    private final WindowWatch windows;

    private EngineWiring(Foundation base) {
        this.base = base;
        this.keys = ClusterKeys.of(base);
        this.stored = Stored.of(base, keys);
        this.releases = Releases.of(base);
        this.execution = Execution.of(base, keys, stored);
        var ids = operationIds(base, stored);
        this.lifecycle = lifecycle(base, keys, stored, releases, execution, ids);
        this.versions = new VersionConcerns(releases.k3s(), releases.etcd());
        this.versionNews =
                new PeriodicTask(
                        "versions",
                        () -> {
                            if (!stored.clusters().all().isEmpty()) {
                                versions.refresh();
                            }
                            return VERSION_NEWS;
                        },
                        VERSION_NEWS);
        this.upkeep = new SnapshotUpkeep(base, stored.clusters(), stored.snapshots());
        this.observation = Observation.of(base, stored, execution, versions, upkeep);
        var fleet = new UpgradeFleet(base.hosts(), stored.clusters(), observation.observer());
        this.agentVersions =
                new AgentVersions(fleet, base.agents(), base.agentPackages(), Version.current());
        this.upgrades = upgrades(base, fleet, ids);
        this.joins = joins(base, stored, lifecycle);
        this.retired = retired(base, ids);
        this.certificates =
                new CertificateUpkeep(
                        lifecycle, stored.clusters(), stored.operations(), base.clock());
        this.spares =
                new SpareMachines(
                        lifecycle,
                        stored.clusters(),
                        stored.operations(),
                        base.agents(),
                        base.agents().events(),
                        new SystemTimer(base.clock()));
        this.windows = new WindowWatch(stored.clusters(), execution.operations(), base.clock());
        this.schedule =
                new SnapshotSchedule(
                        lifecycle, stored.clusters(), stored.snapshots(), base.clock());
    }

    /**
     * For {@link ServeWiring}; runs on with the operations that ran when the last controller ended.
     *
     * @param startAnew ends this process in a moment, so that it is started again
     */
    public static Engine make(Foundation base, Runnable startAnew) {
        var wiring = new EngineWiring(base);
        if (base.restored().isEmpty()) {
            wiring.start();
        }
        return wiring.engine(startAnew);
    }

    private void start() {
        stored.snapshots().tidy(true);
        try {
            execution.operations().resumeAll();
        } catch (OperationRefusedException e) {
            LOG.error("cannot resume an operation: {}", e.getMessage());
        }
        joins.start();
        retired.start();
        certificates.start();
        schedule.start();
        upkeep.start();
        spares.start();
        windows.start();
        upgrades.resume();
        observation.drifts().start();
        versionNews.start();
    }

    private void stop() {
        versionNews.close();
        observation.drifts().close();
        windows.close();
        spares.close();
        upkeep.close();
        schedule.close();
        certificates.close();
        retired.close();
        upgrades.close();
        joins.close();
        execution.operations().close();
    }

    private Engine engine(Runnable startAnew) {
        var running = execution.running();
        var snapshots =
                new SnapshotsService(
                        lifecycle,
                        stored.operations(),
                        stored.clusters(),
                        stored.snapshots(),
                        upkeep.safekeeping());
        return new Engine(
                operatorServices(snapshots, startAnew),
                List.of(
                        new LocalSnapshotsService(
                                stored.snapshotStore(),
                                new MaterialImport(
                                        base.changes(),
                                        base.records(),
                                        base.secrets(),
                                        base.clock()),
                                stored.clusters(),
                                snapshots::view)),
                running,
                (host, sha256) -> running.mayFetch(host, sha256) || upgrades.mayFetch(host, sha256),
                this::file,
                running,
                new StoredClusters(stored, observation.drifts(), versions, upkeep),
                agentVersions::hostsByVersion,
                this::stop);
    }

    /** What hosts may fetch; the gate says who. */
    private Optional<FetchableFile> file(String sha256) {
        return base.artifacts()
                .file(sha256)
                .or(() -> base.agentPackages().file(sha256))
                .map(FetchableFile::of)
                .or(() -> stored.snapshots().fetchable(sha256));
    }

    private List<BindableService> operatorServices(SnapshotsService snapshots, Runnable startAnew) {
        return List.of(
                new ClustersService(
                        lifecycle,
                        stored.clusters(),
                        stored.members(),
                        observation.observer(),
                        keys.clientCertificates(),
                        agentVersions::notes,
                        base.clock()),
                snapshots,
                new AgentsService(upgrades, agentVersions),
                new LogsService(base.hosts(), stored.clusters(), new HostLogs(base.agents())),
                new HealthService(
                        stored.clusters(),
                        stored.members(),
                        stored.operations(),
                        execution.operations(),
                        observation.observer(),
                        base.agents(),
                        base.hosts(),
                        new AuditTrail(base.records()),
                        base.agents().events(),
                        base.clock()),
                new OperationsService(
                        execution.operations(),
                        stored.operations(),
                        stored.snapshots()::before,
                        base.changes(),
                        base.clock()),
                new AdoptionService(
                        base.changes(),
                        base.records(),
                        base.hosts(),
                        base.agents(),
                        base.unknownAgents(),
                        stored.clusters(),
                        execution.planner(),
                        startAnew),
                new ReleasesService(releases.k3s(), releases.etcd()),
                new ArtifactsService(
                        base.artifacts(),
                        base.releases(),
                        stored.clusters(),
                        releases.k3s(),
                        releases.etcd(),
                        base.agents(),
                        base.changes(),
                        base.clock()));
    }

    /** What the clusters' own keys are for. */
    private record ClusterKeys(
            ClusterMaterial material,
            ClusterSecrets secrets,
            HostCertificates hostCertificates,
            ClientCertificates clientCertificates) {

        static ClusterKeys of(Foundation base) {
            var changes = base.changes();
            var records = base.records();
            var secrets = base.secrets();
            var clock = base.clock();
            var random = base.random();
            return new ClusterKeys(
                    new ClusterMaterial(
                            changes, records, secrets, base::inventoryKey, clock, random),
                    new ClusterSecrets(records, secrets),
                    new HostCertificates(changes, records, secrets, clock, random),
                    new ClientCertificates(changes, records, secrets, clock, random));
        }
    }

    /** What is remembered of clusters. */
    private record Stored(
            AcceptedClusters clusters,
            StoredPoolMembers members,
            StoredOperations operations,
            Snapshots snapshots,
            SnapshotStore snapshotStore) {

        static Stored of(Foundation base, ClusterKeys keys) {
            var snapshots =
                    new Snapshots(
                            base.config().state(), base.changes(), base.records(), base.secrets());
            var clusters =
                    new AcceptedClusters(
                            base.changes(),
                            base.records(),
                            new SpecReader(K3S_KEYS),
                            new EndOfSecrets(keys.material(), snapshots));
            var operations = new StoredOperations(base.changes(), base.store());
            return new Stored(
                    clusters,
                    new StoredPoolMembers(base.changes(), base.records()),
                    operations,
                    snapshots,
                    new SnapshotStore(
                            snapshots,
                            new SnapshotOrigins(
                                    clusters, keys.material(), base.agents(), operations),
                            base.config().etcdSnapshots(),
                            base.clock(),
                            base.random(),
                            base.room()));
        }
    }

    /** Which versions can be had. */
    private record Releases(K3sReleases k3s, EtcdReleases etcd) {

        static Releases of(Foundation base) {
            var imported = new ImportedVersions(base.releases());
            return new Releases(
                    K3sReleases.of(
                            base.config().k3sSource(),
                            base.config().k3sChannels(),
                            base.config().k3sReleases(),
                            imported,
                            base.store(),
                            base.clock()),
                    EtcdReleases.of(base.config().etcdSource(), imported));
        }
    }

    /** What plans, and what carries plans out. */
    private record Execution(LivePlanner planner, RunningSteps running, Operations operations) {

        static Execution of(Foundation base, ClusterKeys keys, Stored stored) {
            var timer = new SystemTimer(base.clock());
            var planner =
                    new LivePlanner(
                            base.agents(),
                            keys.material(),
                            base.releases(),
                            new Planner(roles()),
                            stored.snapshotStore(),
                            timer);
            var running = new RunningSteps(keys.hostCertificates(), stored.snapshotStore());
            var executor =
                    new Executor(
                            base.agents(),
                            stored.clusters(),
                            stored.operations(),
                            keys.material(),
                            keys.secrets(),
                            base.artifacts(),
                            running,
                            base.epoch(),
                            planner,
                            timer);
            return new Execution(
                    planner, running, new Operations(executor, stored.operations(), base.agents()));
        }

        private static Roles roles() {
            return new Roles(
                    new EtcdRole(),
                    new LoadBalancerRole(),
                    new ControlPlaneRole(K3S_KEYS),
                    new WorkerRole(K3S_KEYS),
                    new Reboots());
        }
    }

    /** Ids of operations and of agents' upgrades: later than all that there are. */
    private static OperationIds operationIds(Foundation base, Stored stored) {
        var operations = stored.operations().list("", Integer.MAX_VALUE).stream();
        return new OperationIds(
                base.clock(),
                base.random(),
                Stream.concat(
                                operations.map(OperationRecord::id),
                                UpgradeRecord.ids(base.records()).stream())
                        .toList());
    }

    private static ClusterLifecycle lifecycle(
            Foundation base,
            ClusterKeys keys,
            Stored stored,
            Releases releases,
            Execution execution,
            OperationIds ids) {
        var versions =
                new ClusterVersions(
                        releases.k3s(),
                        releases.etcd(),
                        stored.clusters(),
                        base.changes(),
                        base.records(),
                        base.clock(),
                        base.restored().isPresent());
        return new ClusterLifecycle(
                new DesiredClusters(new SpecReader(K3S_KEYS), versions, stored.clusters()),
                stored.clusters(),
                new Acceptance(base.changes(), base.records()),
                execution.planner(),
                new Preflight(base.agents()),
                new PlanChecks(base.agents(), keys.material(), keys.secrets(), Version.current()),
                new SnapshotSource(base.agents(), stored.snapshotStore()),
                execution.operations(),
                ids,
                base.clock());
    }

    /** How clusters do, and what of them is not as applied. */
    private record Observation(DriftWatch drifts, ClusterObserver observer) {

        static Observation of(
                Foundation base,
                Stored stored,
                Execution execution,
                VersionConcerns versions,
                SnapshotUpkeep upkeep) {
            var agents = base.agents();
            var drifts =
                    new DriftWatch(
                            execution.planner(),
                            stored.clusters(),
                            stored.operations(),
                            agents.events(),
                            base.random());
            return new Observation(
                    drifts,
                    new ClusterObserver(
                            stored.clusters(),
                            agents,
                            agents.health(),
                            drifts,
                            versions,
                            upkeep::problems,
                            execution.operations()::steps,
                            base.clock()));
        }
    }

    private static AgentUpgrades upgrades(Foundation base, UpgradeFleet fleet, OperationIds ids) {
        return new AgentUpgrades(
                base.agentPackages(),
                base.agents(),
                fleet,
                base.changes(),
                base.store(),
                base.agents().events(),
                new SystemTimer(base.clock()),
                base.epoch().number(),
                Version.current(),
                ids::next);
    }

    private static PoolJoins joins(Foundation base, Stored stored, ClusterLifecycle lifecycle) {
        return new PoolJoins(
                lifecycle,
                stored.clusters(),
                stored.members(),
                stored.operations(),
                base.agents(),
                base.agents().events(),
                new SystemTimer(base.clock()));
    }

    private static RetiredHosts retired(Foundation base, OperationIds ids) {
        return new RetiredHosts(
                base.hosts(),
                base.agents(),
                base.epoch(),
                ids,
                base.agents().events(),
                new SystemTimer(base.clock()));
    }

    /** A cluster's keys and passwords end, and the snapshots that they open with them. */
    private record EndOfSecrets(ClusterMaterial material, Snapshots snapshots)
            implements ClusterEnd {

        @Override
        public void end(Transaction transaction, String cluster, String archived, boolean destroy) {
            material.end(transaction, cluster, archived, destroy);
            Snapshots.end(transaction, cluster, archived, destroy);
        }

        @Override
        public void ended() {
            snapshots.tidy(false);
        }
    }

    /** For monitoring. */
    private record StoredClusters(
            Stored stored, DriftWatch drifts, VersionConcerns concerns, SnapshotUpkeep upkeep)
            implements ClusterSource {

        @Override
        public List<VersionConcern> versions(AcceptedCluster cluster) {
            var spec = cluster.spec().cluster();
            return concerns.of(spec.k3sVersion(), spec.workerVersion(), spec.etcdVersion());
        }

        @Override
        public Optional<LastSnapshot> lastSnapshot(String cluster) {
            return stored.snapshots()
                    .last(cluster)
                    .map(last -> new LastSnapshot(last.takenAt(), last.sizeBytes()));
        }

        @Override
        public Optional<Instant> lastSnapshotCopy(String cluster) {
            return upkeep.lastCopy(cluster);
        }

        @Override
        public Optional<Instant> lastSnapshotTrial(String cluster) {
            return upkeep.lastTrial(cluster)
                    .map(trial -> trial.lastSuccess().orElse(Instant.EPOCH));
        }

        @Override
        public List<AcceptedCluster> all() {
            return stored.clusters().all();
        }

        @Override
        public Optional<OperationRecord> newestOperation(String cluster) {
            return stored.operations().newest(cluster);
        }

        @Override
        public Optional<Drift> drift(String cluster) {
            return drifts.of(cluster);
        }
    }

    /** Time as it is. */
    private record SystemTimer(Clock clock) implements Timer {

        @Override
        public Instant now() {
            return clock.instant();
        }

        @Override
        public Moment moment() {
            return new Moment(System.nanoTime());
        }

        @Override
        public void sleep(Duration duration) throws InterruptedException {
            Thread.sleep(duration);
        }
    }
}
