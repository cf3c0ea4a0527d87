/**
 * The gRPC services for operators. A service parses the request, calls the responsible package and
 * converts the result. No other controller package may use the operator messages.
 */
@NullMarked
package io.davit.controller.server.api;

import org.jspecify.annotations.NullMarked;
