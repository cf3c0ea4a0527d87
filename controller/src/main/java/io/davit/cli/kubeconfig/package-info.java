/**
 * Requests a kubeconfig, writes or merges it with safe permissions, and tests it against the API
 * server.
 */
@NullMarked
package io.davit.cli.kubeconfig;

import org.jspecify.annotations.NullMarked;
