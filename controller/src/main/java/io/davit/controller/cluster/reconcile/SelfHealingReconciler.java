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
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.Drift;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.security.audit.Actor;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs a cluster whose spec sets {@code selfHealing}. Each repair is an ordinary operation, with
 * its guards and its audit record. docs/self-healing.md lists the limits.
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

    /** An unfinished change after which the cluster was seen healthy and without drift. */
    private String settledOperation = "";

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
                || context.clusters().paused(name).isPresent()) {
            degradedSince = Optional.empty();
            return INTERVAL;
        }
        var problems = health.problems(cluster);
        var drifted =
                drift.apply(name)
                        .map(it -> it.hosts().values().stream().anyMatch(host -> !host.isEmpty()));
        if (problems.isEmpty() && !drifted.orElse(false)) {
            degradedSince = Optional.empty();
            attempts = 0;
            drifted.flatMap(_ -> unfinishedChange(name)).ifPresent(id -> settledOperation = id);
            return INTERVAL;
        }
        var timer = context.timer();
        degradedSince = degradedSince.or(() -> Optional.of(timer.moment()));
        if (timer.isOver(degradedSince.orElseThrow(), GRACE) && isDue(name)) {
            lastAttempt = Optional.of(timer.moment());
            attempts++;
            var unfinished = unfinishedChange(name).filter(id -> !id.equals(settledOperation));
            if (unfinished.isPresent()) {
                LOG.warn(
                        "self-healing of cluster {} waits for an operator, because operation {} did"
                                + " not finish",
                        name,
                        unfinished.get());
            } else {
                heal(cluster, problems);
            }
        }
        return INTERVAL;
    }

    /**
     * Returns the last change of the whole cluster if it failed or was cancelled, because the
     * accepted spec may then not be wanted. A later repair or reboot does not confirm that spec.
     */
    private Optional<String> unfinishedChange(String cluster) {
        return context.operations()
                .newest(
                        cluster,
                        it ->
                                switch (it.approval().intent()) {
                                    case Intent.Apply _, Intent.Restore _, Intent.TakeDown _ ->
                                            true;
                                    default -> false;
                                })
                .filter(it ->
                        it.state() != OperationState.DONE
                                && it.state() != OperationState.INCOMPLETE)
                .map(OperationRecord::id);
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

    private void heal(AcceptedCluster cluster, List<Blocker> problems) throws InterruptedException {
        var spec = cluster.spec().cluster();
        boolean mayRestart =
                spec.upgrade().window().map(it -> it.isOpen(context.timer().now())).orElse(true);
        if (problems.stream().anyMatch(RemainingProblems::needsDefragmentation)) {
            start(spec.name(), DefragmentEtcd.all(spec.name(), false, false));
        } else if (!mayRestart || !rebuild(cluster, problems)) {
            start(spec.name(), new HealCluster(spec.name(), mayRestart));
        }
    }

    /** Needs evidence of damage. Problems on several hosts probably have a common cause. */
    private boolean rebuild(AcceptedCluster accepted, List<Blocker> problems)
            throws InterruptedException {
        String cluster = accepted.record().cluster();
        var hosts = problems.stream().map(Blocker::host).distinct().toList();
        if (hosts.size() != 1 || ranWithin(cluster, BETWEEN_REBUILDS, Intent.Repair.class)) {
            return false;
        }
        var roles =
                health.damage(accepted).stream()
                        .filter(it -> it.host().equals(hosts.getFirst()))
                        .flatMap(it -> Role.of(it.role()).stream())
                        .collect(Collectors.toSet());
        if (roles.isEmpty()) {
            return false;
        }
        Function<String, Request> repair =
                digest -> new RepairHost(cluster, hosts.getFirst(), roles, false, digest);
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
