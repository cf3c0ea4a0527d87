package io.davit.controller.security.access;

import io.davit.common.Names;
import io.davit.controller.security.audit.Actor;
import io.grpc.Status;
import java.util.TreeSet;

/** Who has to do with a cluster. */
public final class ClusterRights {

    private ClusterRights() {}

    /**
     * Checks that this one is a matter of somebody's.
     *
     * @throws io.grpc.StatusRuntimeException if not
     */
    public static void require(Actor actor, String cluster) {
        if (!actor.sees(cluster)) {
            throw Answers.refusal(
                    Status.PERMISSION_DENIED,
                    "%s has no access to cluster %s, only to %s"
                            .formatted(
                                    actor.name(),
                                    Names.printable(cluster),
                                    String.join(", ", new TreeSet<>(actor.clusters()))),
                    "ask an admin for access");
        }
    }
}
