package io.davit.controller.plan.role.etcd;

import io.davit.controller.model.observed.RoleInventory.UnitState;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.context.StepIds;
import io.davit.controller.plan.host.ServiceWork.Change;
import io.davit.controller.plan.host.ServiceWork.Downtime;
import io.davit.controller.plan.rollout.TurnGate;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.EtcdState.Bootstrapped;
import io.davit.controller.plan.step.EtcdState.Joining;
import io.davit.controller.plan.step.EtcdState.Member;
import io.davit.controller.plan.step.Milestone;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plans an etcd that has been up.
 *
 * <ol>
 *   <li>Members that do not run are started first, and so are those with a new address: {@link
 *       MemberMoves}.
 *   <li>Those that are lost go, and new ones join: {@link MemberChanges}.
 *   <li>Then, while there are most of them, members restart that have to, one after another, each
 *       after the one before is healthy again, and who leads them last.
 *   <li>Who still serves and is wanted no more goes last: new members have their votes by then, and
 *       servers know them and ask nobody else.
 * </ol>
 */
final class Established {

    private final PlanContext context;
    private final PlanBuilder draft;
    private final Bootstrapped etcd;
    private final Membership membership;
    private final MemberMoves moves;

    /** Somebody has a vote, as etcd says, and is noted as half in or half out. */
    private final Optional<Joining> unseen;

    Established(PlanContext context, PlanBuilder draft, Bootstrapped stored) {
        this.context = context;
        this.draft = draft;
        this.unseen =
                stored.change()
                        .map(it -> it.member())
                        .filter(it -> !stored.members().contains(it))
                        .filter(it -> context.hasEtcdVote(it.hostId()))
                        .map(Joining::new);
        this.moves = new MemberMoves(context, stored);
        var moved = moves.result();
        this.etcd = unseen.map(it -> moved.begin(it).end(it)).orElse(moved);
        this.membership = Membership.of(context, etcd);
    }

    void plan() {
        boolean changes = mayChange();
        var works = staying();
        var staying = works.stream().filter(it -> !moves.includes(it)).toList();
        var restarting =
                staying.stream()
                        .filter(m -> m.service().change() == Change.RESTART)
                        .filter(m -> !m.service().restartsUnnoticed())
                        .sorted(Comparator.comparing(MemberWork::leads))
                        .toList();
        var moved = moves.draft(draft, works);
        var healthy = new ArrayList<>(moved);
        staying.stream()
                .filter(m -> !restarting.contains(m))
                .forEach(m -> serve(m, Downtime.NONE, List.of()).ifPresent(healthy::add));
        healthy.addAll(RestingMembers.start(context, draft, membership.leaving()));
        var members = new ArrayList<>(membership.staying());
        members.addAll(membership.leaving());
        var downgrade = new Downgrade(context, draft, membership);
        if (changes) {
            var change = new MemberChanges(context, draft, etcd.change(), withLost(members));
            unseen.ifPresent(change::seen);
            membership.lost().forEach(member -> change.leave(member, List.copyOf(healthy)));
            healthy.addAll(
                    downgrade.cancel(
                            Stream.concat(healthy.stream(), change.last().stream()).toList()));
            // not earlier: it may be one that has its vote still, and an empty disk's
            // configuration would have it vote without what it knew
            var coming = coming();
            var ready = new ArrayList<>(healthy);
            ready.addAll(reached());
            coming.forEach(member -> change.join(member, ready));
            healthy.addAll(change.last());
            draft.reached(Milestone.MEMBERS_JOINED, coming.isEmpty() ? moved : change.last());
            members = new ArrayList<>(change.members());
        }
        healthy.addAll(downgrade.enable(healthy));
        var downtime = downtime(members.size());
        for (MemberWork member : restarting) {
            if (member.service().restartsForUpgrade()) {
                var before = new ArrayList<>(healthy);
                before.addAll(draft.after(Milestone.MAY_UPGRADE));
                healthy.addAll(
                        TurnGate.window(context, draft, member.member().host() + ".etcd", before));
                before.addAll(healthy);
                TurnGate.othersServe(
                        draft,
                        context.host(member.member().host()),
                        Role.ETCD,
                        "may-upgrade",
                        before.stream().distinct().toList());
            }
            serve(member, downtime, List.copyOf(healthy)).ifPresent(healthy::add);
            if (member.equals(restarting.getFirst())) {
                healthy.addAll(downgrade.end(restarting.subList(1, restarting.size()), healthy));
            }
        }
        healthy.addAll(NoSpaceAlarm.clear(context, draft, healthy));
        draft.reached(Milestone.ETCD_SETTLED, healthy);
        draft.reached(Milestone.ETCD_DONE, List.of());
    }

    /** All that will need a new member have tried its ports. */
    private List<String> reached() {
        return context.hosts().values().stream()
                .filter(host -> host.has(Role.ETCD) || host.has(Role.CONTROL_PLANE))
                .map(host -> StepIds.reachPeers(host.name()))
                .filter(draft::has)
                .toList();
    }

    /** Who joins and has no vote yet is not among them. */
    private List<Member> withLost(List<Member> others) {
        var all = new ArrayList<>(others);
        membership.lost().stream().filter(etcd.members()::contains).forEach(all::add);
        return all;
    }

    private List<MemberWork> staying() {
        var works = new ArrayList<MemberWork>();
        for (Member member : membership.staying()) {
            if (context.host(member.host()).here()) {
                var work = work(member, FirstStart.over(member));
                dataDirectoryIsThere(member);
                dataAreThoseOfToday(member);
                works.add(work);
            }
        }
        return works;
    }

    private List<MemberWork> coming() {
        var then = new ArrayList<>(etcd.members());
        then.removeAll(membership.lost());
        var works = new ArrayList<MemberWork>();
        for (Member member : membership.coming()) {
            then.add(member);
            works.add(work(member, FirstStart.joining(then)));
        }
        return works;
    }

    private MemberWork work(Member member, FirstStart start) {
        return new MemberWork(context, draft, member, etcd.token(), start);
    }

    private void dataDirectoryIsThere(Member member) {
        var host = context.host(member.host());
        // Without its data, the unit is not stopped: systemd keeps retrying it.
        if (!Membership.serves(context, member) && !hasData(member)) {
            draft.block(
                    Blocker.of(
                                    "the data directory of this etcd member is missing, and Davit"
                                            + " never starts an existing member without its data",
                                    "mount the member's disk again; if the data is lost, "
                                            + withoutData(host.name()))
                            .at(host.name(), MemberWork.ROLE));
        }
    }

    /** The way on: without a quorum nobody leaves, and nobody joins. */
    private String withoutData(String host) {
        long lost =
                membership.staying().stream()
                        .filter(it -> context.host(it.host()).here() && !hasData(it))
                        .count();
        return 2 * lost >= etcd.members().size()
                ? "run `davit etcd restore SNAPSHOT`, because too few members still have their data"
                : "run `davit repair %s` to rebuild the member from the others".formatted(host);
    }

    private boolean hasData(Member member) {
        return context.host(member.host())
                .inventory(MemberWork.ROLE)
                .dataDirectories()
                .contains(member.dataDirectory());
    }

    /** A restart into data of before a restore would begin a second history. */
    private void dataAreThoseOfToday(Member member) {
        var host = context.host(member.host());
        host.inventory(MemberWork.ROLE)
                .unit(MemberWork.ROLE)
                .filter(UnitState::running)
                .map(unit -> unit.parameters().getOrDefault("data-dir", ""))
                .filter(now -> !now.isEmpty() && !now.equals(member.dataDirectory()))
                .ifPresent(now ->
                        draft.block(
                                Blocker.of(
                                                "this etcd member uses the data directory %s, but the controller expects %s"
                                                        .formatted(now, member.dataDirectory()),
                                                "the controller's state is older than the last"
                                                    + " restore of the cluster from an etcd"
                                                    + " snapshot; restore a newer controller backup"
                                                    + " (see docs/backup.md)")
                                        .at(host.name(), MemberWork.ROLE)));
    }

    /** Drafts its service and the wait for it; the id of the wait, if there is one. */
    private static Optional<String> serve(
            MemberWork member, Downtime downtime, List<String> after) {
        member.service().draft(true, downtime, after);
        return member.service().settled() ? Optional.empty() : Optional.of(member.awaitServing());
    }

    private static Downtime downtime(int members) {
        return members == 1
                ? new Downtime(
                        true,
                        "etcd is unavailable while its only member restarts",
                        "it is the only etcd member, and the Kubernetes API depends on it")
                : new Downtime(
                        members == 2,
                        "etcd is unavailable while one of its two members restarts",
                        "it is one of two etcd members, and etcd has no quorum without both (a"
                                + " third member avoids this)");
    }

    /**
     * Whether members may come and go in this plan; where they should and cannot, nothing of it is
     * drafted and the plan says why.
     */
    private boolean mayChange() {
        if (isDown()) {
            MemberChanges.withoutQuorum(context, etcd.members()).ifPresent(draft::block);
            return false;
        }
        // a member that has lost the others runs on, and it may be only their agents that are away
        MemberChanges.withoutQuorum(context, etcd.members())
                .filter(_ -> context.nodes().isEmpty())
                .ifPresent(
                        it -> draft.warn("possible problem: " + it.cause() + "; " + it.remedy()));
        var against = new ArrayList<Blocker>();
        var members = new ArrayList<>(etcd.members());
        for (Member member : membership.lost()) {
            MemberChanges.againstLeaving(context, member, members).ifPresent(against::add);
            members.remove(member);
        }
        if (!membership.coming().isEmpty()) {
            Stream.concat(membership.staying().stream(), membership.coming().stream())
                    .filter(it -> !context.host(it.host()).here())
                    .forEach(it -> against.add(isMissed(it)));
            members.addAll(membership.coming());
        }
        if (against.isEmpty()) {
            for (Member member : membership.leaving()) {
                MemberChanges.againstLeaving(context, member, members).ifPresent(against::add);
                members.remove(member);
            }
        }
        against.forEach(draft::block);
        return against.isEmpty();
    }

    /**
     * Too few are here, and those say themselves that they do not serve; where none is here, no k3s
     * server does.
     */
    private boolean isDown() {
        return MemberChanges.withoutQuorum(context, etcd.members()).isPresent()
                && etcd.members().stream().noneMatch(it -> Membership.serves(context, it))
                && (etcd.members().stream()
                                .anyMatch(it -> Membership.hostOf(context, it).isPresent())
                        || noServerServes());
    }

    private boolean noServerServes() {
        var servers = context.here(Role.CONTROL_PLANE);
        return !servers.isEmpty()
                && servers.stream()
                        .noneMatch(it ->
                                it.inventory(Role.CONTROL_PLANE.text())
                                        .unit("k3s")
                                        .filter(UnitState::active)
                                        .isPresent());
    }

    /** etcd lets nobody join while it misses one that has a vote. */
    private Blocker isMissed(Member member) {
        return Blocker.of(
                        "the host is offline, and no new member can join etcd until this host is"
                                + " back",
                        "bring the host back online; if it is permanently lost, "
                                + withoutIt(member.host()))
                .at(member.host(), MemberWork.ROLE);
    }

    /** To give it up takes a server, which may have to learn of the members of today first. */
    private String withoutIt(String host) {
        if (context.host(host).has(Role.CONTROL_PLANE) && !context.hasServer()) {
            return "replace it with another machine (it cannot simply be removed, because no other"
                    + " server is running): apply with --replace "
                    + host;
        }
        if (context.hosts(Role.ETCD).size() == 1
                || noServerServes() && membership.staying().isEmpty()) {
            return "replace it with another machine: apply with --replace " + host;
        }
        return noServerServes()
                ? "repair the servers first: remove the role etcd from %s and apply, then add the role again"
                        .formatted(
                                membership.coming().stream()
                                        .map(Member::host)
                                        .collect(Collectors.joining(", ")))
                : "remove it from the spec and force-remove it with --unreachable " + host;
    }

    /** Those that served until now. */
    void leave() {
        if (!draft.reaches(Milestone.MEMBERS_JOINED) || leavingServers().anyMatch(this::asks)) {
            return;
        }
        var after = new ArrayList<>(draft.after(Milestone.ETCD_SETTLED));
        after.addAll(draft.after(Milestone.ENDPOINT_SETTLED));
        leavingServers().forEach(server -> after.addAll(draft.lastOf(server.name())));
        var members = new ArrayList<>(membership.staying());
        members.addAll(membership.coming());
        members.addAll(membership.leaving());
        // what was under way has ended by then if anybody else has gone or come in this plan
        boolean others = !membership.lost().isEmpty() || !membership.coming().isEmpty();
        var change =
                new MemberChanges(
                        context, draft, others ? Optional.empty() : etcd.change(), members);
        membership.leaving().forEach(member -> change.leave(member, after));
    }

    private Stream<BoundHost> leavingServers() {
        return context.leaving(Role.CONTROL_PLANE).stream().filter(BoundHost::here);
    }

    /** It runs on, with the endpoints that it has. */
    private boolean asks(BoundHost server) {
        String role = Role.CONTROL_PLANE.text();
        return server.inventory(role).unit("k3s").filter(UnitState::running).isPresent()
                && !draft.has(server.name() + "/" + role + "/service.k3s");
    }
}
