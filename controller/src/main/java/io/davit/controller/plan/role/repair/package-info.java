/** Plans {@code davit repair}: rebuilds or restarts the roles of one host on the same machine. */
@NullMarked
package io.davit.controller.plan.role.repair;

import org.jspecify.annotations.NullMarked;
