/** Collects the current state of a cluster from its hosts, and calls the planner with it. */
@NullMarked
package io.davit.controller.engine.observe;

import org.jspecify.annotations.NullMarked;
