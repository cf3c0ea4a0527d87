package io.davit.controller.server.startup;

import io.davit.controller.artifact.releases.EtcdReleases;
import io.davit.controller.artifact.releases.K3sReleases;
import io.davit.controller.artifact.releases.VersionConcerns;
import io.davit.controller.cluster.accepted.Acceptance;
import io.davit.controller.cluster.accepted.AcceptedClusters;
import io.davit.controller.cluster.accepted.ImportedVersions;
import io.davit.controller.cluster.accepted.StoredPoolMembers;
import io.davit.controller.cluster.agentupgrade.AgentRollout;
import io.davit.controller.cluster.agentupgrade.AgentUpgrades;
import io.davit.controller.cluster.agentupgrade.UpgradeFleet;
import io.davit.controller.cluster.change.ClusterLifecycle;
import io.davit.controller.cluster.change.ClusterVersions;
import io.davit.controller.cluster.change.DesiredClusters;
import io.davit.controller.cluster.change.OperationIds;
import io.davit.controller.cluster.reconcile.CertificateReconciler;
import io.davit.controller.cluster.reconcile.DefragReconciler;
import io.davit.controller.cluster.reconcile.DriftWatch;
import io.davit.controller.cluster.reconcile.PoolJoinReconciler;
import io.davit.controller.cluster.reconcile.ReconcileContext;
import io.davit.controller.cluster.reconcile.Reconcilers;
import io.davit.controller.cluster.reconcile.Reconcilers.Trigger;
import io.davit.controller.cluster.reconcile.RetiredHostReconciler;
import io.davit.controller.cluster.reconcile.SelfHealingReconciler;
import io.davit.controller.cluster.reconcile.SnapshotReconciler;
import io.davit.controller.cluster.reconcile.SpareReconciler;
import io.davit.controller.cluster.reconcile.WindowReconciler;
import io.davit.controller.cluster.reconcile.WorkQueue;
import io.davit.controller.cluster.snapshot.SnapshotSource;
import io.davit.controller.cluster.status.ClusterObserver;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.preflight.Preflight;
import io.davit.controller.model.spec.SpecReader;
import io.davit.controller.server.api.AgentVersions;
import java.time.Duration;
import java.util.Optional;

/** Builds the services that change clusters and report their status, and the reconcilers. */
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

    private final StoredPoolMembers members;
    private final Reconcilers reconcilers;

    ClusterWiring(Foundation base, StorageWiring stored, ExecutionWiring execution) {
        var config = base.config();
        var agents = base.agents();
        var events = agents.events();
        var clock = base.clock();
        var timer = new SystemTimer(clock);
        var clusters = stored.clusters();
        var operations = stored.operations();
        var usedIds = operations.all().stream().map(OperationRecord::id).toList();
        var ids = new OperationIds(clock, base.random(), usedIds);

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
                        new DesiredClusters(
                                new SpecReader(stored.k3sKeys()), chosen, clusters, agents),
                        clusters,
                        new Acceptance(base.changes(), base.records()),
                        execution.planner(),
                        new Preflight(agents),
                        execution.checks(),
                        execution.health(),
                        new SnapshotSource(agents, stored.snapshotStore()),
                        execution.operations(),
                        ids,
                        clock);

        versions = new VersionConcerns(k3s, etcd);
        upkeep = new SnapshotUpkeep(base, clusters, stored.snapshots());
        var context = new ReconcileContext(lifecycle, clusters, operations, agents, events, timer);
        drifts = new DriftWatch(context, execution.planner(), base.random());
        observer =
                new ClusterObserver(
                        clusters,
                        agents,
                        agents.health(),
                        drifts::of,
                        versions,
                        upkeep::problems,
                        execution.operations()::steps,
                        clock);

        var fleet = new UpgradeFleet(base.hosts(), clusters, observer);
        agentVersions = new AgentVersions(fleet, agents, base.agentPackages(), Version.current());
        upgrades =
                new AgentUpgrades(
                        new AgentRollout(agents, fleet, events, timer, base.epoch().number()),
                        base.agentPackages(),
                        execution.operations(),
                        operations,
                        base.changes(),
                        Version.current(),
                        ids::next);

        members = stored.members();
        reconcilers = new Reconcilers(new WorkQueue(timer), clusters, base.hosts(), events);
        reconcilers.perCluster(
                "pool joins",
                () -> new PoolJoinReconciler(context, members),
                Trigger.CLUSTER_CHANGED,
                Trigger.HOST_SESSION);
        reconcilers.perCluster("spares", () -> new SpareReconciler(context), Trigger.HOST_SESSION);
        reconcilers.perCluster("certificates", () -> new CertificateReconciler(context));
        reconcilers.perCluster(
                "snapshots", () -> new SnapshotReconciler(context, stored.snapshots()));
        reconcilers.perCluster(
                "windows", () -> new WindowReconciler(clusters, execution.operations(), clock));
        reconcilers.perCluster("defragmentation", () -> new DefragReconciler(context));
        reconcilers.perCluster("drift", () -> drifts);
        reconcilers.perCluster(
                "self-healing",
                () -> new SelfHealingReconciler(context, execution.health(), drifts::of));
        reconcilers.perHost(
                "retirement",
                () -> new RetiredHostReconciler(context, base.hosts(), base.epoch(), ids));
        reconcilers.global("versions", _ -> Optional.of(refreshVersions(clusters)));
    }

    private Duration refreshVersions(AcceptedClusters clusters) throws InterruptedException {
        if (!clusters.all().isEmpty()) {
            versions.refresh();
        }
        return VERSION_REFRESH;
    }

    void start() {
        PoolJoinReconciler.resetAttempts(members);
        upkeep.start(reconcilers);
        reconcilers.queue().start();
    }

    void stop() {
        reconcilers.queue().close();
    }
}
