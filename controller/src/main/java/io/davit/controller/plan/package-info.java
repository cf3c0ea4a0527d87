/**
 * The planner: a pure function from a spec and an observation to a plan. {@code ApplyPhases} lists
 * its phases, and the subpackages implement them. No code in this area may use a secret, clock,
 * file, network or generated type.
 */
@NullMarked
package io.davit.controller.plan;

import org.jspecify.annotations.NullMarked;
