package io.davit.controller.cluster.change;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.davit.common.HostId;
import io.davit.common.K3sKeys;
import io.davit.common.Secret;
import io.davit.controller.Bench;
import io.davit.controller.EveryVersion;
import io.davit.controller.ReleaseServer;
import io.davit.controller.Specs;
import io.davit.controller.TestClock;
import io.davit.controller.artifact.releases.EtcdReleases;
import io.davit.controller.artifact.releases.K3sReleases;
import io.davit.controller.cluster.accepted.Acceptance;
import io.davit.controller.cluster.accepted.AcceptedClusters;
import io.davit.controller.cluster.accepted.ClusterEnd;
import io.davit.controller.cluster.accepted.SnapshotOrigins;
import io.davit.controller.cluster.accepted.StoredOperations;
import io.davit.controller.cluster.accepted.StoredPoolMembers;
import io.davit.controller.cluster.reconcile.ClusterReconciler;
import io.davit.controller.cluster.reconcile.DriftWatch;
import io.davit.controller.cluster.reconcile.PoolJoinReconciler;
import io.davit.controller.cluster.reconcile.ReconcileContext;
import io.davit.controller.cluster.reconcile.RetiredHostReconciler;
import io.davit.controller.cluster.snapshot.SnapshotSource;
import io.davit.controller.cluster.snapshot.SnapshotStore;
import io.davit.controller.cluster.snapshot.Snapshots;
import io.davit.controller.cluster.status.RemainingProblems;
import io.davit.controller.engine.observe.LivePlanner;
import io.davit.controller.engine.preflight.Preflight;
import io.davit.controller.engine.run.Executor;
import io.davit.controller.engine.run.Operations;
import io.davit.controller.engine.run.PlanChecks;
import io.davit.controller.engine.run.RunningSteps;
import io.davit.controller.fleet.enroll.HostRecord;
import io.davit.controller.fleet.enroll.HostState;
import io.davit.controller.fleet.enroll.Hosts;
import io.davit.controller.fleet.health.EventLog;
import io.davit.controller.fleet.health.HealthReports;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.fleet.session.Epoch;
import io.davit.controller.model.spec.SpecReader;
import io.davit.controller.plan.material.CredentialRotation;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.security.audit.Actor;
import io.davit.controller.security.audit.Change;
import io.davit.controller.security.audit.Changes;
import io.davit.controller.security.pki.ControllerPki;
import io.davit.controller.simulate.SimulatedFleet;
import io.davit.controller.state.files.Room;
import io.davit.controller.state.store.InMemoryStore;
import io.davit.controller.state.store.Records;
import io.davit.controller.state.store.SealedSecrets;
import io.davit.controller.state.store.Sealer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/** The whole lifecycle of clusters on a simulated fleet, with a channel server that tests move. */
public final class ClusterBench implements AutoCloseable {

    public static final Actor ANN = new Actor("operator/ann", "admin", "198.18.0.1");

    /** The small example without any version. */
    static final String BARE = Specs.SMALL.replaceAll("(?s)  k3s:.*  network:", "  network:");

    final ReleaseServer server = new ReleaseServer();
    public final TestClock clock = new TestClock(Bench.START);
    final InMemoryStore store = new InMemoryStore();
    public final Changes changes = new Changes(store, Secret.ofText("k"), clock);
    public final Records records = new Records(store);
    public final Bench bench = new Bench(Specs.small(), 1);
    public final AcceptedClusters clusters;
    public final StoredPoolMembers members;
    public final ClusterLifecycle lifecycle;
    public final RemainingProblems health;
    final Operations operations;
    public final StoredOperations stored;
    public final EventLog events;
    public final PoolJoinReconciler joins;
    public final Path state = Files.createTempDirectory("davit-flow");
    final SealedSecrets secrets =
            new SealedSecrets(new Sealer("0a0a0a0a", Secret.of(new byte[32]), new SecureRandom()));
    public final Snapshots snapshots = new Snapshots(state, changes, records, secrets);
    public final DriftWatch drifts;

    public ClusterBench() throws IOException {
        this(false);
    }

    /**
     * @param onlyLooks as a controller in adopt mode
     */
    public ClusterBench(boolean onlyLooks) throws IOException {
        server.publishEveryVersion();
        var reader = new SpecReader(K3sKeys.standard());
        var releases =
                K3sReleases.of(
                        server.files(),
                        Optional.of(server.channels()),
                        Optional.of(server.releases()),
                        store,
                        clock);
        clusters = new AcceptedClusters(changes, records, reader, ClusterEnd.NONE);
        var versions =
                new ClusterVersions(
                        releases,
                        EtcdReleases.of("https://example.test/etcd"),
                        clusters,
                        changes,
                        records,
                        clock,
                        onlyLooks);
        stored = new StoredOperations(changes, store);
        events = new EventLog(clock);
        var snapshotStore =
                new SnapshotStore(
                        snapshots,
                        new SnapshotOrigins(clusters, bench.material, bench.fleet, stored),
                        2,
                        clock,
                        new SecureRandom(),
                        new Room());
        var running =
                new RunningSteps(
                        (cluster, host, profile, _) -> cluster + host + profile.commonName(),
                        snapshotStore);
        bench.fleet.serve(running, running, running);
        var artifacts = new EveryVersion();
        var planner =
                new LivePlanner(
                        bench.fleet,
                        bench.material,
                        artifacts,
                        bench.planner,
                        snapshotStore,
                        bench.timer,
                        (_, _) -> {});
        health = new RemainingProblems(bench.fleet, new HealthReports(events), clock);
        var executor =
                new Executor(
                        bench.fleet,
                        clusters,
                        stored,
                        bench.material,
                        bench.material,
                        artifacts,
                        running,
                        new Epoch(1, new Random(1)),
                        planner,
                        health,
                        bench.timer);
        operations = new Operations(executor, stored, bench.fleet);
        members = new StoredPoolMembers(changes, records);
        lifecycle =
                new ClusterLifecycle(
                        new DesiredClusters(reader, versions, clusters, bench.fleet),
                        clusters,
                        new Acceptance(changes, records),
                        planner,
                        new Preflight(bench.fleet),
                        new PlanChecks(bench.fleet, bench.material, bench.material, "0.1.0"),
                        health,
                        new SnapshotSource(bench.fleet, snapshotStore),
                        operations,
                        new OperationIds(clock, new SecureRandom(), List.of()),
                        clock);
        joins = newJoins();
        drifts = new DriftWatch(context(bench.fleet), planner, new SecureRandom());
    }

    /** Looks for members of pools on a clock of its own. */
    public PoolJoinReconciler newJoins() {
        return newJoins(bench.fleet);
    }

    public PoolJoinReconciler newJoins(Agents agents) {
        return new PoolJoinReconciler(context(agents), members);
    }

    public ReconcileContext context(Agents agents) {
        return new ReconcileContext(lifecycle, clusters, stored, agents, events, clock.timer());
    }

    /** Runs a reconciler once for each cluster. */
    public void reconcile(ClusterReconciler reconciler) throws InterruptedException {
        for (var cluster : clusters.all()) {
            reconciler.reconcile(cluster);
        }
    }

    /** As an operator does. */
    public void resume(String operation) throws Operations.OperationRefusedException {
        operations.resume(operation);
    }

    /** Waits until no operation runs. */
    public void idle() {
        org.awaitility.Awaitility.await()
                .atMost(java.time.Duration.ofSeconds(60))
                .until(() -> clusters.running("small").isEmpty());
        clock.advance(java.time.Duration.ofSeconds(2)); // operations sort by their second
    }

    /** A host that enrolled with a token. */
    public static HostRecord host(HostId id, HostState state, String hostname) {
        return new HostRecord(
                id.value(),
                state,
                "key",
                "able baker",
                Optional.of("1"),
                Optional.empty(),
                Optional.empty(),
                "token",
                List.of(),
                "",
                "198.18.0.1",
                new HostRecord.Description(hostname, "", "", "", ""),
                Instant.EPOCH,
                Optional.empty(),
                "token",
                List.of());
    }

    /** Stores that a host is evicted. */
    public static void ban(Changes changes, HostId id, String hostname) {
        changes.make(
                new Change(ANN, "test", "host/" + id, ""),
                transaction -> {
                    transaction.put(
                            HostRecord.TABLE, id.value(), host(id, HostState.BANNED, hostname));
                    return id;
                });
    }

    /** Hosts of this state; none are enrolled, tests store those that they need. */
    public Hosts hosts() {
        var random = new SecureRandom();
        var sealer =
                new Sealer(
                        "k1",
                        Secret.of("0123456789abcdef0123456789abcdef".getBytes(UTF_8)),
                        random);
        var secrets = new SealedSecrets(sealer);
        changes.make(
                new Change(Actor.controller(), "test", "pki", ""),
                transaction -> {
                    ControllerPki.create(transaction, secrets, clock, random);
                    return ANN;
                });
        return new Hosts(
                changes,
                records,
                ControllerPki.load(records, secrets, clock, random),
                clock,
                random);
    }

    public RetiredHostReconciler newRetired(Hosts hosts) {
        return new RetiredHostReconciler(
                context(bench.fleet),
                hosts,
                new Epoch(1, new Random(1)),
                new OperationIds(clock, new SecureRandom(), List.of()));
    }

    private static ApplySpec request(String yaml, String digest) {
        return new ApplySpec(
                yaml.getBytes(StandardCharsets.UTF_8),
                Approval.of(false),
                Set.of(),
                CredentialRotation.NONE,
                Set.of(),
                digest,
                "");
    }

    public ClusterLifecycle.Preview plan(String yaml) throws InterruptedException {
        return lifecycle.preview(ANN, request(yaml, ""));
    }

    ClusterLifecycle.Preview planAs(Actor actor, String yaml) throws InterruptedException {
        return lifecycle.preview(actor, request(yaml, ""));
    }

    public ClusterLifecycle.Planned planned(String yaml) throws InterruptedException {
        return (ClusterLifecycle.Planned) plan(yaml);
    }

    /** Applies without having planned. */
    public ClusterLifecycle.Answer apply(String yaml) throws InterruptedException {
        return lifecycle.run(ANN, request(yaml, ""));
    }

    public SimulatedFleet fleet() {
        return bench.fleet;
    }

    /** Applies what a person saw in this plan. */
    public ClusterLifecycle.Answer apply(String yaml, ClusterLifecycle.Planned seen)
            throws InterruptedException {
        var answer = lifecycle.run(ANN, request(yaml, seen.plan().digest()));
        bench.approve(seen.plan());
        return answer;
    }

    @Override
    public void close() {
        operations.close();
        server.close();
        try {
            try (var files = Files.walk(state)) {
                for (Path file : files.toList().reversed()) {
                    Files.delete(file);
                }
            }
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }
}
