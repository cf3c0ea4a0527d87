/**
 * Read-only checks of whether a machine can be a host. They work before the agent is installed or
 * enrolled.
 */
@NullMarked
package io.davit.agent.doctor;

import org.jspecify.annotations.NullMarked;
