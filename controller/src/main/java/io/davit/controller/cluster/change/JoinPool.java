package io.davit.controller.cluster.change;

import io.davit.controller.cluster.accepted.Acceptance;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Plan;
import java.util.Set;

/** Joins the named pool members to their cluster as workers. */
public record JoinPool(String cluster, Set<String> hosts) implements Request {

    public JoinPool {
        hosts = Set.copyOf(hosts);
    }

    @Override
    public DesiredCluster read(RequestContext context) {
        return context.accepted(cluster);
    }

    @Override
    public Approval approval(RequestContext context, DesiredCluster desired) {
        return Approval.of(false).only(hosts);
    }

    @Override
    public Acceptance.Answer accept(
            RequestContext context, DesiredCluster desired, Plan plan, OperationRecord operation) {
        return context.acceptance().joinPool(operation, operation.startedAt());
    }

    @Override
    public boolean runsDuringPause() {
        return true;
    }

    @Override
    public boolean isFulfilled(DesiredCluster desired, Plan plan) {
        return plan.steps().isEmpty();
    }
}
