package io.davit.controller.cluster.reconcile;

import java.time.Duration;
import java.util.Optional;

/**
 * Background work for one key of the {@link WorkQueue}. Each key has its own instance, which never
 * runs concurrently, so it can keep state in plain fields.
 */
public interface Reconciler {

    /** Returns the delay until the next run, or empty to drop the key until it is queued again. */
    Optional<Duration> reconcile(String key) throws InterruptedException;
}
