/** Stores accepted clusters: their specs, host bindings, pool members, versions and operations. */
@NullMarked
package io.davit.controller.cluster.accepted;

import org.jspecify.annotations.NullMarked;
