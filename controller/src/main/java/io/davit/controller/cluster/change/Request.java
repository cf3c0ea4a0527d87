package io.davit.controller.cluster.change;

import io.davit.controller.cluster.accepted.Acceptance;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Bindings;
import io.davit.controller.plan.step.Plan;
import java.util.List;
import java.util.Set;

/**
 * A request to change a cluster. {@link ClusterLifecycle#run} takes every request through the same
 * stages; an implementation supplies only the parts that differ.
 */
public interface Request {

    /** Returns the cluster as this request wants it. */
    DesiredCluster read(RequestContext context) throws AnsweredException;

    /** Returns the intent and the accepted risks, which the operation stores. */
    Approval approval(RequestContext context, DesiredCluster desired)
            throws AnsweredException, InterruptedException;

    /** Stores the operation, its audit record and any change to the cluster in one transaction. */
    Acceptance.Answer accept(
            RequestContext context, DesiredCluster desired, Plan plan, OperationRecord operation);

    /** Returns the key that identifies a repeated request, or an empty string. */
    default String requestKey() {
        return "";
    }

    /** Returns the digest of the plan that the operator confirmed, or an empty string. */
    default String planDigest() {
        return "";
    }

    /** Returns the IDs of the hosts whose removal the operator confirmed. */
    default Set<String> removals() {
        return Set.of();
    }

    /** Returns the names given with --unreachable that the plan must remove. */
    default Set<String> forceRemovals() {
        return Set.of();
    }

    /** Returns whether the request may run while another operation is paused. */
    default boolean runsDuringPause() {
        return false;
    }

    /** Returns whether a change of version passes through the intermediate minor versions. */
    default boolean upgradesStepwise() {
        return true;
    }

    /** Returns warnings to show with the plan. */
    default List<String> warnings(DesiredCluster desired) {
        return List.of();
    }

    /** Refuses a plan that has no blockers but cannot run for a reason specific to this request. */
    default void check(RequestContext context, DesiredCluster desired, Plan plan)
            throws AnsweredException, InterruptedException {}

    /** Returns whether the request is already fulfilled, so that no operation starts. */
    default boolean isFulfilled(DesiredCluster desired, Plan plan) {
        return false;
    }

    /** Returns whether the operator has confirmed everything in the plan that needs it. */
    default boolean confirms(Plan plan) {
        return plan.removals().stream().allMatch(it -> removals().contains(it.hostId().value()));
    }

    /** Returns the machines that the operation may use. */
    default Bindings bindings(DesiredCluster desired, Plan plan) {
        return desired.bindings();
    }

    /** Runs after the operation has started, or after the request was found to be fulfilled. */
    default void finish(RequestContext context, DesiredCluster desired) {}
}
