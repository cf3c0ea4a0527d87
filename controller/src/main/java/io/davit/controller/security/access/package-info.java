/**
 * Authenticates and authorizes every gRPC call against one table of methods. A caller's identity
 * comes from its certificate, never from a message.
 */
@NullMarked
package io.davit.controller.security.access;

import org.jspecify.annotations.NullMarked;
