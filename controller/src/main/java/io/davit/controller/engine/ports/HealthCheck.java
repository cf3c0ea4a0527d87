package io.davit.controller.engine.ports;

import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.plan.step.Blocker;
import java.util.List;

/**
 * Checks a cluster that matches its spec, so that an apply succeeds only if the status is healthy.
 */
public interface HealthCheck {

    /** The step name in the blockers of this check. */
    String STEP = "health check";

    /** Returns each problem that degrades the cluster, with a remedy other than another apply. */
    List<Blocker> problems(AcceptedCluster cluster) throws InterruptedException;

    /**
     * Returns the problems whose known cause only {@code davit repair} fixes, so waiting is
     * useless.
     */
    default List<Blocker> damage(AcceptedCluster cluster) throws InterruptedException {
        return List.of();
    }
}
