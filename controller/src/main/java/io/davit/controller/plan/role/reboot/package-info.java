/** Plans rolling reboots for hosts with any combination of roles. */
@NullMarked
package io.davit.controller.plan.role.reboot;

import org.jspecify.annotations.NullMarked;
