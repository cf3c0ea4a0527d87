package io.davit.controller.model.observed;

import io.davit.common.HostId;
import java.util.Optional;
import java.util.Set;

/**
 * What etcd says of its members.
 *
 * @param leader the host whose member leads
 * @param voters the hosts whose members have a vote: all but learners
 * @param downgradeTo minor version to which a downgrade is enabled, "3.5"; else empty
 */
public record EtcdVotes(Optional<HostId> leader, Set<HostId> voters, String downgradeTo) {

    /** Nobody asked, or could tell. */
    public static final EtcdVotes UNKNOWN = new EtcdVotes(Optional.empty(), Set.of(), "");

    public EtcdVotes {
        voters = Set.copyOf(voters);
    }
}
