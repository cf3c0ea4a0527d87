/** Receives, encrypts, lists and deletes the etcd snapshots that the controller stores. */
@NullMarked
package io.davit.controller.cluster.snapshot;

import org.jspecify.annotations.NullMarked;
