package io.davit.controller.plan.role.etcd;

import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.host.ServiceWork.Downtime;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.ControllerWork;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.EtcdState;
import io.davit.controller.plan.step.EtcdState.Member;
import io.davit.controller.plan.step.Milestone;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import io.davit.controller.plan.step.Step;
import java.util.ArrayList;
import java.util.List;

/**
 * Plans that etcd comes up for the first time.
 *
 * <ol>
 *   <li>Every member is prepared.
 *   <li>Only when all are, the bootstrap begins: exact members and token are stored before the
 *       first start.
 *   <li>All start at once; each is healthy when it serves a linearizable read, which needs the
 *       quorum.
 *   <li>Then the bootstrap is done, and the same plan binds every member to its data directory,
 *       without a restart: a wiped disk never starts as a new cluster.
 * </ol>
 */
final class BringUp {

    static final String BEGIN = "cluster/etcd/begin";
    static final String DONE = "cluster/etcd/done";

    private final PlanContext context;
    private final PlanBuilder draft;
    private final EtcdBootstrap bootstrap;

    BringUp(PlanContext context, PlanBuilder draft) {
        this.context = context;
        this.draft = draft;
        this.bootstrap = EtcdBootstrap.of(context);
    }

    void plan() {
        if (!sameMembers()) {
            return;
        }
        var works = new ArrayList<MemberWork>();
        for (Member member : bootstrap.members()) {
            if (context.host(member.host()).here()) {
                var start = FirstStart.founding(bootstrap.members());
                works.add(new MemberWork(context, draft, member, bootstrap.token(), start));
            } else {
                draft.block(
                        Blocker.of(
                                        "the host is offline, and bootstrapping etcd requires all"
                                                + " members",
                                        "bring the host back online")
                                .at(member.host(), MemberWork.ROLE));
            }
        }
        begin(works);
        draft.reached(Milestone.MEMBERS_JOINED, List.of());
        draft.reached(Milestone.ETCD_SETTLED, start(works));
        finish(works);
    }

    private boolean sameMembers() {
        var wanted = EtcdBootstrap.members(context.hosts(Role.ETCD), bootstrap.incarnation());
        if (wanted.equals(bootstrap.members())) {
            return true;
        }
        draft.block(
                Blocker.of(
                                "etcd was started with the members %s, but the spec has %s"
                                        .formatted(
                                                EtcdState.names(bootstrap.members()),
                                                EtcdState.names(wanted)),
                                "do not change which hosts have the role etcd until etcd is up")
                        .at("", MemberWork.ROLE));
        return false;
    }

    private void begin(List<MemberWork> works) {
        if (bootstrap.begun()) {
            return;
        }
        var after = new ArrayList<String>();
        works.forEach(member -> after.addAll(draft.lastOf(member.member().host())));
        mark(
                BEGIN,
                new ControllerWork.MarkEtcdBootstrapping(
                        bootstrap.incarnation(), bootstrap.token(), bootstrap.members()),
                after,
                "");
    }

    /** The ids of the waits until all are healthy. */
    private List<String> start(List<MemberWork> works) {
        var after = bootstrap.begun() ? List.<String>of() : List.of(BEGIN);
        var healthy = new ArrayList<String>();
        for (MemberWork member : works) {
            member.service().draft(false, Downtime.NONE, after);
            healthy.add(member.awaitServing());
        }
        return healthy;
    }

    private void finish(List<MemberWork> works) {
        mark(
                DONE,
                new ControllerWork.MarkEtcdBootstrapped(bootstrap.incarnation()),
                works.stream().map(it -> it.stepId("await")).toList(),
                EtcdBootstrap.tolerance(bootstrap.members().size()) + " after this step");
        draft.reached(Milestone.ETCD_DONE, List.of(DONE));
        works.forEach(member ->
                member.firstStartIsOver("the etcd bootstrap has finished", List.of(DONE)));
    }

    private void mark(String id, ControllerWork work, List<String> after, String tolerance) {
        draft.add(
                Step.of(
                                id,
                                work,
                                new Reason(Why.ORDER, "etcd must be bootstrapped only once"),
                                Deadlines.CONTROLLER)
                        .about("", MemberWork.ROLE)
                        .after(after)
                        .withFaultTolerance(tolerance));
    }
}
