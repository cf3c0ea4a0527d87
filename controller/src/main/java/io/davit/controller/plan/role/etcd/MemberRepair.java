package io.davit.controller.plan.role.etcd;

import io.davit.common.HostId;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.host.ServiceWork.Downtime;
import io.davit.controller.plan.host.SetAside;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.EtcdState;
import io.davit.controller.plan.step.EtcdState.Bootstrapped;
import io.davit.controller.plan.step.EtcdState.Member;
import io.davit.controller.plan.step.RoleRepair;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Repairs one etcd member, and changes nothing on the other hosts.
 *
 * <p>The member leaves and joins with the same steps as in an apply, so an apply can finish an
 * interrupted repair. Its data is set aside only after the quorum guard has allowed the removal.
 */
public final class MemberRepair {

    private final PlanContext context;
    private final PlanBuilder draft;
    private final BoundHost host;
    private final Bootstrapped etcd;

    public MemberRepair(PlanContext context, PlanBuilder draft, BoundHost host) {
        this.context = context;
        this.draft = draft;
        this.host = host;
        this.etcd = (Bootstrapped) context.record().etcd();
    }

    /** Returns the host's membership, even if the member is still joining. */
    public static Optional<Member> membership(Bootstrapped etcd, HostId host) {
        return Stream.concat(
                        etcd.members().stream(),
                        etcd.change().map(EtcdState.Change::member).stream())
                .filter(member -> member.hostId().equals(host))
                .findFirst();
    }

    /** Starts the member with its data, unless it is serving. */
    public void start() {
        var member = membership(etcd, host.id()).orElseThrow();
        var work = new MemberWork(context, draft, member, etcd.token(), FirstStart.over(member));
        work.service().draft(true, Downtime.NONE, List.of());
        if (!work.service().settled()) {
            work.awaitServing();
        }
    }

    /** Removes the member, sets its data aside, and adds the host again as a learner. */
    public void rejoin(RoleRepair.Rejoin repair) {
        var current = membership(etcd, host.id());
        var old = current.filter(it -> it.dataDirectory().equals(repair.dataDirectory()));
        if (old.isEmpty() && current.filter(etcd.members()::contains).isPresent()) {
            start(); // the new member has joined; only its configuration may be unfinished
            return;
        }
        var members = new ArrayList<>(etcd.members());
        // MemberChanges sends its requests to the first member.
        members.sort(Comparator.comparing(member -> !serves(member)));
        if (context.etcd().voters().isEmpty() || members.stream().noneMatch(this::serves)) {
            draft.block(noQuorum(host.name()));
            return;
        }
        var changes = new MemberChanges(context, draft, etcd.change(), members);
        if (!finishChangeOfOtherHost(changes)) {
            return;
        }
        old.ifPresent(member -> changes.leave(member, List.of()));
        if (current.equals(old) && !SetAside.isDone(host, Role.ETCD, repair.setAside())) {
            draft.add(SetAside.step(host, Role.ETCD, repair.setAside()).after(changes.last()));
            draft.warn(
                    "%s: the etcd member's data is moved to %s; the member copies the cluster's data from the other members"
                            .formatted(host.name(), SetAside.path(Role.ETCD, repair.setAside())));
        }
        var obstacle = obstacleToJoining(changes.members());
        if (obstacle.isPresent()) {
            postponeJoining(
                    obstacle.get(), old.filter(it -> Membership.serves(context, it)).isPresent());
            return;
        }
        String name =
                EtcdBootstrap.name(etcd.incarnation() + context.record().generation() + repair);
        join(
                changes,
                current.filter(_ -> old.isEmpty())
                        .orElseGet(() -> EtcdBootstrap.member(host, name)));
    }

    /** Returns the refusal for a member that has no other member to copy its data from. */
    public static Blocker noQuorum(String host) {
        return Blocker.of(
                        "cannot rebuild the etcd member: the other members have no quorum",
                        "bring the other members back online, and start them with `davit apply`; if"
                                + " their data is lost, run `davit etcd restore SNAPSHOT`")
                .at(host, MemberWork.ROLE);
    }

    private boolean serves(Member member) {
        return !member.hostId().equals(host.id()) && Membership.serves(context, member);
    }

    /**
     * Settles a membership change that an interrupted operation has left. A learner is removed, and
     * the next apply adds it again.
     *
     * @return false if the repair cannot continue
     */
    private boolean finishChangeOfOtherHost(MemberChanges changes) {
        var other =
                etcd.change()
                        .map(EtcdState.Change::member)
                        .filter(it -> !it.hostId().equals(host.id()));
        if (other.isEmpty()) {
            return true;
        }
        var member = other.get();
        if (!context.hasEtcdVote(member.hostId())) {
            changes.leave(member, List.of());
        } else if (!etcd.members().contains(member)) {
            changes.seen(new EtcdState.Joining(member));
            changes.count(member);
        } else if (membership(etcd, host.id()).isEmpty()) {
            draft.block(
                    Blocker.of(
                                    "cannot add the etcd member: %s is still leaving etcd"
                                            .formatted(member.host()),
                                    "apply again; the apply also adds this member")
                            .at(host.name(), MemberWork.ROLE));
            return false;
        }
        return true;
    }

    /** etcd accepts a new member only while all voting members are connected. */
    private Optional<Blocker> obstacleToJoining(List<Member> members) {
        if (!context.etcd().downgradeTo().isEmpty()) {
            return Optional.of(
                    Blocker.of(
                                    "the host cannot rejoin etcd during a downgrade of etcd",
                                    "apply again; the apply also adds this member")
                            .at(host.name(), MemberWork.ROLE));
        }
        return members.stream()
                .filter(member -> !serves(member))
                .findFirst()
                .map(down ->
                        Blocker.of(
                                        "the host cannot rejoin etcd while the member %s is down"
                                                .formatted(down.host()),
                                        Membership.hostOf(context, down)
                                                        .filter(it -> it.has(Role.ETCD))
                                                        .isPresent()
                                                ? "run `davit repair %s`, then `davit apply`"
                                                        .formatted(down.host())
                                                : "apply again when %s is online or replaced; the apply also adds this member"
                                                        .formatted(down.host()))
                                .at(host.name(), MemberWork.ROLE));
    }

    /**
     * A failed member is still removed, because two failed members would otherwise block each
     * other's repair. The next plan then reports the obstacle. A member that serves stays.
     */
    private void postponeJoining(Blocker obstacle, boolean serving) {
        if (serving || draft.size() == 0) {
            draft.block(obstacle);
        } else {
            draft.warn(
                    "%s: this repair only removes the member, because %s; afterwards, %s"
                            .formatted(host.name(), obstacle.cause(), obstacle.remedy()));
        }
    }

    private void join(MemberChanges changes, Member member) {
        var after = new ArrayList<>(changes.members());
        after.sort(Comparator.comparing(Member::host));
        after.add(member);
        changes.join(
                new MemberWork(
                        afterStop(member), draft, member, etcd.token(), FirstStart.joining(after)),
                List.of());
    }

    /** Returns the cluster in which etcd is stopped on this host, unless it is the new member. */
    private PlanContext afterStop(Member member) {
        if (etcd.change().filter(it -> it.member().equals(member)).isPresent()) {
            return context;
        }
        var hosts = new TreeMap<>(context.hosts());
        hosts.put(
                host.name(),
                new BoundHost(host.spec(), host.observed().withStopped(MemberWork.ROLE, "etcd")));
        return context.with(hosts, context.losing());
    }
}
