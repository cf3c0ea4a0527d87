package io.davit.controller.cluster.reconcile;

import io.davit.controller.cluster.accepted.AcceptedClusters;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.engine.run.Operations;
import io.davit.controller.engine.run.Operations.OperationRefusedException;
import java.time.Clock;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Has operations go on that wait for a cluster's maintenance window, once it is open. */
public final class WindowWatch implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(WindowWatch.class);
    private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(30);

    private final AcceptedClusters clusters;
    private final Operations operations;
    private final Clock clock;
    private final PeriodicTask task;

    public WindowWatch(AcceptedClusters clusters, Operations operations, Clock clock) {
        this.clusters = clusters;
        this.operations = operations;
        this.clock = clock;
        this.task = PeriodicTask.every(BETWEEN_LOOKS, "windows", this::look, BETWEEN_LOOKS);
    }

    /** Begins to look. */
    public void start() {
        task.start();
    }

    /** Looks at each cluster once. */
    public void look() {
        for (AcceptedCluster cluster : clusters.all()) {
            var spec = cluster.spec().cluster();
            if (spec.upgrade().window().filter(it -> it.isOpen(clock.instant())).isPresent()) {
                clusters.paused(spec.name()).map(OperationRecord::id).ifPresent(this::goOn);
            }
        }
    }

    private void goOn(String operation) {
        try {
            operations.windowOpens(operation);
        } catch (OperationRefusedException e) {
            LOG.warn("cannot resume operation {} yet: {}", operation, e.getMessage());
        }
    }

    @Override
    public void close() {
        task.close();
    }
}
