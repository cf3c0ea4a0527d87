/** Changes the etcd membership under the quorum guard, and saves and restores snapshots. */
@NullMarked
package io.davit.agent.step.etcd;

import org.jspecify.annotations.NullMarked;
