package io.davit.controller.cluster.accepted;

import io.davit.common.Names;
import io.davit.common.Nearest;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.operation.OperationStore;
import io.davit.controller.security.access.Answers;
import io.grpc.Status;
import java.util.function.Predicate;

/** Clusters that are there or were: each began with an operation. */
public final class KnownClusters {

    private KnownClusters() {}

    /**
     * Refuses a name that no cluster has or had.
     *
     * @param cluster empty for all
     * @param seen clusters that may be named
     * @throws io.grpc.StatusRuntimeException that names it, and what was meant
     */
    public static void require(OperationStore operations, String cluster, Predicate<String> seen) {
        if (cluster.isEmpty() || seen.test(cluster) && !operations.list(cluster, 1).isEmpty()) {
            return;
        }
        var known =
                operations.list("", Integer.MAX_VALUE).stream()
                        .map(OperationRecord::cluster)
                        .distinct()
                        .filter(seen)
                        .toList();
        throw Answers.refusal(
                Status.NOT_FOUND,
                "there is no cluster %s%s"
                        .formatted(Names.printable(cluster), Nearest.hint(cluster, known)),
                "run `davit clusters` to list the clusters");
    }
}
