/**
 * Plans K3s servers: the first server alone, then the others, with their configuration, CAs and
 * tokens.
 */
@NullMarked
package io.davit.controller.plan.role.controlplane;

import org.jspecify.annotations.NullMarked;
