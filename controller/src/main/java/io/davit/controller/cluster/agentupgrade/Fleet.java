package io.davit.controller.cluster.agentupgrade;

import io.davit.controller.cluster.status.ClusterCondition;
import java.util.List;
import java.util.Optional;

/** What an upgrade asks of hosts and clusters. */
public interface Fleet {

    /** All hosts that are accepted. */
    List<Member> members();

    /** How a cluster does, asked now; empty if there is none of that name any more. */
    Optional<ClusterCondition> condition(String cluster) throws InterruptedException;

    /** The operation that runs on a cluster. */
    Optional<String> runningOperation(String cluster);
}
