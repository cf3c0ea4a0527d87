package io.davit.controller.cluster.reconcile;

import io.davit.controller.engine.observe.LivePlanner;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.engine.ports.Timer.Moment;
import io.davit.controller.fleet.health.EventLog;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.plan.step.Drift;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Detects drift by planning each cluster as {@code davit plan} does, but without the agents' CHECK
 * and with one host at a time. It repairs nothing. A result is kept in memory, and is valid until
 * the cluster's next operation starts. One instance serves all clusters.
 */
public final class DriftWatch implements ClusterReconciler {

    private static final long INTERVAL_MILLIS = 15_000;
    private static final long JITTER_MILLIS = 1_500;
    private static final Duration MAX_AGE = Duration.ofMinutes(5);

    private final ReconcileContext context;
    private final LivePlanner planner;
    private final RandomGenerator random;
    private final Map<String, Result> results = new ConcurrentHashMap<>();

    public DriftWatch(ReconcileContext context, LivePlanner planner, RandomGenerator random) {
        this.context = context;
        this.planner = planner;
        this.random = random;
    }

    private record Result(Drift drift, String newestOperation, Moment at) {}

    /** Returns the cluster's drift, or empty if there is no current result. */
    public Optional<Drift> of(String cluster) {
        return Optional.ofNullable(results.get(cluster))
                .filter(it -> !context.timer().isOver(it.at(), MAX_AGE))
                .filter(it -> idleSince(cluster).equals(Optional.of(it.newestOperation())))
                .map(Result::drift);
    }

    /** Returns the ID of the newest operation, or empty while one is running or paused. */
    private Optional<String> idleSince(String cluster) {
        return context.isBusy(cluster) || context.clusters().paused(cluster).isPresent()
                ? Optional.empty()
                : Optional.of(
                        context.operations().newest(cluster).map(OperationRecord::id).orElse(""));
    }

    /** Waits at least as long as the check took, so a large cluster is checked less often. */
    @Override
    public Duration reconcile(AcceptedCluster cluster) throws InterruptedException {
        long start = context.timer().moment().nanos();
        results.values().removeIf(it -> context.timer().isOver(it.at(), MAX_AGE));
        check(cluster.record().cluster());
        long took = TimeUnit.NANOSECONDS.toMillis(context.timer().moment().nanos() - start);
        long interval = INTERVAL_MILLIS + random.nextLong(-JITTER_MILLIS, JITTER_MILLIS);
        return Duration.ofMillis(Math.max(took, interval));
    }

    private void check(String name) throws InterruptedException {
        // Load the cluster after the operation ID, so that no operation in between goes unnoticed.
        var before = idleSince(name);
        var cluster = context.clusters().find(name);
        if (before.isEmpty() || cluster.isEmpty()) {
            return;
        }
        var plan = planner.planQuietly(cluster.get());
        if (!idleSince(name).equals(before)) {
            return;
        }
        var hosts = cluster.get().spec().cluster().hosts().stream().map(HostSpec::name).toList();
        var drift = Drift.of(plan, hosts);
        if (drift.isPresent()) {
            reportChanges(cluster.get(), drift.get());
            results.put(name, new Result(drift.get(), before.get(), context.timer().moment()));
        } else {
            results.remove(name);
        }
    }

    /** Adds an event for each host whose drift differs from the previous result. */
    private void reportChanges(AcceptedCluster cluster, Drift drift) {
        var previous = of(cluster.record().cluster()).map(Drift::hosts);
        drift.hosts()
                .forEach((host, differences) -> {
                    var id = cluster.bindings().host(host);
                    if (id.isPresent()
                            && !previous.map(it -> it.get(host))
                                    .orElse(List.of())
                                    .equals(differences)) {
                        String text =
                                differences.isEmpty()
                                        ? "matches the applied spec again"
                                        : "has drifted from the applied spec: "
                                                + String.join(", ", differences);
                        context.events().add(id.get(), EventLog.Kind.DRIFT, "", text);
                    }
                });
    }
}
