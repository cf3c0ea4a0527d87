/**
 * Copies etcd snapshots to a directory or a bucket, in a form that can be restored without this
 * controller.
 */
@NullMarked
package io.davit.controller.backup.offsite;

import org.jspecify.annotations.NullMarked;
