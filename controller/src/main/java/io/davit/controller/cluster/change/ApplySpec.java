package io.davit.controller.cluster.change;

import io.davit.controller.cluster.accepted.Acceptance;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.model.spec.Addon;
import io.davit.controller.plan.material.CredentialRotation;
import io.davit.controller.plan.step.AgentWork;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Bindings;
import io.davit.controller.plan.step.Plan;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;

/**
 * Creates a cluster from a spec file, or changes it to match the file.
 *
 * @param rotation the credentials to rotate
 * @param replaced names of the hosts whose machines are permanently lost and get replaced
 */
@SuppressWarnings("ArrayRecordComponent") // requests are never compared
public record ApplySpec(
        byte[] yaml,
        Approval approval,
        Set<String> removals,
        CredentialRotation rotation,
        Set<String> replaced,
        String planDigest,
        String requestKey)
        implements Request {

    public ApplySpec {
        removals = Set.copyOf(removals);
        replaced = Set.copyOf(replaced);
    }

    @Override
    public DesiredCluster read(RequestContext context) throws AnsweredException {
        return context.specs().read(context.actor(), yaml, replaced).replacing(replaced);
    }

    /**
     * Resolves the rotation to version numbers, so that every planning round has the same target.
     * Adds a pending rotation, unless an offline host would make it block the rest of the apply.
     */
    @Override
    public Approval approval(RequestContext context, DesiredCluster desired)
            throws InterruptedException {
        var planner = context.planner();
        var asked =
                approval.with(planner.versionsAfter(rotation, desired.record(), desired.name()));
        var pending =
                context.clusters().owedVersions(desired.record()).atLeast(asked.leastVersions());
        if (pending.equals(asked.leastVersions())) {
            return asked;
        }
        var plan =
                planner.plan(
                        desired.spec(), desired.bindings(), desired.record(), asked.with(pending));
        return plan.postponed().isEmpty() ? asked.with(pending) : asked;
    }

    @Override
    public Acceptance.Answer accept(
            RequestContext context, DesiredCluster desired, Plan plan, OperationRecord operation) {
        return context.acceptance()
                .apply(
                        context.actor(),
                        requestKey,
                        desired.seen(),
                        desired.yaml().getBytes(StandardCharsets.UTF_8),
                        desired.spec(),
                        bindings(desired, plan),
                        operation);
    }

    @Override
    public List<String> warnings(DesiredCluster desired) {
        var kept = desired.spec().cluster().addons().stream().map(Addon::name).toList();
        return desired.seen().stream()
                .flatMap(it -> it.spec().cluster().addons().stream())
                .filter(it -> !(it.source() instanceof Addon.Removed) && !kept.contains(it.name()))
                .map(it ->
                        "add-on %1$s is no longer in the spec and stays in the cluster, unmanaged; to delete it, add {name: %1$s, remove: true} to spec.addons"
                                .formatted(it.name()))
                .toList();
    }

    @Override
    public Set<String> forceRemovals() {
        return approval.unreachableHosts();
    }

    /** An upgrade starts with a snapshot, which needs an etcd member and free space. */
    @Override
    public void check(RequestContext context, DesiredCluster desired, Plan plan)
            throws AnsweredException, InterruptedException {
        if (plan.steps().stream().anyMatch(step -> step.work() instanceof AgentWork.StoreBlob)) {
            TakeSnapshot.chooseHost(context, desired);
        }
    }

    @Override
    public boolean isFulfilled(DesiredCluster desired, Plan plan) {
        return plan.converged() && desired.changes().isEmpty();
    }

    @Override
    public boolean confirms(Plan plan) {
        return (plan.concerns().isEmpty() || !planDigest.isEmpty()) && Request.super.confirms(plan);
    }

    @Override
    public Bindings bindings(DesiredCluster desired, Plan plan) {
        return desired.bindings().with(plan.newBindings());
    }

    /** Forgets the spare assignments that the file now contains. */
    @Override
    public void finish(RequestContext context, DesiredCluster desired) {
        context.clusters().forgetStandIns(context.actor(), desired.name(), desired.standIns());
    }
}
