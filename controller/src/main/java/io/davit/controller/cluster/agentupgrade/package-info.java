/** Stores agent builds, and rolls them out to hosts in batches. */
@NullMarked
package io.davit.controller.cluster.agentupgrade;

import org.jspecify.annotations.NullMarked;
