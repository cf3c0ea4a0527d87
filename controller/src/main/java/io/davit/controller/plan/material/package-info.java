/**
 * References to a cluster's keys, tokens and certificates. A plan names a secret by its version and
 * never contains its value.
 */
@NullMarked
package io.davit.controller.plan.material;

import org.jspecify.annotations.NullMarked;
