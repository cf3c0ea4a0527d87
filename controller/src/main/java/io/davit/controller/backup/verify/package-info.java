/**
 * Tests etcd snapshots by restoring them in a temporary directory on the controller's machine.
 * Never contacts a cluster.
 */
@NullMarked
package io.davit.controller.backup.verify;

import org.jspecify.annotations.NullMarked;
