/**
 * Whether snapshots of clusters' etcd can be restored, found out by restoring them on the
 * controller's own host. Processes may enter, and the plain content of a snapshot, in one folder
 * that is emptied afterwards; nothing here reaches a cluster or its hosts.
 */
@NullMarked
package io.davit.controller.backup.verify;

import org.jspecify.annotations.NullMarked;
