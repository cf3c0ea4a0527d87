/**
 * Changes the operating system: packages, services, mounts, and the clean-up of containers and
 * firewall rules.
 */
@NullMarked
package io.davit.agent.step.os;

import org.jspecify.annotations.NullMarked;
