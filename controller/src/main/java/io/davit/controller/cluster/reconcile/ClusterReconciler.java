package io.davit.controller.cluster.reconcile;

import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import java.time.Duration;

/** A {@link Reconciler} that runs for as long as its cluster exists. */
public interface ClusterReconciler {

    /** Returns the delay until the next run. An exception causes a retry with backoff. */
    Duration reconcile(AcceptedCluster cluster) throws InterruptedException;
}
