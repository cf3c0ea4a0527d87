/**
 * The whole product in one method, {@link io.davit.controller.cluster.change.ClusterLifecycle}:
 * spec → validate → observe → plan → execute. How accepted clusters, their pools' members and their
 * operations are kept may enter, and what begins by itself; messages, and what a stage does, may
 * not.
 */
@NullMarked
package io.davit.controller.cluster.change;

import org.jspecify.annotations.NullMarked;
