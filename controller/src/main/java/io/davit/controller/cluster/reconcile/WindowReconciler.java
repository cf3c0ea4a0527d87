package io.davit.controller.cluster.reconcile;

import io.davit.controller.cluster.accepted.AcceptedClusters;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.engine.run.Operations;
import io.davit.controller.engine.run.Operations.OperationRefusedException;
import java.time.Clock;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Resumes an operation that waits for its cluster's maintenance window, once that is open. */
public record WindowReconciler(AcceptedClusters clusters, Operations operations, Clock clock)
        implements ClusterReconciler {

    private static final Logger LOG = LoggerFactory.getLogger(WindowReconciler.class);
    private static final Duration INTERVAL = Duration.ofSeconds(30);

    @Override
    public Duration reconcile(AcceptedCluster cluster) {
        var spec = cluster.spec().cluster();
        if (spec.upgrade().window().filter(it -> it.isOpen(clock.instant())).isPresent()) {
            clusters.paused(spec.name()).ifPresent(paused -> resume(paused.id()));
        }
        return INTERVAL;
    }

    private void resume(String operation) {
        try {
            operations.windowOpens(operation);
        } catch (OperationRefusedException e) {
            LOG.warn("cannot resume operation {} yet: {}", operation, e.getMessage());
        }
    }
}
