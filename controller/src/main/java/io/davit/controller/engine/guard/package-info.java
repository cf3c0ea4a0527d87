/**
 * Checks, immediately before a disruptive step, that etcd keeps its quorum and that another API
 * server is ready.
 */
@NullMarked
package io.davit.controller.engine.guard;

import org.jspecify.annotations.NullMarked;
