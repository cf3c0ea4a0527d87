/** Plans etcd members: the bootstrap, membership changes, configuration and certificates. */
@NullMarked
package io.davit.controller.plan.role.etcd;

import org.jspecify.annotations.NullMarked;
