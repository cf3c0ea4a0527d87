package io.davit.controller.cluster.change;

import io.davit.controller.cluster.accepted.Acceptance;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Plan;
import java.util.Set;

/** Reboots the named hosts or, if none is named, all hosts that need a reboot. */
public record RebootHosts(
        String cluster,
        Set<String> hosts,
        boolean allowDowntime,
        boolean forceDrain,
        String planDigest)
        implements Request {

    public RebootHosts {
        hosts = Set.copyOf(hosts);
    }

    @Override
    public DesiredCluster read(RequestContext context) {
        return context.accepted(cluster);
    }

    @Override
    public Approval approval(RequestContext context, DesiredCluster desired)
            throws InterruptedException {
        var boots = context.planner().boots(desired.accepted(), hosts);
        return new Approval(boots, allowDowntime, forceDrain, Set.of());
    }

    @Override
    public Acceptance.Answer accept(
            RequestContext context, DesiredCluster desired, Plan plan, OperationRecord operation) {
        return context.begin("davit.operator.v1.Clusters/RebootHosts", operation);
    }

    @Override
    public boolean isFulfilled(DesiredCluster desired, Plan plan) {
        return plan.steps().isEmpty();
    }

    @Override
    public boolean confirms(Plan plan) {
        return !planDigest.isEmpty();
    }
}
