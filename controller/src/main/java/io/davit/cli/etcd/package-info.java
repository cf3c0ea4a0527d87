/** Commands that take, export, import and restore etcd snapshots. */
@NullMarked
package io.davit.cli.etcd;

import org.jspecify.annotations.NullMarked;
