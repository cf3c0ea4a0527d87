/**
 * What a step works with: its deadline, its access to the host and the controller, the queue of
 * batches, and the ways in which a step can end.
 */
@NullMarked
package io.davit.agent.step.context;

import org.jspecify.annotations.NullMarked;
