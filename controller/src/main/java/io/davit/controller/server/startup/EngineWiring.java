package io.davit.controller.server.startup;

import io.davit.controller.cluster.credentials.ClientCertificates;
import io.davit.controller.cluster.credentials.MaterialImport;
import io.davit.controller.cluster.credentials.UserSecrets;
import io.davit.controller.engine.observe.DatabaseReadings;
import io.davit.controller.engine.run.Operations.OperationRefusedException;
import io.davit.controller.fleet.session.FetchableFile;
import io.davit.controller.fleet.session.HostLogs;
import io.davit.controller.security.audit.AuditTrail;
import io.davit.controller.server.api.AdoptionService;
import io.davit.controller.server.api.AgentsService;
import io.davit.controller.server.api.ArtifactsService;
import io.davit.controller.server.api.ClustersService;
import io.davit.controller.server.api.EtcdMaintenanceService;
import io.davit.controller.server.api.HealthService;
import io.davit.controller.server.api.LocalSnapshotsService;
import io.davit.controller.server.api.LogsService;
import io.davit.controller.server.api.OperationsService;
import io.davit.controller.server.api.ReleasesService;
import io.davit.controller.server.api.SecretsService;
import io.davit.controller.server.api.SnapshotsService;
import io.grpc.BindableService;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds the engine from its areas, and offers it to the listeners as gRPC services. */
public final class EngineWiring {

    private static final Logger LOG = LoggerFactory.getLogger(EngineWiring.class);

    private final Foundation base;
    private final StorageWiring stored;
    private final ExecutionWiring execution;
    private final ClusterWiring cluster;

    private EngineWiring(Foundation base) {
        this.base = base;
        this.stored = StorageWiring.of(base);
        this.execution = ExecutionWiring.of(base, stored);
        this.cluster = new ClusterWiring(base, stored, execution);
    }

    /**
     * Builds the engine and, except in adopt mode, resumes the operations that were running.
     *
     * @param restart makes this process exit soon, so that systemd starts it again
     */
    public static Engine make(Foundation base, Runnable restart) {
        var wiring = new EngineWiring(base);
        if (base.restored().isEmpty()) {
            wiring.start();
        }
        return wiring.engine(restart);
    }

    private void start() {
        stored.snapshots().tidy(true);
        try {
            execution.operations().resumeAll();
        } catch (OperationRefusedException e) {
            LOG.error("cannot resume an operation: {}", e.getMessage());
        }
        cluster.start();
    }

    private void stop() {
        cluster.stop();
        execution.operations().close();
    }

    private Engine engine(Runnable restart) {
        var running = execution.running();
        var snapshots =
                new SnapshotsService(
                        cluster.lifecycle,
                        stored.operations(),
                        stored.clusters(),
                        stored.snapshots(),
                        cluster.upkeep.safekeeping());
        return new Engine(
                operatorServices(snapshots, restart),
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
                (host, sha256) ->
                        running.mayFetch(host, sha256) || cluster.upgrades.mayFetch(host, sha256),
                this::file,
                running,
                new MonitoredClusters(stored, cluster.drifts, cluster.versions, cluster.upkeep),
                cluster.agentVersions::hostsByVersion,
                this::stop);
    }

    /** Finds a file for a host to download. The artifact gate decides which host may. */
    private Optional<FetchableFile> file(String sha256) {
        return base.artifacts()
                .file(sha256)
                .or(() -> base.agentPackages().file(sha256))
                .map(FetchableFile::of)
                .or(() -> stored.snapshots().fetchable(sha256));
    }

    private List<BindableService> operatorServices(SnapshotsService snapshots, Runnable restart) {
        return List.of(
                new ClustersService(
                        cluster.lifecycle,
                        stored.clusters(),
                        stored.members(),
                        cluster.observer,
                        new ClientCertificates(
                                base.changes(),
                                base.records(),
                                base.secrets(),
                                base.clock(),
                                base.random()),
                        cluster.agentVersions::notes,
                        base.clock()),
                snapshots,
                new AgentsService(cluster.upgrades, cluster.agentVersions),
                new EtcdMaintenanceService(
                        cluster.lifecycle, stored.clusters(), new DatabaseReadings(base.agents())),
                new SecretsService(
                        new UserSecrets(base.records(), base.secrets()),
                        stored.clusters(),
                        base.changes(),
                        base.clock()),
                new LogsService(base.hosts(), stored.clusters(), new HostLogs(base.agents())),
                new HealthService(
                        stored.clusters(),
                        stored.members(),
                        stored.operations(),
                        execution.operations(),
                        cluster.observer,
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
                        restart),
                new ReleasesService(cluster.k3s, cluster.etcd),
                new ArtifactsService(
                        base.artifacts(),
                        base.releases(),
                        stored.clusters(),
                        cluster.k3s,
                        cluster.etcd,
                        base.agents(),
                        base.changes(),
                        base.clock()));
    }
}
