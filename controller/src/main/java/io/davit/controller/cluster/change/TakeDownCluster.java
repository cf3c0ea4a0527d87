package io.davit.controller.cluster.change;

import io.davit.controller.cluster.accepted.Acceptance;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.plan.step.AgentWork.Disposal;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.plan.step.Plan;
import java.util.Set;

/**
 * Uninstalls a cluster from all its hosts.
 *
 * @param unreachable names of the offline hosts that may be force-removed
 */
public record TakeDownCluster(
        String cluster, Disposal data, Set<String> unreachable, Set<String> removals)
        implements Request {

    public TakeDownCluster {
        unreachable = Set.copyOf(unreachable);
        removals = Set.copyOf(removals);
    }

    @Override
    public DesiredCluster read(RequestContext context) {
        return context.accepted(cluster);
    }

    @Override
    public Approval approval(RequestContext context, DesiredCluster desired) {
        return new Approval(new Intent.TakeDown(data), true, false, unreachable);
    }

    @Override
    public Acceptance.Answer accept(
            RequestContext context, DesiredCluster desired, Plan plan, OperationRecord operation) {
        return context.acceptance().takeDown(context.actor(), operation);
    }
}
