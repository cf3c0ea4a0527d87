package io.davit.controller.cluster.reconcile;

import io.davit.common.HostId;
import io.davit.controller.cluster.accepted.AcceptedClusters;
import io.davit.controller.cluster.accepted.StandIn;
import io.davit.controller.cluster.accepted.StoredOperations;
import io.davit.controller.cluster.change.AssignSpare;
import io.davit.controller.cluster.change.ClusterLifecycle;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.engine.ports.Timer;
import io.davit.controller.engine.ports.Timer.Moment;
import io.davit.controller.fleet.health.EventLog;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.fleet.session.HostAwayException;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.Problem;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.FirstServer;
import io.davit.controller.security.audit.Actor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the places of workers that stay away to spare machines, with nobody typing, where the
 * cluster's file says so.
 *
 * <ol>
 *   <li>How long a host has been away is measured here, from the controller's start at the
 *       earliest.
 *   <li>Nothing begins while an operation runs on the cluster, or while the last one of a person
 *       has not come to its end.
 *   <li>Where more than a third of a cluster's hosts are away, the network is, or the power: they
 *       come back together.
 *   <li>Only hosts that are workers and nothing else lose their places, one at a time, and only
 *       where Kubernetes has heard nothing of them either; that the plan finds out.
 *   <li>A place whose spare machine the file does not name yet is not given away again: nobody has
 *       looked since.
 * </ol>
 *
 * The operation touches that one host, and the accepted file has its new address ({@link StandIn}).
 */
public final class SpareMachines implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SpareMachines.class);

    private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(30);
    private static final Duration ASK = Duration.ofSeconds(10);

    /** After an attempt that came to nothing. */
    private static final Duration AGAIN = Duration.ofMinutes(5);

    /** Machines in one attempt: what speaks against some is mostly about none of them. */
    private static final int MOST = 3;

    private static final String NONE = "not replaced by a spare machine: ";

    private final ClusterLifecycle lifecycle;
    private final AcceptedClusters clusters;
    private final StoredOperations operations;
    private final Agents agents;
    private final EventLog events;
    private final Timer timer;
    private final PeriodicTask task;

    /** Hosts that are away; only the task's thread uses it. */
    private final Map<HostId, Absence> away = new HashMap<>();

    /**
     * How long, and what was done about it.
     *
     * @param tried when its place was to be given away last; empty: not yet
     * @param told what came of that
     */
    private record Absence(Moment since, Optional<Moment> tried, String told) {}

    public SpareMachines(
            ClusterLifecycle lifecycle,
            AcceptedClusters clusters,
            StoredOperations operations,
            Agents agents,
            EventLog events,
            Timer timer) {
        this.lifecycle = lifecycle;
        this.clusters = clusters;
        this.operations = operations;
        this.agents = agents;
        this.events = events;
        this.timer = timer;
        this.task = PeriodicTask.every(BETWEEN_LOOKS, "spare-machines", this::look, BETWEEN_LOOKS);
    }

    /** Begins to look. */
    public void start() {
        task.start();
    }

    /** A host, and the machine that has its place. */
    private record Lost(HostSpec host, HostId id, Absence absence) {}

    /** Looks at each cluster once. */
    public void look() throws InterruptedException {
        var hosts = agents.hosts();
        for (ObservedHost host : hosts) {
            if (host.connected()) {
                away.remove(host.hostId());
            } else {
                away.putIfAbsent(host.hostId(), new Absence(timer.moment(), Optional.empty(), ""));
            }
        }
        for (AcceptedCluster cluster : clusters.all()) {
            try {
                look(cluster, hosts);
            } catch (RuntimeException e) {
                LOG.error(
                        "cannot check cluster {} for lost hosts",
                        cluster.spec().cluster().name(),
                        e);
            }
        }
    }

    private void look(AcceptedCluster cluster, List<ObservedHost> hosts)
            throws InterruptedException {
        if (cluster.spec().cluster().spareAfter().isEmpty()
                || !(cluster.record().firstServer() instanceof FirstServer.Started)
                || clusters.running(cluster.spec().cluster().name()).isPresent()) {
            return;
        }
        var against = against(cluster);
        for (Lost lost : lost(cluster, hosts)) {
            if (against.isPresent()) {
                tell(cluster, lost, NONE + against.get());
            } else if (replace(cluster, lost, hosts)) {
                return;
            }
        }
    }

    /** Why no place in this cluster is given away now. */
    private Optional<String> against(AcceptedCluster cluster) {
        var machines = cluster.bindings().byName().values();
        if (3 * machines.stream().filter(away::containsKey).count() > machines.size()) {
            return Optional.of("more than a third of the cluster's hosts are offline");
        }
        return operations
                .newest(
                        cluster.spec().cluster().name(),
                        it ->
                                !it.operator().equals(Actor.controller().name())
                                        && it.approval().intent().changesCluster())
                .filter(it -> it.state() != OperationState.DONE)
                .filter(it -> it.state() != OperationState.INCOMPLETE) // it waits for such a host
                .map(it -> "operation %s has not finished".formatted(it.id()));
    }

    /** Those whose places may be given away now. */
    private List<Lost> lost(AcceptedCluster cluster, List<ObservedHost> hosts) {
        var spec = cluster.spec().cluster();
        var standIns =
                clusters.standIns(spec.name()).stream()
                        .map(StandIn::host)
                        .collect(Collectors.toSet());
        return spec.hosts().stream()
                .filter(host -> host.isOnlyWorker() && host.pool().isEmpty())
                .filter(host -> !standIns.contains(host.name()))
                .flatMap(host -> lost(cluster, host).stream())
                .filter(lost -> isDue(lost.absence(), spec.spareAfter().orElseThrow()))
                .filter(lost -> hosts.stream().noneMatch(host -> isInstalledAnew(lost, host)))
                .toList();
    }

    private Optional<Lost> lost(AcceptedCluster cluster, HostSpec host) {
        return cluster.bindings()
                .host(host.name())
                .flatMap(id ->
                        Optional.ofNullable(away.get(id))
                                .map(absence -> new Lost(host, id, absence)));
    }

    private boolean isDue(Absence absence, Duration after) {
        return timer.isOver(absence.since(), after)
                && absence.tried().filter(last -> !timer.isOver(last, AGAIN)).isEmpty();
    }

    /** Somebody is at work on it: a machine without a place has its address. */
    private static boolean isInstalledAnew(Lost lost, ObservedHost host) {
        return !host.hostId().equals(lost.id())
                && host.peerAddress().equals(lost.host().address())
                && !host.enrolment().retired()
                && (host.connected() || !host.enrolment().approved());
    }

    /** False where no machine can have it now. */
    private boolean replace(AcceptedCluster cluster, Lost lost, List<ObservedHost> hosts)
            throws InterruptedException {
        var spares = FittingSpares.beside(clusters.all());
        var why = new ArrayList<String>();
        for (ObservedHost spare :
                spares.of(asked(hosts, spares), cluster, lost.id()).stream().limit(MOST).toList()) {
            var request =
                    new AssignSpare(
                            cluster.spec().cluster().name(),
                            lost.host().name(),
                            lost.id(),
                            spare.peerAddress());
            switch (lifecycle.run(Actor.controller(), request)) {
                case ClusterLifecycle.Started(var operation) -> {
                    tell(
                            cluster,
                            lost,
                            "spare machine %s at %s replaces the host (operation %s)"
                                    .formatted(spare.hostId(), spare.peerAddress(), operation));
                    return true;
                }
                case ClusterLifecycle.Refused(var blockers) ->
                        blockers.stream().map(Blocker::cause).forEach(why::add);
                case ClusterLifecycle.Invalid(var problems) ->
                        problems.stream().map(Problem::message).forEach(why::add);
                case ClusterLifecycle.NothingToDo _, ClusterLifecycle.AsksFirst _ ->
                        throw new IllegalStateException(
                                "internal error: a replacement that the spec allows asked for"
                                        + " approval");
            }
        }
        tell(
                cluster,
                lost,
                NONE
                        + (why.isEmpty()
                                ? "no spare machine has the same architecture and at least as much"
                                        + " memory"
                                : String.join("; ", why)));
        return false;
    }

    /** Who was not asked since it connected has told nothing yet. */
    private List<ObservedHost> asked(List<ObservedHost> hosts, FittingSpares spares)
            throws InterruptedException {
        var asked = new ArrayList<ObservedHost>();
        for (ObservedHost host : hosts) {
            try {
                asked.add(
                        spares.isFree(host) && host.observation().isEmpty()
                                ? agents.observe(host.hostId(), ASK)
                                : host);
            } catch (HostAwayException e) {
                LOG.debug("spare machine {} does not respond", host.hostId(), e);
            }
        }
        return asked;
    }

    /** The same is told once, however often it is tried. */
    private void tell(AcceptedCluster cluster, Lost lost, String text) {
        away.put(lost.id(), new Absence(lost.absence().since(), Optional.of(timer.moment()), text));
        if (!lost.absence().told().equals(text)) {
            LOG.warn(
                    "{} of cluster {} is offline: {}",
                    lost.host().name(),
                    cluster.spec().cluster().name(),
                    text);
            events.add(lost.id(), EventLog.Kind.SPARE, "", text);
        }
    }

    @Override
    public void close() {
        task.close();
    }
}
