package io.davit.controller.cluster.change;

import io.davit.controller.cluster.accepted.Acceptance;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.plan.step.Plan;

/** Renews the certificates that expire soon, where no service has to restart. */
public record RenewCertificates(String cluster) implements Request {

    @Override
    public DesiredCluster read(RequestContext context) {
        return context.accepted(cluster);
    }

    @Override
    public Approval approval(RequestContext context, DesiredCluster desired) {
        return Approval.of(new Intent.RenewCertificates());
    }

    @Override
    public Acceptance.Answer accept(
            RequestContext context, DesiredCluster desired, Plan plan, OperationRecord operation) {
        return context.begin("cluster.certificates", operation);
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
