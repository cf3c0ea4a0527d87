/** Plans K3s workers: their configuration, token and joining. */
@NullMarked
package io.davit.controller.plan.role.worker;

import org.jspecify.annotations.NullMarked;
