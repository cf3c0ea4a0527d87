/**
 * Downloads and verifies another build of the agent, and starts the switch to it. The script {@code
 * davit-agent-switch} performs the switch and the rollback.
 */
@NullMarked
package io.davit.agent.upgrade;

import org.jspecify.annotations.NullMarked;
