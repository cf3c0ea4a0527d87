package io.davit.controller.plan.step;

import java.util.Locale;
import java.util.OptionalLong;

/**
 * Volume data on a node that a plan removes.
 *
 * @param host the spec name of the node
 * @param name of the PersistentVolume; empty if none is known for the path
 * @param claim "shop/data-db-0"; empty if none is known
 * @param reclaimPolicy "Retain" or "Delete"; empty without a PersistentVolume
 * @param capacity "10Gi"; empty without a PersistentVolume
 * @param usedBytes empty if the agent did not measure the path
 * @param usedIsPartial the agent could not count every file
 */
public record LocalVolume(
        String host,
        String path,
        String name,
        String claim,
        String reclaimPolicy,
        String capacity,
        OptionalLong usedBytes,
        boolean usedIsPartial,
        Fate fate) {

    /** What the plan does with the data. */
    public enum Fate {
        KEPT,
        ERASED,
        /** A generic ephemeral volume: Kubernetes deletes it when the drain evicts its Pod. */
        DELETED_WITH_POD;

        /** Returns the name in the API: "deleted-with-pod". */
        public String text() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }
}
