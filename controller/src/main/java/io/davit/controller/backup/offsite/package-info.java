/**
 * A second place for snapshots of clusters' etcd: what the controller holds is written there as
 * well, each in a file that another controller, or a person without one, can restore from. What a
 * snapshot is and how it is exported is not known here, nor who asks for one.
 */
@NullMarked
package io.davit.controller.backup.offsite;

import org.jspecify.annotations.NullMarked;
