package io.davit.controller.server.startup;

import io.davit.controller.artifact.releases.EtcdReleases;
import io.davit.controller.artifact.releases.K3sReleases;
import io.davit.controller.artifact.releases.VersionConcerns;
import io.davit.controller.cluster.accepted.Acceptance;
import io.davit.controller.cluster.accepted.AcceptedClusters;
import io.davit.controller.cluster.accepted.ImportedVersions;
import io.davit.controller.cluster.accepted.StoredOperations;
import io.davit.controller.cluster.agentupgrade.AgentUpgrades;
import io.davit.controller.cluster.agentupgrade.UpgradeFleet;
import io.davit.controller.cluster.agentupgrade.UpgradeRecord;
import io.davit.controller.cluster.change.ClusterLifecycle;
import io.davit.controller.cluster.change.ClusterVersions;
import io.davit.controller.cluster.change.DesiredClusters;
import io.davit.controller.cluster.change.OperationIds;
import io.davit.controller.cluster.reconcile.CertificateUpkeep;
import io.davit.controller.cluster.reconcile.PeriodicTask;
import io.davit.controller.cluster.reconcile.PoolJoins;
import io.davit.controller.cluster.reconcile.RetiredHosts;
import io.davit.controller.cluster.reconcile.SnapshotSchedule;
import io.davit.controller.cluster.reconcile.SpareMachines;
import io.davit.controller.cluster.reconcile.WindowWatch;
import io.davit.controller.cluster.snapshot.SnapshotSource;
import io.davit.controller.cluster.status.ClusterObserver;
import io.davit.controller.cluster.status.DriftWatch;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.preflight.Preflight;
import io.davit.controller.model.spec.SpecReader;
import io.davit.controller.server.api.AgentVersions;
import java.time.Duration;
import java.util.stream.Stream;

/** Builds the services that change clusters and report their status, and the background loops. */
final class ClusterWiring {

    private static final Duration VERSION_REFRESH = Duration.ofDays(1);

    final K3sReleases k3s;
    final EtcdReleases etcd;
    final ClusterLifecycle lifecycle;
    final VersionConcerns versions;
    final SnapshotUpkeep upkeep;
    final DriftWatch drifts;
    final ClusterObserver observer;
    final AgentVersions agentVersions;
    final AgentUpgrades upgrades;

    private final PeriodicTask versionRefresh;
    private final PoolJoins joins;
    private final RetiredHosts retired;
    private final CertificateUpkeep certificates;
    private final SnapshotSchedule schedule;
    private final SpareMachines spares;
    private final WindowWatch windows;

    ClusterWiring(Foundation base, StorageWiring stored, ExecutionWiring execution) {
        var config = base.config();
        var agents = base.agents();
        var events = agents.events();
        var clock = base.clock();
        var timer = new SystemTimer(clock);
        var clusters = stored.clusters();
        var operations = stored.operations();
        var ids = operationIds(base, operations);

        var imported = new ImportedVersions(base.releases());
        k3s =
                K3sReleases.of(
                        config.k3sSource(),
                        config.k3sChannels(),
                        config.k3sReleases(),
                        imported,
                        base.store(),
                        clock);
        etcd = EtcdReleases.of(config.etcdSource(), imported);
        var chosen =
                new ClusterVersions(
                        k3s,
                        etcd,
                        clusters,
                        base.changes(),
                        base.records(),
                        clock,
                        base.restored().isPresent());
        lifecycle =
                new ClusterLifecycle(
                        new DesiredClusters(new SpecReader(stored.k3sKeys()), chosen, clusters),
                        clusters,
                        new Acceptance(base.changes(), base.records()),
                        execution.planner(),
                        new Preflight(agents),
                        execution.checks(),
                        new SnapshotSource(agents, stored.snapshotStore()),
                        execution.operations(),
                        ids,
                        clock);

        versions = new VersionConcerns(k3s, etcd);
        versionRefresh =
                new PeriodicTask("versions", () -> refreshVersions(clusters), VERSION_REFRESH);
        upkeep = new SnapshotUpkeep(base, clusters, stored.snapshots());
        drifts = new DriftWatch(execution.planner(), clusters, operations, events, base.random());
        observer =
                new ClusterObserver(
                        clusters,
                        agents,
                        agents.health(),
                        drifts,
                        versions,
                        upkeep::problems,
                        execution.operations()::steps,
                        clock);

        var fleet = new UpgradeFleet(base.hosts(), clusters, observer);
        agentVersions = new AgentVersions(fleet, agents, base.agentPackages(), Version.current());
        upgrades =
                new AgentUpgrades(
                        base.agentPackages(),
                        agents,
                        fleet,
                        base.changes(),
                        base.store(),
                        events,
                        timer,
                        base.epoch().number(),
                        Version.current(),
                        ids::next);

        joins =
                new PoolJoins(
                        lifecycle, clusters, stored.members(), operations, agents, events, timer);
        retired = new RetiredHosts(base.hosts(), agents, base.epoch(), ids, events, timer);
        certificates = new CertificateUpkeep(lifecycle, clusters, operations, clock);
        spares = new SpareMachines(lifecycle, clusters, operations, agents, events, timer);
        windows = new WindowWatch(clusters, execution.operations(), clock);
        schedule = new SnapshotSchedule(lifecycle, clusters, stored.snapshots(), clock);
    }

    /** New IDs sort after those of all stored operations and agent upgrades. */
    private static OperationIds operationIds(Foundation base, StoredOperations operations) {
        var stored = operations.list("", Integer.MAX_VALUE).stream().map(OperationRecord::id);
        var ids = Stream.concat(stored, UpgradeRecord.ids(base.records()).stream()).toList();
        return new OperationIds(base.clock(), base.random(), ids);
    }

    private Duration refreshVersions(AcceptedClusters clusters) throws InterruptedException {
        if (!clusters.all().isEmpty()) {
            versions.refresh();
        }
        return VERSION_REFRESH;
    }

    void start() {
        joins.start();
        retired.start();
        certificates.start();
        schedule.start();
        upkeep.start();
        spares.start();
        windows.start();
        upgrades.resume();
        drifts.start();
        versionRefresh.start();
    }

    void stop() {
        versionRefresh.close();
        drifts.close();
        windows.close();
        spares.close();
        upkeep.close();
        schedule.close();
        certificates.close();
        retired.close();
        upgrades.close();
        joins.close();
    }
}
