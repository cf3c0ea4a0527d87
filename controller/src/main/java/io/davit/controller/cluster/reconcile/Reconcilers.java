package io.davit.controller.cluster.reconcile;

import io.davit.common.HostId;
import io.davit.controller.cluster.accepted.AcceptedClusters;
import io.davit.controller.fleet.enroll.Hosts;
import io.davit.controller.fleet.health.EventLog;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Registers reconcilers with the work queue, and connects them to their events. */
public record Reconcilers(
        WorkQueue queue, AcceptedClusters clusters, Hosts hosts, EventLog events) {

    /** An event that runs a cluster reconciler before the delay that it returned is over. */
    public enum Trigger {
        /** The cluster's record changed: a spec was accepted, or an operation started or ended. */
        CLUSTER_CHANGED,
        /** A host of the cluster connected or disconnected. */
        HOST_SESSION
    }

    /** Runs one reconciler for each cluster, from its acceptance until its removal. */
    public void perCluster(String name, Supplier<ClusterReconciler> factory, Trigger... triggers) {
        var kind = kind(name, () -> forCluster(factory.get()));
        boolean onChange = List.of(triggers).contains(Trigger.CLUSTER_CHANGED);
        clusters.watch(onChange ? key -> queue.trigger(kind, key) : key -> queue.add(kind, key));
        if (List.of(triggers).contains(Trigger.HOST_SESSION)) {
            // The lookup is an item of its own, so that the agent's session does not wait for it.
            Reconciler lookup =
                    host -> {
                        hosts.binding(new HostId(host))
                                .ifPresent(binding -> queue.trigger(kind, binding.cluster()));
                        return Optional.empty();
                    };
            triggerOnSession(kind(name, () -> lookup));
        }
    }

    private Reconciler forCluster(ClusterReconciler reconciler) {
        return name -> {
            var found = clusters.find(name);
            return found.isEmpty()
                    ? Optional.empty()
                    : Optional.of(reconciler.reconcile(found.get()));
        };
    }

    /** Runs a reconciler, keyed by host ID, when a host is retired, connects or disconnects. */
    public void perHost(String name, Supplier<Reconciler> factory) {
        var kind = kind(name, factory);
        hosts.watchRetirements(host -> queue.trigger(kind, host));
        triggerOnSession(kind);
    }

    /**
     * Runs one reconciler for all clusters. It gets a platform thread, so it may compute for long
     * or hang on an unreachable network share.
     */
    public void global(String name, Reconciler reconciler) {
        var threads = Thread.ofPlatform().daemon().factory();
        queue.add(new WorkQueue.Kind(name, () -> reconciler, threads), "all clusters");
    }

    private void triggerOnSession(WorkQueue.Kind kind) {
        events.watchSessions(host -> queue.trigger(kind, host.value()));
    }

    private static WorkQueue.Kind kind(String name, Supplier<Reconciler> factory) {
        return new WorkQueue.Kind(name, factory, Thread.ofVirtual().factory());
    }
}
