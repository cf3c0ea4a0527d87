package io.davit.controller.cluster.status;

import io.davit.controller.cluster.accepted.AcceptedClusters;
import io.davit.controller.cluster.accepted.StoredOperations;
import io.davit.controller.cluster.reconcile.PeriodicTask;
import io.davit.controller.engine.observe.LivePlanner;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.fleet.health.EventLog;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.plan.step.Drift;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks again and again whether clusters are still as they were applied, and does nothing about it.
 *
 * <ol>
 *   <li>One cluster after another is planned as {@code davit plan} would, without the agents'
 *       CHECK. One host is asked at a time, over all clusters.
 *   <li>A cluster that an operation acts on is left alone; so is what was seen if one began, ended,
 *       or was approved meanwhile.
 *   <li>Between two rounds lies {@value #SECONDS} seconds or the time that the round took,
 *       whichever is longer, and a little chance.
 * </ol>
 *
 * What was seen is kept in memory; it counts until the cluster's next operation begins.
 */
public final class DriftWatch implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(DriftWatch.class);

    private static final int SECONDS = 15;
    private static final Duration OLDEST = Duration.ofMinutes(5);

    private final LivePlanner planner;
    private final AcceptedClusters clusters;
    private final StoredOperations operations;
    private final EventLog events;
    private final RandomGenerator random;
    private final PeriodicTask task;
    private final Map<String, Seen> seen = new ConcurrentHashMap<>();

    public DriftWatch(
            LivePlanner planner,
            AcceptedClusters clusters,
            StoredOperations operations,
            EventLog events,
            RandomGenerator random) {
        this.planner = planner;
        this.clusters = clusters;
        this.operations = operations;
        this.events = events;
        this.random = random;
        this.task = new PeriodicTask("drift-watch", this::round, Duration.ofSeconds(SECONDS));
    }

    /**
     * @param operation the newest one when it was seen
     */
    private record Seen(Drift drift, Optional<String> operation, long atNanos) {}

    /** Begins to look. */
    public void start() {
        task.start();
    }

    /** What is not as applied; empty while that cannot be told. */
    public Optional<Drift> of(String cluster) {
        return Optional.ofNullable(seen.get(cluster))
                .filter(it -> System.nanoTime() - it.atNanos() < OLDEST.toNanos())
                .filter(it -> quiet(cluster).filter(it.operation()::equals).isPresent())
                .map(Seen::drift);
    }

    /** The newest operation, if none acts on the cluster now or is paused there. */
    private Optional<Optional<String>> quiet(String cluster) {
        return clusters.running(cluster).isPresent() || clusters.paused(cluster).isPresent()
                ? Optional.empty()
                : Optional.of(operations.newest(cluster).map(OperationRecord::id));
    }

    private Duration round() throws InterruptedException {
        long began = System.nanoTime();
        look();
        return pause(Duration.ofNanos(System.nanoTime() - began));
    }

    private Duration pause(Duration took) {
        var least = Duration.ofMillis(SECONDS * 900L + random.nextInt(SECONDS * 200));
        return took.compareTo(least) > 0 ? took : least;
    }

    /** Looks at each cluster once. */
    void look() throws InterruptedException {
        List<AcceptedCluster> all = clusters.all();
        seen.keySet()
                .retainAll(all.stream().map(cluster -> cluster.spec().cluster().name()).toList());
        for (AcceptedCluster cluster : all) {
            try {
                look(cluster);
            } catch (RuntimeException e) {
                LOG.warn("cannot check cluster {} for drift", cluster.spec().cluster().name(), e);
            }
        }
    }

    private void look(AcceptedCluster listed) throws InterruptedException {
        String name = listed.spec().cluster().name();
        var before = quiet(name);
        var cluster = clusters.find(name);
        if (before.isEmpty() || cluster.isEmpty()) {
            return;
        }
        var plan = planner.planQuietly(cluster.get());
        if (!quiet(name).equals(before)) {
            return;
        }
        List<String> hosts =
                cluster.get().spec().cluster().hosts().stream().map(HostSpec::name).toList();
        Drift.of(plan, hosts)
                .ifPresentOrElse(
                        drift -> {
                            tell(cluster.get(), of(name), drift);
                            seen.put(name, new Seen(drift, before.get(), System.nanoTime()));
                        },
                        () -> seen.remove(name));
    }

    /** Hosts that differ otherwise than a moment ago. */
    private void tell(AcceptedCluster cluster, Optional<Drift> before, Drift now) {
        now.hosts()
                .forEach((host, differences) -> {
                    var earlier =
                            before.map(it -> it.hosts().getOrDefault(host, List.of()))
                                    .orElse(List.of());
                    var id = cluster.bindings().host(host);
                    if (id.isPresent() && !earlier.equals(differences)) {
                        events.add(
                                id.get(),
                                EventLog.Kind.DRIFT,
                                "",
                                differences.isEmpty()
                                        ? "matches the applied spec again"
                                        : "has drifted from the applied spec: "
                                                + String.join(", ", differences));
                    }
                });
    }

    @Override
    public void close() {
        task.close();
    }
}
