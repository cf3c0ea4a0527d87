/**
 * Snapshots of clusters' etcd that this controller holds: received from a host, sealed while they
 * arrive, listed, removed. What decides that one is taken, and what knows of operators, stays
 * outside. The content goes into encrypted files, to members of its own cluster that are to begin
 * with it, and to a trial on this host; to nobody else.
 */
@NullMarked
package io.davit.controller.cluster.snapshot;

import org.jspecify.annotations.NullMarked;
