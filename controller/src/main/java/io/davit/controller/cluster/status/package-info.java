/**
 * Derives a cluster's health and its problems from the hosts' reports, and detects drift. Changes
 * no cluster.
 */
@NullMarked
package io.davit.controller.cluster.status;

import org.jspecify.annotations.NullMarked;
