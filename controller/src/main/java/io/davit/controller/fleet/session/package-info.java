/**
 * The gRPC sessions with agents, behind the interface {@code Agents}. Converts between wire
 * messages and the controller's types, and limits what an agent can send.
 */
@NullMarked
package io.davit.controller.fleet.session;

import org.jspecify.annotations.NullMarked;
