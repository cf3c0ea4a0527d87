package io.davit.controller.plan.step;

import io.davit.common.HostId;
import io.davit.common.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * How far the cluster's etcd has come, and who its members are; a cluster is bootstrapped once.
 *
 * <pre>
 *   none ──▶ bootstrapping ──every member served a linearizable read──▶ bootstrapped ◀──▶ one joins or leaves
 *                                                                          │  ▲
 *                                                                          ╰──╯ others, from a snapshot
 * </pre>
 *
 * While it is bootstrapping exactly these members may be started as new as often as needed;
 * afterwards nobody ever is. Members that begin with a snapshot's data have them before they start.
 */
public sealed interface EtcdState {

    /** The members with a vote, as far as is known here; also those that are on their way up. */
    List<Member> members();

    /** Nothing was ever started. */
    @Kind("None")
    record None() implements EtcdState {
        @Override
        public List<Member> members() {
            return List.of();
        }
    }

    /** The members may be on their way up. */
    @Kind("Bootstrapping")
    record Bootstrapping(String incarnation, String token, List<Member> members)
            implements EtcdState {
        public Bootstrapping {
            members = List.copyOf(members);
        }

        /** All of them have served. */
        public Bootstrapped done() {
            return new Bootstrapped(incarnation, token, members, Optional.empty());
        }
    }

    /**
     * The founding members have all served; since then members come and go, one at a time. What is
     * about to change is noted before etcd is told, and its end afterwards: after a crash in
     * between the next plan does the rest, since telling etcd twice changes nothing.
     *
     * @param change that may be half done; while there is one, nobody else comes or goes
     */
    @Kind("Bootstrapped")
    record Bootstrapped(
            String incarnation, String token, List<Member> members, Optional<Change> change)
            implements EtcdState {

        public Bootstrapped {
            members = List.copyOf(members);
        }

        /**
         * A member is about to join or leave. One that has not joined yet may leave instead, one
         * that was to leave so may turn out to have joined, and one that leaves may let another go
         * first: it is a member until somebody asks etcd again.
         *
         * @throws IllegalStateException if that does not follow from what stands here
         */
        public Bootstrapped begin(Change next) {
            boolean there = members.contains(next.member());
            boolean onItsWay = change.filter(it -> it.member().equals(next.member())).isPresent();
            boolean follows =
                    switch (next) {
                        case Joining _ -> !there && (change.isEmpty() || onItsWay);
                        case Leaving _ ->
                                onItsWay
                                        || there
                                                && change.filter(it -> it instanceof Joining)
                                                        .isEmpty();
                    };
            if (!follows) {
                throw new IllegalStateException(
                        "etcd has the members %s%s"
                                .formatted(
                                        names(members),
                                        change.map(it -> ", and " + it.what()).orElse("")));
            }
            return new Bootstrapped(incarnation, token, members, Optional.of(next));
        }

        /** Returns this state with a member's new address. */
        public Bootstrapped moved(Member member) {
            var next =
                    members.stream()
                            .map(it -> it.at(member.address()).equals(member) ? member : it)
                            .toList();
            return new Bootstrapped(incarnation, token, next, change);
        }

        /**
         * It has joined or left.
         *
         * @throws IllegalStateException if it was not about to
         */
        public Bootstrapped end(Change ended) {
            if (!change.equals(Optional.of(ended))) {
                throw new IllegalStateException(
                        "the etcd membership change has not started or has already finished: %s"
                                .formatted(ended.what()));
            }
            var next = new ArrayList<>(members);
            next.remove(ended.member());
            if (ended instanceof Joining(var member)) {
                next.add(member);
            }
            return new Bootstrapped(incarnation, token, next, Optional.empty());
        }
    }

    /** Somebody joins or leaves. */
    sealed interface Change {

        Member member();

        /** "e4 joins" */
        String what();
    }

    /** It is a learner, or about to be one, until it has a vote and serves. */
    @Kind("Joining")
    record Joining(Member member) implements Change {
        @Override
        public String what() {
            return member.host() + " joins";
        }
    }

    /** It may be a member still. */
    @Kind("Leaving")
    record Leaving(Member member) implements Change {
        @Override
        public String what() {
            return member.host() + " leaves";
        }
    }

    /**
     * A membership. Its name in etcd is its HostId.
     *
     * @param host spec name
     * @param dataDirectory name below /var/lib/etcd; a host that becomes a member once more has
     *     another one, so that nobody ever starts from an old disk
     */
    record Member(String host, HostId hostId, String address, String dataDirectory) {

        public Member at(String newAddress) {
            return new Member(host, hostId, newAddress, dataDirectory);
        }
    }

    /** "e1, e2" */
    static String names(List<Member> members) {
        return String.join(", ", members.stream().map(Member::host).toList());
    }

    /** This very host has a vote, or may have one. */
    default boolean isMember(HostId host) {
        return members().stream().anyMatch(it -> it.hostId().equals(host))
                || this instanceof Bootstrapped etcd
                        && etcd.change()
                                .filter(it -> it.member().hostId().equals(host))
                                .isPresent();
    }
}
