package io.davit.controller.cluster.change;

import io.davit.common.HostId;
import io.davit.controller.cluster.accepted.Acceptance;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Bindings;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.plan.step.Plan;
import java.nio.charset.StandardCharsets;
import java.util.Set;

/**
 * Replaces the machine of an offline worker with a spare machine.
 *
 * @param host the name of the worker
 * @param lost the offline machine, which is retired
 * @param address the address of the spare machine
 */
public record AssignSpare(String cluster, String host, HostId lost, String address)
        implements Request {

    @Override
    public DesiredCluster read(RequestContext context) throws AnsweredException {
        return context.specs().read(context.actor(), this).replacing(Set.of(host));
    }

    @Override
    public Approval approval(RequestContext context, DesiredCluster desired) {
        return Approval.of(new Intent.ChangeWorkers(Set.of(host)));
    }

    @Override
    public Acceptance.Answer accept(
            RequestContext context, DesiredCluster desired, Plan plan, OperationRecord operation) {
        return context.acceptance()
                .stepIn(
                        desired.seen(),
                        desired.yaml().getBytes(StandardCharsets.UTF_8),
                        host,
                        desired.spec(),
                        bindings(desired, plan),
                        operation);
    }

    @Override
    public Set<String> removals() {
        return Set.of(lost.value());
    }

    @Override
    public Bindings bindings(DesiredCluster desired, Plan plan) {
        return desired.bindings().with(plan.newBindings());
    }
}
