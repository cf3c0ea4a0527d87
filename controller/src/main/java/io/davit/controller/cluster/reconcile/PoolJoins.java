package io.davit.controller.cluster.reconcile;

import io.davit.controller.cluster.accepted.AcceptedClusters;
import io.davit.controller.cluster.accepted.StoredPoolMembers;
import io.davit.controller.cluster.change.ClusterLifecycle;
import io.davit.controller.cluster.change.JoinPool;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.operation.OperationStore;
import io.davit.controller.engine.ports.Timer;
import io.davit.controller.engine.ports.Timer.Moment;
import io.davit.controller.fleet.enroll.PoolJoin;
import io.davit.controller.fleet.health.EventLog;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.FirstServer;
import io.davit.controller.security.audit.Actor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes workers of the hosts that pool tokens bring, with nobody typing. Level-triggered: what is
 * owed is stored with each enrolment, and looked at every second.
 *
 * <ol>
 *   <li>A member that was a Ready worker once is done.
 *   <li>Nothing begins while an operation runs on the cluster, or before its first server is up.
 *   <li>The members that are connected, and due, wait one look for others: those that boot together
 *       join together.
 *   <li>One operation joins them all, and touches nothing else. An attempt is counted as it is
 *       accepted, so that a controller that dies in it has tried.
 *   <li>Who did not get in is tried again, later each time, {@value #MOST} times; then a person has
 *       to look, or the controller starts anew.
 * </ol>
 */
public final class PoolJoins implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(PoolJoins.class);

    public static final int MOST = 8;
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(15);
    private static final Duration LONGEST_PAUSE = Duration.ofMinutes(10);
    private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(1);

    /** Those that keep coming are not waited for longer. */
    private static final int MOST_WAITS = 5;

    private final ClusterLifecycle lifecycle;
    private final AcceptedClusters clusters;
    private final StoredPoolMembers members;
    private final OperationStore operations;
    private final Agents agents;
    private final EventLog events;
    private final Timer timer;
    private final PeriodicTask task;
    private final Map<String, Gathering> gathering = new HashMap<>();

    /** The newest attempt of each member that has failed, as it was seen first. */
    private final Map<String, Failed> failed = new HashMap<>();

    public PoolJoins(
            ClusterLifecycle lifecycle,
            AcceptedClusters clusters,
            StoredPoolMembers members,
            OperationStore operations,
            Agents agents,
            EventLog events,
            Timer timer) {
        this.lifecycle = lifecycle;
        this.clusters = clusters;
        this.members = members;
        this.operations = operations;
        this.agents = agents;
        this.events = events;
        this.timer = timer;
        this.task = PeriodicTask.every(BETWEEN_LOOKS, "pool-joins", this::look, FIRST_PAUSE);
    }

    private record Failed(int attempts, Moment since) {}

    /** Who is ready to join, and how often others were waited for. */
    private record Gathering(Set<String> hosts, int waits) {}

    /** Begins to look; what was given up before is tried again. */
    public void start() {
        for (StoredPoolMembers.Owed owed : members.owed()) {
            if (owed.join().attempts() > 0) {
                members.note(owed, PoolJoin::anew);
            }
        }
        task.start();
    }

    /** Looks once. */
    public void look() throws InterruptedException {
        var owed = members.owed();
        if (owed.isEmpty()) {
            return;
        }
        var byCluster = owed.stream().collect(Collectors.groupingBy(it -> it.join().cluster()));
        for (var entry : byCluster.entrySet()) {
            look(entry.getKey(), entry.getValue());
        }
    }

    private void look(String cluster, List<StoredPoolMembers.Owed> owed)
            throws InterruptedException {
        var accepted = clusters.find(cluster);
        if (accepted.isEmpty()
                || clusters.running(cluster).isPresent()
                || !(accepted.get().record().firstServer() instanceof FirstServer.Started)) {
            return;
        }
        var open = new ArrayList<StoredPoolMembers.Owed>();
        for (StoredPoolMembers.Owed each : owed) {
            var name = each.join().name();
            if (accepted.get().record().hasJoined(Role.WORKER.text(), name, each.host())) {
                members.joined(each);
                failed.remove(name);
            } else {
                open.add(each);
            }
        }
        var ready = ready(open);
        if (ready.isEmpty()) {
            gathering.remove(cluster);
        } else if (gathered(cluster, ready.keySet())) {
            gathering.remove(cluster);
            join(cluster, ready);
        }
    }

    /** By name: those that are here, and whose turn it is. */
    private Map<String, StoredPoolMembers.Owed> ready(List<StoredPoolMembers.Owed> open) {
        var here =
                agents.hosts().stream()
                        .filter(ObservedHost::connected)
                        .map(ObservedHost::hostId)
                        .collect(Collectors.toSet());
        var ready = new HashMap<String, StoredPoolMembers.Owed>();
        for (StoredPoolMembers.Owed each : open) {
            tell(each);
            if (here.contains(each.host()) && due(each.join())) {
                ready.put(each.join().name(), each);
            }
        }
        return ready;
    }

    private boolean due(PoolJoin join) {
        var last = Optional.ofNullable(failed.get(join.name())).map(Failed::since);
        // an upgrade that is paused may be what is in its way: one attempt is kept for afterwards
        int most = clusters.paused(join.cluster()).isPresent() ? MOST - 1 : MOST;
        return join.attempts() == 0
                || join.attempts() < most
                        && last.filter(it -> !timer.isOver(it, pause(join))).isEmpty();
    }

    /** Until a member is tried again that has failed. */
    private static Duration pause(PoolJoin join) {
        var pause = FIRST_PAUSE.multipliedBy(1L << Math.min(join.attempts() - 1, 10));
        return pause.compareTo(LONGEST_PAUSE) > 0 ? LONGEST_PAUSE : pause;
    }

    private boolean gathered(String cluster, Set<String> ready) {
        var before = gathering.getOrDefault(cluster, new Gathering(Set.of(), 0));
        if (before.hosts().equals(ready) || before.waits() >= MOST_WAITS) {
            return true;
        }
        gathering.put(cluster, new Gathering(Set.copyOf(ready), before.waits() + 1));
        return false;
    }

    /** Joins all that nothing stands in the way of. */
    private void join(String cluster, Map<String, StoredPoolMembers.Owed> ready)
            throws InterruptedException {
        var joining = new HashMap<>(ready);
        while (!joining.isEmpty()) {
            var request = new JoinPool(cluster, joining.keySet());
            switch (lifecycle.run(Actor.controller(), request)) {
                case ClusterLifecycle.Started(var operation) -> {
                    LOG.info("operation {} adds pool members: {}", operation, joining.keySet());
                    return;
                }
                case ClusterLifecycle.Refused _ when clusters.running(cluster).isPresent() -> {
                    return;
                }
                case ClusterLifecycle.Refused(var why) -> leaveOut(why, joining);
                case ClusterLifecycle.AsksFirst _ -> leaveOut(List.of(), joining);
                case ClusterLifecycle.NothingToDo _ -> {
                    joining.values().forEach(members::joined);
                    return;
                }
                case ClusterLifecycle.Invalid _ ->
                        throw new IllegalStateException(
                                "internal error: a pool join reported an invalid spec");
            }
        }
    }

    /** Those that something is in the way of are tried again later, without the others. */
    private void leaveOut(List<Blocker> why, Map<String, StoredPoolMembers.Owed> joining) {
        blocked(why, Set.copyOf(joining.keySet()))
                .forEach((name, cause) ->
                        Optional.ofNullable(joining.remove(name))
                                .ifPresent(owed ->
                                        members.note(owed, it -> it.refused(cause, timer.now()))));
    }

    /** Why, by host; what is about none of them is in the way of all. */
    private static Map<String, String> blocked(List<Blocker> why, Set<String> hosts) {
        var blocked = new HashMap<String, String>();
        for (Blocker blocker : why) {
            var whom = hosts.contains(blocker.host()) ? Set.of(blocker.host()) : hosts;
            whom.forEach(host -> blocked.putIfAbsent(host, text(blocker)));
        }
        if (blocked.isEmpty()) {
            hosts.forEach(host -> blocked.put(host, "the plan was refused"));
        }
        return blocked;
    }

    private static String text(Blocker blocker) {
        return blocker.remedy().isEmpty()
                ? blocker.cause()
                : blocker.cause() + "; " + blocker.remedy();
    }

    /** Each failed attempt once. */
    private void tell(StoredPoolMembers.Owed owed) {
        var join = owed.join();
        var last = Optional.ofNullable(failed.get(join.name()));
        if (join.attempts() > last.map(Failed::attempts).orElse(0)) {
            failed.put(join.name(), new Failed(join.attempts(), timer.moment()));
            String text = describe(join);
            LOG.warn("{} of cluster {}: {}", join.name(), join.cluster(), text);
            events.add(owed.host(), EventLog.Kind.FAILED, Role.WORKER.text(), text);
        }
    }

    private String describe(PoolJoin join) {
        return "%s; %s"
                .formatted(
                        failure(join, operations),
                        join.attempts() >= MOST
                                ? "no more automatic retries; run `davit apply` to try again"
                                : "retrying in " + pause(join).toSeconds() + " s");
    }

    /** Why a member has not joined, for people; an attempt has been made. */
    public static String failure(PoolJoin join, OperationStore operations) {
        var operation = operation(join, operations);
        String cause = operation.map(it -> cause(it, join.name())).orElse(join.why());
        return "the host could not join its pool, attempt %d of %d%s: %s"
                .formatted(
                        join.attempts(),
                        MOST,
                        operation.map(it -> " (operation " + it.id() + ")").orElse(""),
                        cause);
    }

    private static Optional<OperationRecord> operation(PoolJoin join, OperationStore operations) {
        return join.operation().isEmpty() ? Optional.empty() : operations.find(join.operation());
    }

    private static String cause(OperationRecord operation, String host) {
        return operation.causes().stream()
                .filter(it -> it.host().equals(host))
                .findFirst()
                .or(() -> operation.causes().stream().findFirst())
                .map(Blocker::cause)
                .or(() -> Optional.of("the operation finished in state " + operation.state()))
                .get();
    }

    @Override
    public void close() {
        task.close();
    }
}
