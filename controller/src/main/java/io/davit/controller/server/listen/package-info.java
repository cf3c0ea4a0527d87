/**
 * The controller's listening sockets: TLS, and the connection limits that apply before a request is
 * read.
 */
@NullMarked
package io.davit.controller.server.listen;

import org.jspecify.annotations.NullMarked;
