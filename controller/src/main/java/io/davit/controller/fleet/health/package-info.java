/** Keeps the newest health report of each host, and recent host events, in memory. */
@NullMarked
package io.davit.controller.fleet.health;

import org.jspecify.annotations.NullMarked;
