package io.davit.controller.cluster.change;

import io.davit.controller.cluster.accepted.Acceptance;
import io.davit.controller.cluster.accepted.AcceptedClusters;
import io.davit.controller.cluster.snapshot.SnapshotSource;
import io.davit.controller.engine.observe.LivePlanner;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.security.audit.Actor;
import io.davit.controller.security.audit.Change;

/** The caller of a {@link Request}, and the services that the request may use. */
record RequestContext(
        Actor actor,
        DesiredClusters specs,
        AcceptedClusters clusters,
        Acceptance acceptance,
        LivePlanner planner,
        SnapshotSource snapshots,
        OperationIds ids) {

    /** Returns a cluster with its accepted spec unchanged. */
    DesiredCluster accepted(String cluster) {
        return DesiredCluster.asAccepted(clusters.load(cluster));
    }

    /**
     * Accepts an operation that changes neither the spec nor the bindings.
     *
     * @param method the name of the request in the audit log
     */
    Acceptance.Answer begin(String method, OperationRecord operation) {
        String arguments = operation.approval().intent().toString();
        return acceptance.begin(
                new Change(actor, method, "cluster/" + operation.cluster(), arguments), operation);
    }
}
