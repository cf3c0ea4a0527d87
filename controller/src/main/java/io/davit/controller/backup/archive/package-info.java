/**
 * Writes and restores encrypted backups of the controller and exports of etcd snapshots. Also
 * implements adopt mode, in which a restored controller is read-only.
 */
@NullMarked
package io.davit.controller.backup.archive;

import org.jspecify.annotations.NullMarked;
