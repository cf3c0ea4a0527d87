package io.davit.controller.engine.run;

import io.davit.controller.engine.observe.LivePlanner;
import io.davit.controller.engine.operation.Cancellation;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.ports.ClusterStore;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.engine.ports.Timer;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.Plan;
import java.time.Duration;
import java.util.List;

/**
 * Between two versions of an upgrade that goes through several.
 *
 * <ol>
 *   <li>The cluster is as its accepted file wants it: every host runs that version.
 *   <li>The next one is planned, by the same rules as the first. What is in its way may pass, as a
 *       node that is not Ready for a moment; it has {@value #MINUTES} minutes for it.
 *   <li>The next file is accepted together with what is left to do, or nothing is.
 * </ol>
 *
 * Whatever ends an operation here leaves a cluster that is whole, under a file that says so.
 */
final class VersionGate {

    private static final int MINUTES = 5;
    private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(10);

    private final ClusterStore clusters;
    private final LivePlanner planner;
    private final Timer timer;

    VersionGate(ClusterStore clusters, LivePlanner planner, Timer timer) {
        this.clusters = clusters;
        this.planner = planner;
        this.timer = timer;
    }

    /**
     * Has an operation go on, unless it is cancelled meanwhile; what is in the way, if anything.
     */
    List<Blocker> pass(OperationFeed feed, Cancellation cancellation) throws InterruptedException {
        var begun = timer.moment();
        while (true) {
            var operation = feed.operation();
            var next = clusters.next(operation).knowing(operation.envelope().bindings().keySet());
            var plan = plan(next, operation);
            if (cancellation.asked()) {
                return List.of();
            }
            if (plan.blockers().isEmpty()) {
                var goesOn = operation.wentOn(operation.envelope().next(plan));
                clusters.goOn(operation, goesOn);
                feed.wentOn(goesOn);
                return List.of();
            }
            if (timer.isOver(begun, Duration.ofMinutes(MINUTES))) {
                return plan.blockers();
            }
            timer.sleep(BETWEEN_LOOKS);
        }
    }

    private Plan plan(AcceptedCluster next, OperationRecord operation) throws InterruptedException {
        return planner.plan(next.spec(), next.bindings(), next.record(), operation.approval());
    }
}
