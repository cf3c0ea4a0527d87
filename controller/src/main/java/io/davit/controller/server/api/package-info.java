/**
 * The operators' port: every service on it, and the one way from values to its messages. A service
 * reads the request, asks the package that knows, and answers; nothing is decided here, and no
 * other package of the controller knows these messages.
 */
@NullMarked
package io.davit.controller.server.api;

import org.jspecify.annotations.NullMarked;
