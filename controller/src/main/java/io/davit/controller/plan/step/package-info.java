/**
 * The values that the planner reads and returns: plans, steps, the kinds of work, blockers, host
 * bindings and the stored progress of a cluster.
 */
@NullMarked
package io.davit.controller.plan.step;

import org.jspecify.annotations.NullMarked;
