package io.davit.controller.engine.guard;

import io.davit.common.HostId;
import io.davit.common.ProbeDetails.EtcdMember;
import io.davit.common.ProbeDetails.ListedMember;
import io.davit.common.QuorumGuard.Member;
import io.davit.controller.fleet.session.ProbeReading;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What the etcd hosts say of their membership, put together.
 *
 * <ol>
 *   <li>All member lists count together: a member that only one of them knows is a member. One that
 *       has left tells nothing any more: its own list is without it.
 *   <li>A member's name is its HostId. Which member is whose is read from the lists, never from
 *       what a host says of itself.
 *   <li>A reading counts for the member of the host that gave it, and only if the endpoint it
 *       reached says the same id. A host that reached another member's endpoint says nothing about
 *       its own: that counts for nobody's help, and is not taken for dead when it is asked about.
 * </ol>
 */
final class EtcdMembership {

    private final Map<String, Member> members = new TreeMap<>();
    private final Map<String, String> idsByName = new TreeMap<>();

    private EtcdMembership() {}

    /**
     * @param asked the host whose member somebody wants to touch
     */
    static EtcdMembership of(Map<HostId, ProbeReading> readings, HostId asked) {
        var told = new HashMap<HostId, EtcdMember>();
        readings.forEach((host, reading) -> {
            if (reading.details() instanceof EtcdMember member) {
                told.put(host, member);
            }
        });
        var membership = new EtcdMembership();
        told.values().stream().filter(EtcdMembership::isMember).forEach(membership::list);
        told.forEach((host, member) -> membership.own(host, member, host.equals(asked)));
        return membership;
    }

    private static boolean isMember(EtcdMember reading) {
        return reading.members().stream().anyMatch(it -> it.id().equals(reading.memberId()));
    }

    private void list(EtcdMember reading) {
        for (ListedMember listed : reading.members()) {
            members.putIfAbsent(
                    listed.id(), new Member(listed.id(), !listed.isLearner(), false, 0));
            idsByName.putIfAbsent(listed.name(), listed.id());
        }
    }

    private void own(HostId host, EtcdMember reached, boolean asked) {
        var listed = memberOf(host).map(members::get);
        if (listed.isEmpty() || reached.memberId().isEmpty()) {
            return;
        }
        var member = listed.get();
        boolean itself = member.id().equals(reached.memberId());
        members.put(
                member.id(),
                new Member(
                        member.id(),
                        member.voter(),
                        itself ? reached.servedRead() : asked,
                        itself ? reached.raftIndex() : 0));
    }

    /** The id of the member that runs on this host; empty: no list that was read has it. */
    Optional<String> memberOf(HostId host) {
        return Optional.ofNullable(idsByName.get(host.value()));
    }

    Collection<Member> members() {
        return members.values();
    }
}
