package io.davit.controller.cluster.change;

import io.davit.controller.cluster.accepted.ClusterDocument;
import io.davit.controller.security.audit.Change;
import io.davit.controller.security.audit.Changes;

/** Specs in a store as another version of Davit accepted them. */
public final class StoredSpecs {

    private StoredSpecs() {}

    /** Puts a file in the place of the accepted one, without a look at it. */
    public static void replace(Changes changes, String cluster, String yaml) {
        changes.make(
                new Change(ClusterBench.ANN, "test", "cluster/" + cluster, ""),
                transaction -> {
                    var stored = ClusterDocument.require(transaction, cluster);
                    transaction.put(
                            ClusterDocument.TABLE,
                            cluster,
                            new ClusterDocument(
                                    stored.name(),
                                    yaml,
                                    stored.bindings(),
                                    stored.record(),
                                    stored.runningOperation(),
                                    stored.pausedOperation()));
                    return ClusterBench.ANN;
                });
    }
}
