/**
 * Reads the host's facts and what each role has installed. Also offers a read-only view of the host
 * as earlier steps would leave it, for previews. Cannot change the host.
 */
@NullMarked
package io.davit.agent.observe;

import org.jspecify.annotations.NullMarked;
