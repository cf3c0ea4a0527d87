package io.davit.controller.plan.role.etcd;

import io.davit.common.QuorumGuard;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.host.ServiceWork.Downtime;
import io.davit.controller.plan.membership.Removals;
import io.davit.controller.plan.step.Action;
import io.davit.controller.plan.step.AgentWork.RunAction;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.ControllerWork;
import io.davit.controller.plan.step.ControllerWork.MarkEtcdChanged;
import io.davit.controller.plan.step.ControllerWork.MarkEtcdChanging;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.Effect;
import io.davit.controller.plan.step.EtcdState;
import io.davit.controller.plan.step.EtcdState.Change;
import io.davit.controller.plan.step.EtcdState.Joining;
import io.davit.controller.plan.step.EtcdState.Leaving;
import io.davit.controller.plan.step.EtcdState.Member;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.plan.step.Milestone;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import io.davit.controller.plan.step.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Drafts that members of etcd leave and join, one after another.
 *
 * <ol>
 *   <li>What is about to change is noted.
 *   <li>A member that is here tells etcd, in the queue of the host whose change it is. One that
 *       joins is a learner first: it starts, catches up, and only then gets its vote. One that
 *       leaves hands the lead over, and goes if the quorum guard agrees, here and there.
 *   <li>That it is done is noted; then the next one may.
 * </ol>
 *
 * Each step does nothing where it has been done already, so that any interruption is made good by
 * the next plan.
 */
final class MemberChanges {

    private static final String ROLE = MemberWork.ROLE;

    private final PlanContext context;
    private final PlanBuilder draft;

    /** Half done already; the plan ends that first. */
    private Optional<Change> underWay;

    /** Those with a vote at this point of the plan. */
    private final List<Member> members;

    /** The end of the change before. */
    private List<String> last = List.of();

    /**
     * @param underWay at this point of the plan
     * @param membersNow at this point of the plan
     */
    MemberChanges(
            PlanContext context,
            PlanBuilder draft,
            Optional<Change> underWay,
            List<Member> membersNow) {
        this.context = context;
        this.draft = draft;
        this.underWay = underWay;
        this.members = new ArrayList<>(membersNow);
    }

    List<Member> members() {
        return List.copyOf(members);
    }

    /** The id of the step that ends the last change; empty if there was none. */
    List<String> last() {
        return last;
    }

    /** What the guard would say now to the end of a membership, where all that are here serve. */
    static Optional<Blocker> againstLeaving(
            PlanContext context, Member member, List<Member> members) {
        if (!members.contains(member)) {
            return Optional.empty(); // it never had a vote
        }
        if (hasAlreadyLeft(context, member, members)) {
            return Optional.empty();
        }
        var lost = withoutQuorum(context, members);
        if (lost.isPresent()) {
            return lost;
        }
        var able = members.stream().filter(it -> isAble(context, it)).toList();
        var verdict =
                QuorumGuard.mayTouch(
                        QuorumGuard.Action.REMOVE,
                        member.hostId().value(),
                        members.stream().map(it -> seen(it, able.contains(it))).toList(),
                        false);
        return verdict instanceof QuorumGuard.Refused refused
                ? Optional.of(
                        Blocker.of(
                                        "cannot remove the member from etcd: " + refused.why(),
                                        "bring the other members back online first, or add a member"
                                                + " in the same apply")
                                .at(member.host(), ROLE))
                : Optional.empty();
    }

    /**
     * etcd has removed the member, but the controller lost the answer before it could record that.
     */
    private static boolean hasAlreadyLeft(
            PlanContext context, Member member, List<Member> members) {
        return context.record().etcd() instanceof EtcdState.Bootstrapped etcd
                && etcd.change().equals(Optional.of(new Leaving(member)))
                && !context.hasEtcdVote(member.hostId())
                && members.stream().anyMatch(it -> context.hasEtcdVote(it.hostId()));
    }

    /** Why nobody can join or leave, nor anything be written, until others are back. */
    static Optional<Blocker> withoutQuorum(PlanContext context, List<Member> members) {
        var able = members.stream().filter(it -> isAble(context, it)).toList();
        int needed = members.size() / 2 + 1;
        if (able.size() >= needed) {
            return Optional.empty();
        }
        var missing = new ArrayList<>(members);
        missing.removeAll(able);
        return Optional.of(
                Blocker.of(
                                "etcd has no quorum: its members are %s; %s %s available, but %d %s required"
                                        .formatted(
                                                EtcdState.names(members),
                                                able.isEmpty()
                                                        ? "none"
                                                        : "only " + EtcdState.names(able),
                                                able.size() > 1 ? "are" : "is",
                                                needed,
                                                needed > 1 ? "are" : "is"),
                                "bring the other members back online with their disks; if they are"
                                    + " permanently lost, enroll new machines and restore a"
                                    + " snapshot (use HOST=ADDRESS if an address changes): davit"
                                    + " etcd restore SNAPSHOT"
                                        + missing.stream()
                                                .map(it -> " --replace " + it.host())
                                                .collect(Collectors.joining()))
                        .at(missing.getFirst().host(), ROLE));
    }

    private static QuorumGuard.Member seen(Member member, boolean able) {
        return new QuorumGuard.Member(member.hostId().value(), true, able, 0);
    }

    /** It serves, or will when this plan has started it. */
    private static boolean isAble(PlanContext context, Member member) {
        var host = Membership.hostOf(context, member);
        return host.filter(it -> it.has(Role.ETCD)).isPresent()
                || Membership.serves(context, member)
                || RestingMembers.rests(context, member);
    }

    /** It has joined, which was not noted; it is among the members. */
    void seen(Joining joined) {
        begin("had-joined", joined, List.of()); // another machine may join under this name
        end(
                stepId(joined.member(), "has-vote"),
                joined,
                new Reason(Why.ORDER, "etcd has confirmed the membership change"));
    }

    /** Counts a member that has its vote but is missing from the record. */
    void count(Member member) {
        members.add(member);
    }

    /** The end of a membership. */
    void leave(Member member, List<String> after) {
        begin("leaves", new Leaving(member), after);
        tell(
                member,
                Action.MEMBER_REMOVE,
                Map.of(),
                Deadlines.MEMBERSHIP,
                reasonToLeave(member),
                after,
                Effect.STOP);
        members.remove(member);
        end(Removals.leftEtcdStep(member.host()), new Leaving(member), reasonToLeave(member));
    }

    private Reason reasonToLeave(Member member) {
        if (context.approval().intent() instanceof Intent.Repair) {
            return new Reason(Why.ASKED, "repair");
        }
        boolean replaced =
                Optional.ofNullable(context.hosts().get(member.host()))
                        .filter(host -> !host.id().equals(member.hostId()))
                        .isPresent();
        return new Reason(replaced ? Why.REPLACED : Why.LEFT_SPEC, "");
    }

    /** A prepared host becomes a member. */
    void join(MemberWork work, List<String> after) {
        var member = work.member();
        begin("joins", new Joining(member), after);
        tell(
                member,
                Action.MEMBER_ADD,
                Map.of(
                        "others",
                        String.join(",", members.stream().map(EtcdConfig::peerUrl).toList())),
                Deadlines.MEMBERSHIP,
                new Reason(Why.ABSENT, "joins as a learner"),
                after,
                Effect.NONE);
        work.service().draft(false, Downtime.NONE, List.of());
        tell(
                member,
                Action.MEMBER_PROMOTE,
                Map.of(),
                Deadlines.CATCH_UP,
                new Reason(
                        Why.NOT_READY,
                        "the learner must catch up before it becomes a voting member"),
                List.of(),
                Effect.NONE);
        work.awaitServing();
        members.add(member);
        String joined = work.stepId("joined");
        end(joined, new Joining(member), new Reason(Why.ORDER, "the new member is healthy"));
        work.firstStartIsOver("the member has joined", List.of(joined));
    }

    private void begin(String what, Change change, List<String> after) {
        if (underWay.filter(change::equals).isPresent()) {
            return;
        }
        var reason = new Reason(Why.ORDER, "etcd members change one at a time");
        add(stepId(change.member(), what), new MarkEtcdChanging(change), reason, after, "");
    }

    private void end(String id, Change change, Reason reason) {
        String tolerance = EtcdBootstrap.tolerance(members.size()) + " after this step";
        add(id, new MarkEtcdChanged(change), reason, List.of(), tolerance);
        last = List.of(id);
        underWay = Optional.empty();
    }

    private void add(
            String id, ControllerWork work, Reason reason, List<String> after, String tolerance) {
        draft.add(
                Step.of(id, work, reason, Deadlines.CONTROLLER)
                        .about(host(id), ROLE)
                        .after(after(after))
                        .withFaultTolerance(tolerance));
    }

    private static String host(String stepId) {
        return stepId.substring(0, stepId.indexOf('/'));
    }

    private List<String> after(List<String> steps) {
        var all = new ArrayList<>(steps);
        all.addAll(last);
        all.addAll(draft.after(Milestone.CREDENTIALS_GIVEN));
        return all.stream().distinct().toList();
    }

    private static String stepId(Member member, String what) {
        return member.host() + "/" + ROLE + "/" + what;
    }

    /** Another member does it, in this one's queue. */
    private void tell(
            Member member,
            Action action,
            Map<String, String> more,
            Duration within,
            Reason reason,
            List<String> after,
            Effect effect) {
        var args = new TreeMap<>(more);
        args.put("member", member.hostId().value());
        args.put("peer-url", EtcdConfig.peerUrl(member));
        draft.add(
                Step.of(stepId(member, action.text()), new RunAction(action, args), reason, within)
                        .on(member.host(), teller(member).id(), ROLE)
                        .after(after(after))
                        .with(effect));
    }

    private BoundHost teller(Member about) {
        return members.stream()
                .filter(it -> !it.equals(about) && isAble(context, it))
                .findFirst()
                .flatMap(it -> Membership.hostOf(context, it))
                .orElseThrow(() ->
                        new IllegalStateException(
                                "no etcd member is available to make the membership change for "
                                        + about));
    }
}
