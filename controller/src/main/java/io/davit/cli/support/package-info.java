/**
 * Reads the logs of hosts and collects support bundles. Uses only the operator API, and must not
 * depend on the command classes.
 */
@NullMarked
package io.davit.cli.support;

import org.jspecify.annotations.NullMarked;
