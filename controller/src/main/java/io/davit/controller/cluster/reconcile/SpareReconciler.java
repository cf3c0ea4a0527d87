package io.davit.controller.cluster.reconcile;

import io.davit.common.HostId;
import io.davit.controller.cluster.accepted.StandIn;
import io.davit.controller.cluster.change.AssignSpare;
import io.davit.controller.cluster.change.ClusterLifecycle.AsksFirst;
import io.davit.controller.cluster.change.ClusterLifecycle.Invalid;
import io.davit.controller.cluster.change.ClusterLifecycle.NothingToDo;
import io.davit.controller.cluster.change.ClusterLifecycle.Refused;
import io.davit.controller.cluster.change.ClusterLifecycle.Started;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.engine.ports.Timer.Moment;
import io.davit.controller.fleet.health.EventLog;
import io.davit.controller.fleet.session.HostAwayException;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.plan.step.FirstServer;
import io.davit.controller.security.audit.Actor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces workers that stay offline with spare machines, if the spec enables this.
 *
 * <ol>
 *   <li>Offline time counts from the controller's start at the earliest.
 *   <li>Nothing starts while an operation runs, or while an operator's last one is unfinished.
 *   <li>If more than a third of the hosts are offline, the likely cause is the network or the power
 *       supply, and the hosts will return together.
 *   <li>Only hosts with no other role than worker are replaced, one at a time. The plan also checks
 *       that the kubelet has stopped responding.
 *   <li>A host is not replaced a second time until an operator adds its spare to the spec.
 * </ol>
 *
 * The operation changes only that host, and the accepted spec gets its new address ({@link
 * StandIn}).
 */
public final class SpareReconciler implements ClusterReconciler {

    private static final Logger LOG = LoggerFactory.getLogger(SpareReconciler.class);

    private static final Duration INTERVAL = Duration.ofSeconds(30);
    private static final Duration OBSERVE_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration RETRY = Duration.ofMinutes(5);
    private static final String NOT_REPLACED = "not replaced by a spare machine: ";

    /** Spares to try in one attempt. A blocker for several spares usually applies to all. */
    private static final int MAX_CANDIDATES = 3;

    private final ReconcileContext context;
    private final Map<HostId, Outage> outages = new HashMap<>();

    /** An offline host, with the time and result of the last attempt to replace it. */
    private record Outage(HostId id, Moment since, Optional<Moment> attempted, String result) {}

    public SpareReconciler(ReconcileContext context) {
        this.context = context;
    }

    @Override
    public Duration reconcile(AcceptedCluster cluster) throws InterruptedException {
        var bound = Set.copyOf(cluster.bindings().byName().values());
        outages.keySet().retainAll(bound);
        for (HostId id : bound) {
            if (context.agents().isConnected(id)) {
                outages.remove(id);
            } else {
                outages.putIfAbsent(
                        id, new Outage(id, context.timer().moment(), Optional.empty(), ""));
            }
        }
        var spec = cluster.spec().cluster();
        if (!outages.isEmpty()
                && spec.spareAfter().isPresent()
                && cluster.record().firstServer() instanceof FirstServer.Started
                && !context.isBusy(spec.name())) {
            replaceOne(cluster, spec.spareAfter().get());
        }
        return INTERVAL;
    }

    private void replaceOne(AcceptedCluster cluster, Duration after) throws InterruptedException {
        var spec = cluster.spec().cluster();
        var hosts = context.agents().hosts();
        var blocker = blocker(cluster);
        var replaced =
                context.clusters().standIns(spec.name()).stream().map(StandIn::host).toList();
        for (HostSpec host : spec.hosts()) {
            var outage = cluster.bindings().host(host.name()).map(outages::get).orElse(null);
            if (outage == null
                    || !host.isOnlyWorker()
                    || host.pool().isPresent()
                    || replaced.contains(host.name())
                    || !isDue(outage, after)
                    || hosts.stream().anyMatch(it -> isReinstallation(it, host, outage.id()))) {
                continue;
            }
            if (blocker.isPresent()) {
                report(cluster, host, outage, NOT_REPLACED + blocker.get());
            } else if (replace(cluster, host, outage, hosts)) {
                return;
            }
        }
    }

    /** Returns why no host of this cluster may be replaced now. */
    private Optional<String> blocker(AcceptedCluster cluster) {
        if (3 * outages.size() > cluster.bindings().byName().size()) {
            return Optional.of("more than a third of the cluster's hosts are offline");
        }
        return context.operations()
                .newest(
                        cluster.record().cluster(),
                        it ->
                                !it.operator().equals(Actor.controller().name())
                                        && it.approval().intent().changesCluster())
                .filter(it -> it.state() != OperationState.DONE)
                .filter(it -> it.state() != OperationState.INCOMPLETE) // waits for an offline host
                .map(it -> "operation %s has not finished".formatted(it.id()));
    }

    private boolean isDue(Outage outage, Duration after) {
        return context.timer().isOver(outage.since(), after)
                && outage.attempted().map(last -> context.timer().isOver(last, RETRY)).orElse(true);
    }

    /** A new machine at the lost host's address means that an operator is already replacing it. */
    private static boolean isReinstallation(ObservedHost machine, HostSpec lost, HostId lostId) {
        return !machine.hostId().equals(lostId)
                && machine.peerAddress().equals(lost.address())
                && !machine.enrolment().retired()
                && (machine.connected() || !machine.enrolment().approved());
    }

    /** Returns whether an operation was started. */
    private boolean replace(
            AcceptedCluster cluster, HostSpec host, Outage outage, List<ObservedHost> hosts)
            throws InterruptedException {
        String name = cluster.record().cluster();
        var spares = FittingSpares.beside(context.clusters().all());
        var fitting = spares.of(observeSpares(hosts, spares), cluster, outage.id());
        var causes = new ArrayList<String>();
        for (ObservedHost spare : fitting.stream().limit(MAX_CANDIDATES).toList()) {
            String address = spare.peerAddress();
            switch (context.run(new AssignSpare(name, host.name(), outage.id(), address))) {
                case Started(var operation) -> {
                    String text =
                            "spare machine %s at %s replaces the host (operation %s)"
                                    .formatted(spare.hostId(), address, operation);
                    report(cluster, host, outage, text);
                    return true;
                }
                case Refused(var blockers) -> blockers.forEach(it -> causes.add(it.cause()));
                case Invalid(var problems) -> problems.forEach(it -> causes.add(it.message()));
                case NothingToDo _, AsksFirst _ ->
                        throw new IllegalStateException(
                                "internal error: a replacement that the spec allows asked for"
                                        + " approval");
            }
        }
        if (causes.isEmpty()) {
            causes.add("no spare machine has the same architecture and at least as much memory");
        }
        report(cluster, host, outage, NOT_REPLACED + String.join("; ", causes));
        return false;
    }

    /** Fetches the facts of free machines that have not been observed since they connected. */
    private List<ObservedHost> observeSpares(List<ObservedHost> hosts, FittingSpares spares)
            throws InterruptedException {
        var observed = new ArrayList<ObservedHost>();
        for (ObservedHost host : hosts) {
            try {
                observed.add(
                        spares.isFree(host) && host.observation().isEmpty()
                                ? context.agents().observe(host.hostId(), OBSERVE_TIMEOUT)
                                : host);
            } catch (HostAwayException e) {
                LOG.debug("spare machine {} does not respond", host.hostId(), e);
            }
        }
        return observed;
    }

    /** Records an attempt, and reports its result unless that repeats the last one. */
    private void report(AcceptedCluster cluster, HostSpec host, Outage outage, String result) {
        var now = Optional.of(context.timer().moment());
        outages.put(outage.id(), new Outage(outage.id(), outage.since(), now, result));
        if (!outage.result().equals(result)) {
            String name = cluster.record().cluster();
            LOG.warn("{} of cluster {} is offline: {}", host.name(), name, result);
            context.events().add(outage.id(), EventLog.Kind.SPARE, "", result);
        }
    }
}
