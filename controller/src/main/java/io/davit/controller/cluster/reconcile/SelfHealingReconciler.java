package io.davit.controller.cluster.reconcile;

import io.davit.common.Backoff;
import io.davit.controller.cluster.change.ClusterLifecycle.AsksFirst;
import io.davit.controller.cluster.change.ClusterLifecycle.Refused;
import io.davit.controller.cluster.change.ClusterLifecycle.Started;
import io.davit.controller.cluster.change.DefragmentEtcd;
import io.davit.controller.cluster.change.HealCluster;
import io.davit.controller.cluster.change.RepairHost;
import io.davit.controller.cluster.change.Request;
import io.davit.controller.cluster.status.RemainingProblems;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.engine.ports.HealthCheck;
import io.davit.controller.engine.ports.Timer.Moment;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.Drift;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.security.audit.Actor;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs a cluster whose spec sets {@code selfHealing}. Each repair is an ordinary operation, with
 * its guards and its audit record, and none accepts downtime. See docs/self-healing.md.
 */
public final class SelfHealingReconciler implements ClusterReconciler {

    private static final Logger LOG = LoggerFactory.getLogger(SelfHealingReconciler.class);
    private static final Duration INTERVAL = Duration.ofSeconds(30);

    /** Leaves time for systemd to restart a service, and for a host to boot. */
    static final Duration GRACE = Duration.ofMinutes(2);

    static final Backoff BACKOFF = new Backoff(Duration.ofMinutes(10), Duration.ofHours(6));

    /** Damage that returns sooner has a cause that a rebuild does not fix, such as a bad disk. */
    static final Duration BETWEEN_REBUILDS = Duration.ofHours(6);

    private final ReconcileContext context;
    private final HealthCheck health;
    private final Function<String, Optional<Drift>> drift;
    private Optional<Moment> degradedSince = Optional.empty();
    private Optional<Moment> lastAttempt = Optional.empty();
    private int attempts;

    public SelfHealingReconciler(
            ReconcileContext context, HealthCheck health, Function<String, Optional<Drift>> drift) {
        this.context = context;
        this.health = health;
        this.drift = drift;
    }

    @Override
    public Duration reconcile(AcceptedCluster cluster) throws InterruptedException {
        String name = cluster.record().cluster();
        if (!cluster.spec().cluster().selfHealing()
                || context.isBusy(name)
                || waitsForOperator(name)) {
            degradedSince = Optional.empty();
            return INTERVAL;
        }
        var problems = health.problems(cluster);
        boolean drifted =
                drift.apply(name).stream()
                        .flatMap(it -> it.hosts().values().stream())
                        .anyMatch(it -> !it.isEmpty());
        if (problems.isEmpty() && !drifted) {
            degradedSince = Optional.empty();
            attempts = 0;
            return INTERVAL;
        }
        var timer = context.timer();
        degradedSince = degradedSince.or(() -> Optional.of(timer.moment()));
        if (timer.isOver(degradedSince.orElseThrow(), GRACE) && isDue(name)) {
            lastAttempt = Optional.of(timer.moment());
            heal(cluster, problems);
            attempts++;
        }
        return INTERVAL;
    }

    /** After a failed, cancelled or paused change, the accepted spec may not be wanted any more. */
    private boolean waitsForOperator(String cluster) {
        return context.clusters().paused(cluster).isPresent()
                || context.operations()
                        .newest(
                                cluster,
                                it -> !isAutomatic(it) && it.approval().intent().changesCluster())
                        .filter(it ->
                                it.state() != OperationState.DONE
                                        && it.state() != OperationState.INCOMPLETE)
                        .isPresent();
    }

    /** The stored operations keep the limit in force across a controller restart. */
    private boolean isDue(String cluster) {
        var delay = BACKOFF.delay(Math.max(1, attempts));
        return lastAttempt.map(it -> context.timer().isOver(it, delay)).orElse(true)
                && !ranWithin(cluster, delay, Intent.Heal.class);
    }

    private boolean ranWithin(String cluster, Duration time, Class<? extends Intent> intent) {
        return context.operations()
                .newest(cluster, it -> isAutomatic(it) && intent.isInstance(it.approval().intent()))
                .filter(it -> it.startedAt().plus(time).isAfter(context.timer().now()))
                .isPresent();
    }

    private static boolean isAutomatic(OperationRecord operation) {
        return operation.operator().equals(Actor.controller().name());
    }

    /** Tries the mildest remedy first, unless that has already failed. */
    private void heal(AcceptedCluster cluster, List<Blocker> problems) throws InterruptedException {
        var spec = cluster.spec().cluster();
        if (problems.stream().anyMatch(RemainingProblems::needsDefragmentation)) {
            start(spec.name(), DefragmentEtcd.all(spec.name(), false, false));
        } else if (attempts == 0 || !rebuild(spec.name(), problems)) {
            boolean mayRestart =
                    spec.upgrade()
                            .window()
                            .map(it -> it.isOpen(context.timer().now()))
                            .orElse(true);
            if (!start(spec.name(), new HealCluster(spec.name(), mayRestart)) && attempts == 0) {
                rebuild(spec.name(), problems);
            }
        }
    }

    /** Problems on several hosts probably have a common cause, so none of the hosts is rebuilt. */
    private boolean rebuild(String cluster, List<Blocker> problems) throws InterruptedException {
        var hosts = problems.stream().map(Blocker::host).distinct().toList();
        if (hosts.size() != 1
                || !problems.stream().allMatch(RemainingProblems::needsRepair)
                || ranWithin(cluster, BETWEEN_REBUILDS, Intent.Repair.class)) {
            return false;
        }
        Function<String, Request> repair =
                digest -> new RepairHost(cluster, hosts.getFirst(), Set.of(), false, digest);
        return context.run(repair.apply("")) instanceof AsksFirst(var plan)
                && plan.concerns().isEmpty()
                && start(cluster, repair.apply(plan.digest()));
    }

    private boolean start(String cluster, Request request) throws InterruptedException {
        var answer = context.run(request);
        if (answer instanceof Started(var operation)) {
            LOG.info("self-healing started operation {} on cluster {}", operation, cluster);
        } else if (answer instanceof Refused(var why)) {
            LOG.warn(
                    "self-healing cannot repair cluster {}: {}; {}",
                    cluster,
                    why.getFirst().cause(),
                    why.getFirst().remedy());
        }
        return answer instanceof Started;
    }
}
