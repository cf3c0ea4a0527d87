/**
 * Runs batches of steps one at a time, and journals the start and the result of each step. The
 * controller decides their order.
 */
@NullMarked
package io.davit.agent.step.engine;

import org.jspecify.annotations.NullMarked;
