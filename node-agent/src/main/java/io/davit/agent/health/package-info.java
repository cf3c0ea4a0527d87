/**
 * Probes that read the state of a role's services within a deadline, and the monitor that runs them
 * periodically. Changes nothing on the host.
 */
@NullMarked
package io.davit.agent.health;

import org.jspecify.annotations.NullMarked;
