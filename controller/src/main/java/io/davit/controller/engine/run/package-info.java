/**
 * Runs an operation: observes, plans, sends the steps to the agents, and repeats until the plan is
 * empty. Knows nothing about roles, storage or transport.
 */
@NullMarked
package io.davit.controller.engine.run;

import org.jspecify.annotations.NullMarked;
