package io.davit.controller.plan.role.etcd;

import io.davit.controller.model.observed.RoleInventory.UnitState;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.host.SetAside;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.EtcdState.Bootstrapped;
import io.davit.controller.plan.step.EtcdState.Joining;
import io.davit.controller.plan.step.EtcdState.Leaving;
import io.davit.controller.plan.step.EtcdState.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Who of etcd's members stays, who comes and who goes: what is stored of them beside what the spec
 * wants, on the machines that it is bound to. A machine that took another one's place is another
 * member.
 *
 * @param staying members of today
 * @param lost go before anybody comes: they serve nothing, or were on their way out already
 * @param coming in the order in which they join
 * @param leaving serve until everybody can do without them
 */
record Membership(
        List<Member> staying, List<Member> lost, List<Member> coming, List<Member> leaving) {

    Membership {
        staying = List.copyOf(staying);
        lost = List.copyOf(lost);
        coming = List.copyOf(coming);
        leaving = List.copyOf(leaving);
    }

    static Membership of(PlanContext context, Bootstrapped etcd) {
        var staying = new ArrayList<Member>();
        var lost = new ArrayList<Member>();
        var leaving = new ArrayList<Member>();
        // etcd lets nobody in while it misses one: who is half in goes out again before that one
        boolean misses = etcd.members().stream().anyMatch(it -> isLost(context, it));
        var onItsWayOut =
                etcd.change()
                        .filter(it ->
                                misses
                                        || it instanceof Leaving
                                        || !isWanted(context, it.member())
                                        || MemberMoves.hasMoved(context, it.member()))
                        // its vote may be what lets etcd do without one that died meanwhile
                        .filter(it ->
                                !(misses
                                        && it instanceof Leaving
                                        && etcd.members().contains(it.member())
                                        && serves(context, it.member())))
                        .map(it -> it.member());
        onItsWayOut.ifPresent(lost::add);
        for (Member member : etcd.members()) {
            if (onItsWayOut.filter(member::equals).isPresent()) {
                continue;
            }
            if (isWanted(context, member)) {
                staying.add(member);
            } else {
                (isLost(context, member) ? lost : leaving).add(member);
            }
        }
        return new Membership(
                staying, lost, coming(context, etcd, staying, onItsWayOut.isEmpty()), leaving);
    }

    private static boolean isLost(PlanContext context, Member member) {
        return !isWanted(context, member)
                && !serves(context, member)
                && !RestingMembers.rests(context, member);
    }

    private static List<Member> coming(
            PlanContext context, Bootstrapped etcd, List<Member> staying, boolean goesOn) {
        var joining =
                etcd.change()
                        .filter(it -> goesOn && it instanceof Joining)
                        .map(it -> it.member())
                        .filter(it -> isWanted(context, it));
        var others =
                context.hosts(Role.ETCD).stream()
                        .filter(host -> staying.stream().noneMatch(it -> isThatOf(it, host)))
                        .filter(host -> joining.filter(it -> isThatOf(it, host)).isEmpty())
                        .map(host -> member(context, etcd, host));
        return Stream.concat(joining.stream(), others).toList();
    }

    /** One that was a member before, or half of one, never starts from what it has of that. */
    private static Member member(PlanContext context, Bootstrapped etcd, BoundHost host) {
        var there = host.inventory(MemberWork.ROLE).dataDirectories();
        // A repair keeps the generation, and the previous directory may be on a disk that returns.
        long repairs = SetAside.count(host.inventory(MemberWork.ROLE));
        String membership =
                etcd.incarnation()
                        + " "
                        + context.record().generation()
                        + (repairs == 0 ? "" : " repair " + repairs);
        var next = EtcdBootstrap.member(host, EtcdBootstrap.name(membership));
        for (int again = 1; there.contains(next.dataDirectory()); again++) {
            next = EtcdBootstrap.member(host, EtcdBootstrap.name(membership + " " + again));
        }
        return next;
    }

    private static boolean isThatOf(Member member, BoundHost host) {
        return member.hostId().equals(host.id()) && member.host().equals(host.name());
    }

    private static boolean isWanted(PlanContext context, Member member) {
        return context.hosts(Role.ETCD).stream().anyMatch(host -> isThatOf(member, host));
    }

    /** The machine that a member is on, also where the spec wants it there no more. */
    static Optional<BoundHost> hostOf(PlanContext context, Member member) {
        return Stream.concat(context.hosts().values().stream(), context.leaving().values().stream())
                .filter(host -> isThatOf(member, host))
                .filter(BoundHost::here)
                .findFirst();
    }

    /** It is here, and its etcd has said that it is ready. */
    static boolean serves(PlanContext context, Member member) {
        return hostOf(context, member)
                .flatMap(host -> host.inventory(MemberWork.ROLE).unit("etcd"))
                .filter(UnitState::active)
                .isPresent();
    }
}
