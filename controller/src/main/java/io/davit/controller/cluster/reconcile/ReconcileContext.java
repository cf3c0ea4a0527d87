package io.davit.controller.cluster.reconcile;

import io.davit.controller.cluster.accepted.AcceptedClusters;
import io.davit.controller.cluster.accepted.StoredOperations;
import io.davit.controller.cluster.change.ClusterLifecycle;
import io.davit.controller.cluster.change.Request;
import io.davit.controller.engine.ports.Timer;
import io.davit.controller.fleet.health.EventLog;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.security.audit.Actor;

/** The services that most cluster reconcilers need. */
public record ReconcileContext(
        ClusterLifecycle lifecycle,
        AcceptedClusters clusters,
        StoredOperations operations,
        Agents agents,
        EventLog events,
        Timer timer) {

    /** Submits a request in the controller's own name. */
    public ClusterLifecycle.Answer run(Request request) throws InterruptedException {
        return lifecycle.run(Actor.controller(), request);
    }

    /** Returns whether an operation is running on the cluster. */
    public boolean isBusy(String cluster) {
        return clusters.running(cluster).isPresent();
    }
}
