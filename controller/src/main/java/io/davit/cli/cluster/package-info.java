/** Commands that plan, apply, inspect and remove clusters, and that control operations. */
@NullMarked
package io.davit.cli.cluster;

import org.jspecify.annotations.NullMarked;
