/**
 * Connects the command to a controller: contexts, credentials, TLS, and the translation of gRPC
 * errors into messages and exit codes.
 */
@NullMarked
package io.davit.cli.client;

import org.jspecify.annotations.NullMarked;
