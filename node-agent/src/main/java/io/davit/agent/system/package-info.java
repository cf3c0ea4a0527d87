/**
 * Small interfaces to the host: files, systemd, processes, the network and time. Knows nothing
 * about roles or steps.
 */
@NullMarked
package io.davit.agent.system;

import org.jspecify.annotations.NullMarked;
