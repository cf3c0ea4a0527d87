package io.davit.controller.model.observed;

import io.davit.common.EtcdSpace;
import io.davit.common.HostId;
import io.davit.common.ProbeDetails.EtcdStorage;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The databases of a cluster's etcd members.
 *
 * @param alarms the alarms that any member reports
 */
public record EtcdDatabases(List<Member> members, Set<String> alarms) {

    /** The members were not asked. */
    public static final EtcdDatabases UNKNOWN = new EtcdDatabases(List.of(), Set.of());

    public EtcdDatabases {
        members = List.copyOf(members);
        alarms = Set.copyOf(alarms);
    }

    /** The state of a member. */
    public enum State {
        /** Serves linearizable reads, possibly under an alarm. */
        SERVING,
        DEFRAGMENTING,
        /** The process responds, but the member serves no linearizable reads. */
        NOT_SERVING,
        /** The agent is connected, but the etcd process does not respond. */
        DOWN,
        /** The agent is not connected. */
        OFFLINE,
        /** The agent lacks {@link AgentFeature#MAINTAINS_ETCD}. */
        AGENT_TOO_OLD
    }

    /**
     * One member.
     *
     * @param error the reason why the member is not serving
     */
    public record Member(
            String host, HostId hostId, State state, String error, Optional<EtcdStorage> storage) {

        public boolean leads() {
            return storage.filter(it -> it.numbers().isLeader()).isPresent();
        }
    }

    /** Returns whether etcd rejects writes because of the NOSPACE alarm. */
    public boolean isFull() {
        return alarms.contains(EtcdSpace.NOSPACE);
    }

    public boolean isCorrupt() {
        return alarms.contains(EtcdSpace.CORRUPT);
    }

    /** Returns the databases of the members that respond. */
    public Stream<EtcdStorage> storages() {
        return members.stream().flatMap(it -> it.storage().stream());
    }
}
