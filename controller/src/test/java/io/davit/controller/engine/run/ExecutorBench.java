package io.davit.controller.engine.run;

import io.davit.common.HostId;
import io.davit.controller.Bench;
import io.davit.controller.engine.observe.LivePlanner;
import io.davit.controller.engine.operation.Cancellation;
import io.davit.controller.engine.operation.Envelope;
import io.davit.controller.engine.operation.NextSpec;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.operation.OperationStore;
import io.davit.controller.engine.operation.StepState;
import io.davit.controller.engine.ports.ArtifactCatalog;
import io.davit.controller.engine.ports.ArtifactCatalog.ArtifactException;
import io.davit.controller.engine.ports.BlobStore;
import io.davit.controller.engine.ports.ClusterStore;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.fleet.session.Epoch;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.spec.ValidSpec;
import io.davit.controller.model.version.EtcdVersion;
import io.davit.controller.model.version.K3sVersion;
import io.davit.controller.plan.step.AgentWork.Disposal;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Bindings;
import io.davit.controller.plan.step.Catalog;
import io.davit.controller.plan.step.ClusterRecord;
import io.davit.controller.plan.step.ControllerWork.Parting;
import io.davit.controller.plan.step.Plan;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.UnaryOperator;

/** A controller's executor on a simulated fleet; it can lose power and start again. */
public final class ExecutorBench {

    public final Bench bench;
    final PowerSwitch power = new PowerSwitch();
    final InMemoryOperationStore store = new InMemoryOperationStore(power);
    final Clusters clusters;
    final Map<String, String> brokenArtifacts = new HashMap<>();

    /** Called while the controller gets a file. */
    Runnable onStage = () -> {};

    /** What the next operation goes on to. */
    List<ValidSpec> next = List.of();

    long epoch = 1;
    int operations;
    Executor executor;
    LivePlanner planner;
    BlobStore blobs = BlobStore.NONE;

    public ExecutorBench(ValidSpec spec, long seed) {
        this.bench = new Bench(spec, seed);
        this.clusters = new Clusters(spec);
        restart();
    }

    /** A new epoch on the same state. */
    void restart() {
        power.cutAt(Integer.MAX_VALUE);
        var running =
                new RunningSteps(
                        (cluster, host, profile, _) -> cluster + host + profile.commonName(),
                        blobs);
        bench.fleet.serve(running, running, running);
        var artifacts = new Artifacts();
        planner =
                new LivePlanner(
                        bench.fleet,
                        bench.material,
                        artifacts,
                        bench.planner,
                        blobs,
                        bench.timer,
                        (_, _) -> {});
        executor =
                new Executor(
                        bench.fleet,
                        clusters,
                        store,
                        bench.material,
                        bench.material,
                        artifacts,
                        running,
                        new Epoch(epoch, new Random(epoch)),
                        planner,
                        _ -> List.of(),
                        bench.timer);
    }

    /** Returns an engine that keeps its operations in another store. */
    public Operations operationsOn(OperationStore other) {
        var running = new RunningSteps((_, _, _, _) -> "", blobs);
        var runner =
                new Executor(
                        bench.fleet,
                        clusters,
                        other,
                        bench.material,
                        bench.material,
                        new Artifacts(),
                        running,
                        new Epoch(epoch, new Random(epoch)),
                        planner,
                        _ -> List.of(),
                        bench.timer);
        return new Operations(runner, other, bench.fleet);
    }

    final class Clusters implements ClusterStore {
        ValidSpec spec;
        Bindings bindings = Bindings.none();
        ClusterRecord record;
        boolean ended;

        /** Called when an operation asks for its next file. */
        Runnable onNext = () -> {};

        /** By the text of their files. */
        private final Map<String, ValidSpec> files = new HashMap<>();

        Clusters(ValidSpec spec) {
            this.spec = spec;
            this.record = ClusterRecord.fresh(spec.cluster().name(), spec.generation());
        }

        @Override
        public synchronized AcceptedCluster load(String cluster) {
            return new AcceptedCluster(spec, bindings, record);
        }

        @Override
        public synchronized Optional<AcceptedCluster> find(String cluster) {
            return ended ? Optional.empty() : Optional.of(load(cluster));
        }

        List<NextSpec> write(List<ValidSpec> specs) {
            specs.forEach(spec -> files.put(spec.toString(), spec));
            return specs.stream().map(spec -> new NextSpec("next", spec.toString())).toList();
        }

        @Override
        public AcceptedCluster next(OperationRecord operation) {
            onNext.run();
            synchronized (this) {
                var file = Optional.ofNullable(files.get(operation.next().getFirst().yaml()));
                long generation = record.generation() + 1;
                return new AcceptedCluster(
                        file.orElseThrow().withGeneration(generation),
                        bindings,
                        record.withGeneration(generation));
            }
        }

        @Override
        public synchronized void goOn(OperationRecord operation, OperationRecord goesOn) {
            var now = next(operation);
            store.save(goesOn);
            spec = now.spec();
            record = now.record();
            bench.spec = spec;
        }

        @Override
        public synchronized void unbind(String cluster, String host, HostId id, Parting parting) {
            if (!id.equals(bindings.byName().get(host))) {
                return;
            }
            power.write();
            bindings = bindings.without(host);
            record = record.withoutHost(host);
            bench.fleet.enrolment(
                    id,
                    old ->
                            new ObservedHost.Enrolment(
                                    parting == Parting.FREE,
                                    "",
                                    Set.of(),
                                    "",
                                    old.fingerprintWords()));
        }

        @Override
        public synchronized void end(String cluster, Disposal secrets) {
            power.write();
            ended = true;
        }

        @Override
        public synchronized void update(String cluster, UnaryOperator<ClusterRecord> change) {
            var next = change.apply(record);
            power.write();
            record = next;
        }
    }

    private final class Artifacts implements ArtifactCatalog, ArtifactStaging {
        @Override
        public Catalog catalog(K3sVersion k3s, EtcdVersion etcd, Set<String> archs) {
            return Bench.catalog(k3s, etcd);
        }

        @Override
        public Catalog known(K3sVersion k3s, EtcdVersion etcd, Set<String> archs) {
            return Bench.catalog(k3s, etcd);
        }

        @Override
        public List<Catalog.PackageSet> packageSets() {
            return bench.packageSets;
        }

        @Override
        public void stage(Catalog.ArtifactFile file) throws ArtifactException {
            onStage.run();
            var broken = brokenArtifacts.get(file.artifact());
            if (broken != null) {
                throw new ArtifactException(broken, "mend the mirror");
            }
        }
    }

    private Approval approval(boolean allowDowntime) {
        if (bench.restore.isPresent()) {
            return new Approval(bench.restore.get(), true, false, Set.of());
        }
        if (bench.reboot.isPresent()) {
            return new Approval(bench.reboot.get(), allowDowntime, false, Set.of());
        }
        if (!bench.only.isEmpty()) {
            return Approval.of(false).only(bench.only);
        }
        return new Approval(bench.intent(), allowDowntime, false, bench.unreachable)
                .with(bench.least);
    }

    /** The next spec, not applied yet. */
    public void accept(ValidSpec next) {
        bench.accept(next);
        clusters.bindings = clusters.bindings.givenBy(clusters.spec.cluster());
        clusters.record = clusters.record.withGeneration(next.generation());
    }

    public Plan plan(boolean allowDowntime) throws InterruptedException {
        return planner.plan(
                bench.spec, clusters.bindings, clusters.record, approval(allowDowntime));
    }

    /**
     * As apply does: plans, stores what is approved, and gives the operation, which does not run
     * yet.
     */
    OperationRecord accept(boolean allowDowntime) throws InterruptedException {
        var plan = plan(allowDowntime);
        if (!plan.blockers().isEmpty()) {
            throw new AssertionError("refused: " + plan.blockers());
        }
        bench.approve(plan);
        clusters.spec = bench.spec;
        clusters.record = clusters.record.losing(clusters.bindings, bench.spec.cluster());
        clusters.bindings = clusters.bindings.givenBy(bench.spec.cluster());
        for (Plan.NewBinding binding : plan.newBindings()) {
            clusters.bindings = clusters.bindings.with(binding.host(), binding.hostId());
        }
        var operation =
                OperationRecord.start(
                                "op" + ++operations,
                                plan.cluster(),
                                plan.generation(),
                                Envelope.of(plan, clusters.bindings),
                                approval(allowDowntime),
                                "alice",
                                bench.timer.now())
                        .goingOnTo(clusters.write(next));
        store.save(operation);
        return operation;
    }

    OperationRecord run(OperationRecord operation) throws InterruptedException {
        return executor.run(executor.feed(operation), new Cancellation(), false);
    }

    public OperationRecord apply() throws InterruptedException {
        return run(accept(false));
    }

    /** Runs on as a controller does that has just started. */
    OperationRecord runAfterRestart(OperationRecord operation) throws InterruptedException {
        return executor.run(executor.feed(operation), new Cancellation(), true);
    }

    /** Resumes as an operator would. */
    OperationRecord resume(OperationRecord operation) throws InterruptedException {
        return run(operation.running(operation.envelope()));
    }

    StepState state(OperationRecord operation, String step) {
        return store.steps(operation.id()).stream()
                .filter(s -> s.step().id().equals(step))
                .findFirst()
                .orElseThrow()
                .state();
    }

    int starts(String host, String role, String unit) {
        return bench.fleet.starts(bench.id(host), role, unit);
    }

    List<String> violations() {
        return bench.fleet.violations();
    }
}
