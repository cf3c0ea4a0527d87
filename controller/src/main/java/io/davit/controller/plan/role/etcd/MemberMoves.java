package io.davit.controller.plan.role.etcd;

import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.host.ServiceWork.Downtime;
import io.davit.controller.plan.step.Action;
import io.davit.controller.plan.step.AgentWork.RunAction;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.ControllerWork.MarkEtcdMoved;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.EtcdState.Bootstrapped;
import io.davit.controller.plan.step.EtcdState.Member;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import io.davit.controller.plan.step.Step;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Plans the etcd members whose host has a new address. Such a member keeps its ID and its data.
 *
 * <ol>
 *   <li>The member restarts with new certificates and listen addresses. No client could reach it
 *       before, so the restart costs no availability.
 *   <li>It connects to the members that did not move, which restores a lost quorum.
 *   <li>Its peer URL is updated in etcd, and then in the record, for one member at a time.
 * </ol>
 */
final class MemberMoves {

    private static final String ROLE = MemberWork.ROLE;

    private final PlanContext context;
    private final Bootstrapped stored;

    /** The moved members, with their old addresses. */
    private final List<Member> moved;

    MemberMoves(PlanContext context, Bootstrapped stored) {
        this.context = context;
        this.stored = stored;
        this.moved =
                stored.members().stream()
                        .filter(it ->
                                stored.change()
                                        .filter(change -> change.member().equals(it))
                                        .isEmpty())
                        .filter(it -> hasMoved(context, it))
                        .toList();
    }

    /** Returns whether the member's machine is online, stays a member, and has a new address. */
    static boolean hasMoved(PlanContext context, Member member) {
        return Membership.hostOf(context, member)
                .filter(host -> context.hosts(Role.ETCD).contains(host))
                .filter(host -> !host.address().equals(member.address()))
                .isPresent();
    }

    /** Returns the state after all moves. */
    Bootstrapped result() {
        var next = stored;
        for (Member member : moved) {
            next = next.moved(target(member));
        }
        return next;
    }

    boolean includes(MemberWork work) {
        return moved.stream().anyMatch(it -> target(it).equals(work.member()));
    }

    private Member target(Member member) {
        return member.at(context.host(member.host()).address());
    }

    /** Adds the steps for the moved members, and returns the IDs of their health checks. */
    List<String> draft(PlanBuilder draft, List<MemberWork> works) {
        check(draft);
        var ordered = inOrder(draft);
        // One restarts at a time, unless it takes several to have a quorum again.
        int missing = stored.members().size() / 2 + 1 - unmovedHosts().size();
        int together = Math.min(ordered.size(), Math.max(1, missing));
        var first = new ArrayList<String>();
        for (Member old : ordered.subList(0, together)) {
            restart(workOf(old, works), List.of()).ifPresent(first::add);
        }
        var healthy = new ArrayList<String>();
        for (Member old : ordered) {
            var work = workOf(old, works);
            if (healthy.size() >= together) {
                restart(work, healthy);
            }
            update(draft, old, work, healthy.isEmpty() ? first : healthy);
            healthy.add(work.awaitServing());
        }
        return healthy;
    }

    private MemberWork workOf(Member old, List<MemberWork> works) {
        return works.stream()
                .filter(it -> it.member().equals(target(old)))
                .findFirst()
                .orElseThrow();
    }

    private static Optional<String> restart(MemberWork work, List<String> after) {
        return work.service().draft(true, Downtime.NONE, List.copyOf(after));
    }

    private void update(PlanBuilder draft, Member old, MemberWork work, List<String> after) {
        var member = work.member();
        var reason = new Reason(Why.DIFFERS, "the address changed from " + old.address());
        var action =
                new RunAction(
                        Action.MEMBER_UPDATE,
                        Map.of(
                                "member",
                                member.hostId().value(),
                                "peer-url",
                                EtcdConfig.peerUrl(member)));
        // A member that needs a snapshot from the leader gets it only after the update.
        var via = unmovedHosts().stream().findFirst().orElse(context.host(member.host()));
        draft.add(
                Step.of(work.stepId("member-update"), action, reason, Deadlines.MEMBERSHIP)
                        .on(member.host(), via.id(), ROLE)
                        .after(after));
        draft.add(
                Step.of(
                                work.stepId("moved"),
                                new MarkEtcdMoved(member),
                                new Reason(Why.ORDER, "etcd has the new peer URL"),
                                Deadlines.CONTROLLER)
                        .about(member.host(), ROLE)
                        .after(List.of(work.stepId("member-update"))));
    }

    /** Returns the online hosts of the other members, those that serve first. */
    private List<BoundHost> unmovedHosts() {
        return stored.members().stream()
                .filter(it -> !moved.contains(it))
                .sorted(Comparator.comparing(it -> !Membership.serves(context, it)))
                .flatMap(it -> Membership.hostOf(context, it).stream())
                .toList();
    }

    /** Orders the updates, because etcd refuses a peer URL that another member still has. */
    private List<Member> inOrder(PlanBuilder draft) {
        var taken = new ArrayList<>(stored.members().stream().map(Member::address).toList());
        var waiting = new ArrayList<>(moved);
        var ordered = new ArrayList<Member>();
        while (!waiting.isEmpty()) {
            var free =
                    waiting.stream()
                            .filter(it -> !taken.contains(target(it).address()))
                            .findFirst();
            var next = free.orElse(waiting.getFirst());
            if (free.isEmpty()) {
                block(
                        draft,
                        next,
                        "etcd still has the new address %s for another member"
                                .formatted(target(next).address()),
                        "give this host an address that no etcd member had, write it into the spec,"
                                + " and apply");
            }
            taken.remove(next.address());
            waiting.remove(next);
            ordered.add(next);
        }
        return ordered;
    }

    private void check(PlanBuilder draft) {
        for (Member member : moved) {
            var facts = context.host(member.host()).observed().observation().orElseThrow().facts();
            if (facts.addresses().contains(member.address())) {
                block(
                        draft,
                        member,
                        "the host still has its old address %s, where etcd may be serving"
                                .formatted(member.address()),
                        "check that the other etcd members are healthy, remove that address from"
                                + " the host, then apply again");
            }
        }
        if (!moved.isEmpty() && stored.members().size() > 1 && unmovedHosts().isEmpty()) {
            var first = moved.getFirst();
            block(
                    draft,
                    first,
                    "no etcd member is online at its old address, so the members cannot find each"
                            + " other",
                    "bring such a member back online, or change this host back to %s on the machine and in the spec; apply, and move it afterwards"
                            .formatted(first.address()));
        }
    }

    private static void block(PlanBuilder draft, Member member, String cause, String remedy) {
        draft.block(Blocker.of(cause, remedy).at(member.host(), ROLE));
    }
}
