/** Plans the steps that take and restore an etcd snapshot. */
@NullMarked
package io.davit.controller.plan.snapshot;

import org.jspecify.annotations.NullMarked;
