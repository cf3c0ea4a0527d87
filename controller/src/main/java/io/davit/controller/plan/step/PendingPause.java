package io.davit.controller.plan.step;

import io.davit.controller.model.spec.UpgradeStage;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * A pause that an upgrade planned and has not reached yet. Hosts cannot report whether an operator
 * has inspected them, so the controller stores this with the cluster.
 *
 * @param afterVersions the versions that were being installed, if the pause was the last step
 *     before the next version; empty if more steps of the same version waited for the pause
 */
public record PendingPause(UpgradeStage stage, Set<String> afterVersions) {

    public PendingPause {
        afterVersions = Collections.unmodifiableSortedSet(new TreeSet<>(afterVersions));
    }

    public boolean endsVersion() {
        return !afterVersions.isEmpty();
    }
}
