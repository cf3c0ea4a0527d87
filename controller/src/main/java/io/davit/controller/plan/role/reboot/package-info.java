/**
 * Hosts that boot anew, whatever roles they have. What a reboot takes from each role, and when that
 * is well again, may enter. Pure.
 */
@NullMarked
package io.davit.controller.plan.role.reboot;

import org.jspecify.annotations.NullMarked;
