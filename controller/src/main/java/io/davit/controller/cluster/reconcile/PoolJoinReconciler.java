package io.davit.controller.cluster.reconcile;

import io.davit.controller.cluster.accepted.StoredPoolMembers;
import io.davit.controller.cluster.accepted.StoredPoolMembers.Owed;
import io.davit.controller.cluster.change.ClusterLifecycle.AsksFirst;
import io.davit.controller.cluster.change.ClusterLifecycle.Invalid;
import io.davit.controller.cluster.change.ClusterLifecycle.NothingToDo;
import io.davit.controller.cluster.change.ClusterLifecycle.Refused;
import io.davit.controller.cluster.change.ClusterLifecycle.Started;
import io.davit.controller.cluster.change.JoinPool;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.operation.OperationStore;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.engine.ports.Timer.Moment;
import io.davit.controller.fleet.enroll.PoolJoin;
import io.davit.controller.fleet.health.EventLog;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.FirstServer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns hosts that enrolled with a pool token into workers. Enrollment stores the pending join.
 *
 * <ol>
 *   <li>A join is complete once the member has been a Ready worker.
 *   <li>No join starts while an operation runs on the cluster, or before its first server is up.
 *   <li>Connected members wait one run for others, so hosts that boot together join together.
 *   <li>One operation joins them all and changes nothing else. An attempt counts as soon as it is
 *       accepted, even if the controller then crashes.
 *   <li>A member is retried with backoff, up to {@value #MAX_ATTEMPTS} attempts. After that, it
 *       needs an apply or a restart of the controller.
 * </ol>
 */
public final class PoolJoinReconciler implements ClusterReconciler {

    public static final int MAX_ATTEMPTS = 8;

    private static final Logger LOG = LoggerFactory.getLogger(PoolJoinReconciler.class);
    private static final Duration WHILE_PENDING = Duration.ofSeconds(1);
    private static final Duration WHILE_IDLE = Duration.ofMinutes(1);

    /** Limits the wait for a batch while more members keep arriving. */
    private static final int MAX_WAITS = 5;

    private final ReconcileContext context;
    private final StoredPoolMembers members;

    /** The latest failed attempt of each member, by name. */
    private final Map<String, Failure> failures = new HashMap<>();

    private Set<String> batch = Set.of();
    private int waits;

    public PoolJoinReconciler(ReconcileContext context, StoredPoolMembers members) {
        this.context = context;
        this.members = members;
    }

    private record Failure(int attempts, Moment firstSeen) {}

    /** Resets the attempts of all pending members. The controller calls this when it starts. */
    public static void resetAttempts(StoredPoolMembers members) {
        members.owed().stream()
                .filter(member -> member.join().attempts() > 0)
                .forEach(member -> members.note(member, PoolJoin::anew));
    }

    @Override
    public Duration reconcile(AcceptedCluster cluster) throws InterruptedException {
        String name = cluster.record().cluster();
        var pending =
                members.owed().stream().filter(it -> it.join().cluster().equals(name)).toList();
        if (pending.isEmpty()
                || context.isBusy(name)
                || !(cluster.record().firstServer() instanceof FirstServer.Started)) {
            return WHILE_IDLE;
        }
        var ready = new HashMap<String, Owed>();
        for (Owed member : pending) {
            var join = member.join();
            if (cluster.record().hasJoined(Role.WORKER.text(), join.name(), member.host())) {
                members.joined(member);
                failures.remove(join.name());
                continue;
            }
            reportNewFailure(member);
            if (context.agents().isConnected(member.host()) && isDue(join)) {
                ready.put(join.name(), member);
            }
        }
        if (ready.isEmpty() || batch.equals(ready.keySet()) || waits >= MAX_WAITS) {
            batch = Set.of();
            waits = 0;
            join(name, ready);
        } else {
            batch = Set.copyOf(ready.keySet());
            waits++;
        }
        return WHILE_PENDING;
    }

    private boolean isDue(PoolJoin join) {
        var last = failures.get(join.name());
        if (join.attempts() == 0 || last == null) {
            return true;
        }
        // A paused upgrade may be the cause, so keep one attempt for afterwards.
        int reserved = context.clusters().paused(join.cluster()).isPresent() ? 1 : 0;
        return join.attempts() < MAX_ATTEMPTS - reserved
                && context.timer().isOver(last.firstSeen(), delay(join));
    }

    private static Duration delay(PoolJoin join) {
        return WorkQueue.BACKOFF.delay(join.attempts());
    }

    /** Starts one operation for all the members that nothing blocks. */
    private void join(String cluster, Map<String, Owed> joining) throws InterruptedException {
        while (!joining.isEmpty()) {
            switch (context.run(new JoinPool(cluster, joining.keySet()))) {
                case Started(var operation) -> {
                    LOG.info("operation {} adds pool members: {}", operation, joining.keySet());
                    return;
                }
                case Refused _ when context.isBusy(cluster) -> {
                    return;
                }
                case Refused(var blockers) -> removeBlocked(blockers, joining);
                case AsksFirst _ -> removeBlocked(List.of(), joining);
                case NothingToDo _ -> {
                    joining.values().forEach(members::joined);
                    return;
                }
                case Invalid _ ->
                        throw new IllegalStateException(
                                "internal error: a pool join reported an invalid spec");
            }
        }
    }

    /** Counts an attempt for each blocked member. A blocker that names no member blocks all. */
    private void removeBlocked(List<Blocker> blockers, Map<String, Owed> joining) {
        var names = Set.copyOf(joining.keySet());
        for (Blocker blocker :
                blockers.isEmpty() ? List.of(Blocker.of("the plan was refused", "")) : blockers) {
            String why =
                    blocker.cause() + (blocker.remedy().isEmpty() ? "" : "; " + blocker.remedy());
            for (String name : names.contains(blocker.host()) ? Set.of(blocker.host()) : names) {
                var member = joining.remove(name);
                if (member != null) {
                    members.note(member, it -> it.refused(why, context.timer().now()));
                }
            }
        }
    }

    private void reportNewFailure(Owed member) {
        var join = member.join();
        var last = failures.get(join.name());
        if (join.attempts() > (last == null ? 0 : last.attempts())) {
            failures.put(join.name(), new Failure(join.attempts(), context.timer().moment()));
            String next =
                    join.attempts() >= MAX_ATTEMPTS
                            ? "no more automatic retries; run `davit apply` to try again"
                            : "retrying in " + delay(join).toSeconds() + " s";
            String text = failure(join, context.operations()) + "; " + next;
            LOG.warn("{} of cluster {}: {}", join.name(), join.cluster(), text);
            context.events().add(member.host(), EventLog.Kind.FAILED, Role.WORKER.text(), text);
        }
    }

    /** Explains why a member has not joined after at least one attempt. */
    public static String failure(PoolJoin join, OperationStore operations) {
        var operation =
                Optional.of(join.operation()).filter(id -> !id.isEmpty()).flatMap(operations::find);
        return "the host could not join its pool, attempt %d of %d%s: %s"
                .formatted(
                        join.attempts(),
                        MAX_ATTEMPTS,
                        operation.map(it -> " (operation " + it.id() + ")").orElse(""),
                        operation.map(it -> cause(it, join.name())).orElse(join.why()));
    }

    private static String cause(OperationRecord operation, String host) {
        return operation.causes().stream()
                .filter(it -> it.host().equals(host))
                .findFirst()
                .or(() -> operation.causes().stream().findFirst())
                .map(Blocker::cause)
                .orElse("the operation finished in state " + operation.state());
    }
}
