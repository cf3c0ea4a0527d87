package io.davit.controller.lifetime;

import io.davit.common.K3sKeys;
import io.davit.common.Secret;
import io.davit.controller.Bench;
import io.davit.controller.EveryVersion;
import io.davit.controller.artifact.releases.EtcdReleases;
import io.davit.controller.artifact.releases.K3sReleases;
import io.davit.controller.cluster.accepted.Acceptance;
import io.davit.controller.cluster.accepted.AcceptedClusters;
import io.davit.controller.cluster.accepted.ClusterEnd;
import io.davit.controller.cluster.accepted.SnapshotOrigins;
import io.davit.controller.cluster.accepted.StoredOperations;
import io.davit.controller.cluster.accepted.StoredPoolMembers;
import io.davit.controller.cluster.change.Chores;
import io.davit.controller.cluster.change.ClusterLifecycle;
import io.davit.controller.cluster.change.ClusterVersions;
import io.davit.controller.cluster.change.DesiredClusters;
import io.davit.controller.cluster.change.OperationIds;
import io.davit.controller.cluster.reconcile.PoolJoinReconciler;
import io.davit.controller.cluster.reconcile.ReconcileContext;
import io.davit.controller.cluster.reconcile.SpareReconciler;
import io.davit.controller.cluster.reconcile.WindowReconciler;
import io.davit.controller.cluster.snapshot.SnapshotSource;
import io.davit.controller.cluster.snapshot.SnapshotStore;
import io.davit.controller.cluster.snapshot.Snapshots;
import io.davit.controller.cluster.status.RemainingProblems;
import io.davit.controller.engine.observe.LivePlanner;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.preflight.Preflight;
import io.davit.controller.engine.run.Executor;
import io.davit.controller.engine.run.Operations;
import io.davit.controller.engine.run.PlanChecks;
import io.davit.controller.engine.run.RunningSteps;
import io.davit.controller.fleet.health.EventLog;
import io.davit.controller.fleet.health.HealthReports;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.fleet.session.Epoch;
import io.davit.controller.model.spec.SpecReader;
import io.davit.controller.security.audit.Changes;
import io.davit.controller.simulate.SimulatedFleet;
import io.davit.controller.simulate.SimulatedMaterial;
import io.davit.controller.simulate.SimulatedTimer;
import io.davit.controller.state.files.Room;
import io.davit.controller.state.store.Records;
import io.davit.controller.state.store.SealedSecrets;
import io.davit.controller.state.store.Sealer;
import io.davit.controller.state.store.StateStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** The controller as it runs between a start and its end, put together as the real one is. */
record ControllerProcess(
        ClusterLifecycle lifecycle, StoredOperations stored, Operations operations, Chores chores) {

    static final int SNAPSHOTS_KEPT = 2;

    /**
     * Starts one.
     *
     * @param fleet what hosts ask for comes from there
     * @param agents how they are told what to do
     * @param state folder of its files
     */
    static ControllerProcess start(
            StateStore store,
            SimulatedFleet fleet,
            Agents agents,
            SimulatedMaterial material,
            SimulatedTimer timer,
            Path state,
            long epoch) {
        var clock = timer.clock();
        var random = repeatable(epoch);
        var changes = new Changes(store, Secret.ofText("k"), clock);
        var records = new Records(store);
        var reader = new SpecReader(K3sKeys.standard());
        var clusters = new AcceptedClusters(changes, records, reader, ClusterEnd.NONE);
        var versions =
                new ClusterVersions(
                        K3sReleases.of(
                                releases(state).toString(),
                                Optional.empty(),
                                Optional.empty(),
                                store,
                                clock),
                        EtcdReleases.of("https://example.test/etcd"),
                        clusters,
                        changes,
                        records,
                        clock,
                        false);
        var stored = new StoredOperations(changes, store);
        var secrets = new SealedSecrets(new Sealer("0a0a0a0a", Secret.of(new byte[32]), random));
        var snapshots =
                new SnapshotStore(
                        new Snapshots(state, changes, records, secrets),
                        new SnapshotOrigins(clusters, material, agents, stored),
                        SNAPSHOTS_KEPT,
                        clock,
                        random,
                        new Room());
        var running =
                new RunningSteps(
                        (cluster, host, profile, _) -> cluster + host + profile.commonName(),
                        snapshots);
        fleet.serve(running, running, running);
        var artifacts = new EveryVersion();
        var planner =
                new LivePlanner(
                        agents,
                        material,
                        artifacts,
                        Bench.planner(),
                        snapshots,
                        timer,
                        (_, _) -> {});
        var health = new RemainingProblems(agents, new HealthReports(new EventLog(clock)), clock);
        var executor =
                new Executor(
                        agents,
                        clusters,
                        stored,
                        material,
                        material,
                        artifacts,
                        running,
                        new Epoch(epoch, new Random(epoch)),
                        planner,
                        health,
                        timer);
        var operations = new Operations(executor, stored, agents);
        var lifecycle =
                new ClusterLifecycle(
                        new DesiredClusters(reader, versions, clusters, agents),
                        clusters,
                        new Acceptance(changes, records),
                        planner,
                        new Preflight(agents),
                        new PlanChecks(agents, material, material, "0.1.0"),
                        health,
                        new SnapshotSource(agents, snapshots),
                        operations,
                        new OperationIds(clock, random, ids(stored)),
                        clock);
        var events = new EventLog(clock);
        var members = new StoredPoolMembers(changes, records);
        var context = new ReconcileContext(lifecycle, clusters, stored, agents, events, timer);
        return new ControllerProcess(
                lifecycle,
                stored,
                operations,
                new Chores(
                        clusters,
                        List.of(
                                new WindowReconciler(clusters, operations, clock),
                                new PoolJoinReconciler(context, members),
                                new SpareReconciler(context))));
    }

    private static List<String> ids(StoredOperations stored) {
        return stored.list("", Integer.MAX_VALUE).stream().map(OperationRecord::id).toList();
    }

    /** A directory in which all versions are that a file may have. */
    private static Path releases(Path state) {
        try {
            for (String version : ClusterFile.K3S) {
                Files.createDirectories(state.resolve("releases").resolve(version));
            }
            return state.resolve("releases");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The same names in the same order, whenever a lifetime is repeated. */
    private static SecureRandom repeatable(long seed) {
        try {
            var random = SecureRandom.getInstance("SHA1PRNG");
            random.setSeed(seed);
            return random;
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
