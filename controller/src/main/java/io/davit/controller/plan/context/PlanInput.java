package io.davit.controller.plan.context;

import io.davit.controller.model.observed.ObservedCluster;
import io.davit.controller.model.spec.ValidSpec;
import io.davit.controller.plan.material.Material;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Bindings;
import io.davit.controller.plan.step.Catalog;
import io.davit.controller.plan.step.ClusterRecord;
import java.time.Instant;

/**
 * Everything that a plan depends on, and nothing else.
 *
 * @param now on the controller's clock, for certificates only
 * @param approval of a person, beyond the spec
 */
public record PlanInput(
        ValidSpec spec,
        Bindings bindings,
        ClusterRecord record,
        ObservedCluster observed,
        Catalog catalog,
        Material material,
        Instant now,
        Approval approval,
        RolloutProgress rollout) {

    /** Creates the input for the first plan of an operation. */
    public PlanInput(
            ValidSpec spec,
            Bindings bindings,
            ClusterRecord record,
            ObservedCluster observed,
            Catalog catalog,
            Material material,
            Instant now,
            Approval approval) {
        this(
                spec,
                bindings,
                record,
                observed,
                catalog,
                material,
                now,
                approval,
                RolloutProgress.NONE);
    }
}
