/**
 * Immutable values that describe what hosts and the Kubernetes API reported: facts, installed files
 * and units, and nodes.
 */
@NullMarked
package io.davit.controller.model.observed;

import org.jspecify.annotations.NullMarked;
