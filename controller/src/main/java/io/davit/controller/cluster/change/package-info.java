/**
 * Turns a request into an operation: validate, observe, plan, approve and start. Start reading at
 * {@link io.davit.controller.cluster.change.ClusterLifecycle}.
 */
@NullMarked
package io.davit.controller.cluster.change;

import org.jspecify.annotations.NullMarked;
