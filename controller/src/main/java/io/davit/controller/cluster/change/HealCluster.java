package io.davit.controller.cluster.change;

import io.davit.controller.cluster.accepted.Acceptance;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.ControllerWork;
import io.davit.controller.plan.step.Effect;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.plan.step.Plan;
import io.davit.controller.plan.step.Step;
import io.davit.controller.plan.step.Trait;
import java.util.List;
import java.util.Optional;

/**
 * Applies the accepted spec again, if the plan needs no decision by an operator.
 *
 * @param mayRestart running services may restart now
 */
public record HealCluster(String cluster, boolean mayRestart) implements Request {

    @Override
    public DesiredCluster read(RequestContext context) {
        return context.accepted(cluster);
    }

    @Override
    public Approval approval(RequestContext context, DesiredCluster desired) {
        return Approval.of(new Intent.Heal());
    }

    @Override
    public void check(RequestContext context, DesiredCluster desired, Plan plan)
            throws AnsweredException {
        var refusal = plan.steps().stream().flatMap(step -> refusal(step).stream()).findFirst();
        if (refusal.isPresent()) {
            throw new AnsweredException(new ClusterLifecycle.Refused(List.of(refusal.get())));
        }
    }

    private Optional<Blocker> refusal(Step step) {
        String cause;
        if (step.effect() == Effect.DESTROY || step.effect() == Effect.STOP) {
            cause = "the plan stops a service or deletes data";
        } else if (step.versionChange() != 0) {
            cause = "the plan changes the version of K3s or etcd";
        } else if (step.is(ControllerWork.MarkJoined.class)) {
            cause = "the plan adds a host to the cluster";
        } else if (step.effect() == Effect.RESTART && !mayRestart) {
            cause = "the plan restarts a service, and the maintenance window is closed";
        } else {
            return Optional.empty();
        }
        return Optional.of(
                Blocker.of(cause, "review the plan and run `davit apply -f FILE`").at(step.host()));
    }

    @Override
    public boolean isFulfilled(DesiredCluster desired, Plan plan) {
        // A plan that only waits for an unhealthy service repairs nothing.
        return plan.steps().stream().allMatch(step -> step.work().has(Trait.READ_ONLY));
    }

    @Override
    public boolean confirms(Plan plan) {
        return plan.removals().isEmpty()
                && plan.newBindings().isEmpty()
                && plan.concerns().isEmpty();
    }

    @Override
    public Acceptance.Answer accept(
            RequestContext context, DesiredCluster desired, Plan plan, OperationRecord operation) {
        return context.begin("cluster.self-heal", operation);
    }
}
