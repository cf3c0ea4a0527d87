/**
 * Asks the Kubernetes API about risks before a plan starts, such as Pods that block a drain and
 * deprecated APIs. Changes neither the plan nor the cluster.
 */
@NullMarked
package io.davit.controller.engine.preflight;

import org.jspecify.annotations.NullMarked;
