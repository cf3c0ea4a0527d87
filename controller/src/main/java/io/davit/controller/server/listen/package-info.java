/**
 * The controller's listening sockets: TLS, admission by address, and the limits that hold before a
 * call is read. The services on them come from outside; only Prometheus' pages are asked for here.
 */
@NullMarked
package io.davit.controller.server.listen;

import org.jspecify.annotations.NullMarked;
