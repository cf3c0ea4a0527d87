/** Reads the logs of hosts and collects support bundles, using only the operator API. */
@NullMarked
package io.davit.cli.support;

import org.jspecify.annotations.NullMarked;
