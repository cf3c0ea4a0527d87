/**
 * Binds machines to the hosts of a spec, and plans the removal and replacement of hosts and roles.
 */
@NullMarked
package io.davit.controller.plan.membership;

import org.jspecify.annotations.NullMarked;
