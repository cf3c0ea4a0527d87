/**
 * The names and certificate profiles that all roles share with the agent. Each subpackage plans one
 * role and renders its files. Roles depend on each other only through milestones of the plan.
 */
@NullMarked
package io.davit.controller.plan.role;

import org.jspecify.annotations.NullMarked;
