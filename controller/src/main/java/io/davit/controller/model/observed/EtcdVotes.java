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
 * @param databases read only for maintenance, and for an apply that finds an alarm
 */
public record EtcdVotes(
        Optional<HostId> leader, Set<HostId> voters, String downgradeTo, EtcdDatabases databases) {

    /** Nobody asked, or could tell. */
    public static final EtcdVotes UNKNOWN = new EtcdVotes(Optional.empty(), Set.of(), "");

    public EtcdVotes {
        voters = Set.copyOf(voters);
    }

    public EtcdVotes(Optional<HostId> leader, Set<HostId> voters, String downgradeTo) {
        this(leader, voters, downgradeTo, EtcdDatabases.UNKNOWN);
    }

    public EtcdVotes with(EtcdDatabases read) {
        return new EtcdVotes(leader, voters, downgradeTo, read);
    }
}
