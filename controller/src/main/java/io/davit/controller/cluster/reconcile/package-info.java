/**
 * The work queue for background work, and the reconcilers that act without an operator: pool joins,
 * spare machines, scheduled snapshots, certificate renewal, maintenance windows and the clean-up of
 * retired hosts.
 */
@NullMarked
package io.davit.controller.cluster.reconcile;

import org.jspecify.annotations.NullMarked;
