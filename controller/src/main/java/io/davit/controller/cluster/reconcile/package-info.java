/**
 * Background work that starts operations without an operator: pool joins, spare machines, scheduled
 * snapshots, certificate renewal and the clean-up of retired hosts.
 */
@NullMarked
package io.davit.controller.cluster.reconcile;

import org.jspecify.annotations.NullMarked;
