/** Plans upgrades: the version rules, the order of batches, drains, soak times and pauses. */
@NullMarked
package io.davit.controller.plan.rollout;

import org.jspecify.annotations.NullMarked;
