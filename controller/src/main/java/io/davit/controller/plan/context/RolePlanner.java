package io.davit.controller.plan.context;

import io.davit.controller.plan.step.Milestone;

/** What one role contributes to a plan: facts in, steps out. Pure. */
@FunctionalInterface
public interface RolePlanner {

    /**
     * Drafts the steps of all hosts with this role. What a role needs of an earlier one it is told
     * by {@link Milestone}.
     */
    void plan(PlanContext context, PlanBuilder draft);
}
