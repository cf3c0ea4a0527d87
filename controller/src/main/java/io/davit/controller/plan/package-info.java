/**
 * The planner: a pure function from a spec and an observation to a plan. The subpackages contain
 * its phases. No code in this area may use a secret, clock, file, network or generated type.
 */
@NullMarked
package io.davit.controller.plan;

import org.jspecify.annotations.NullMarked;
