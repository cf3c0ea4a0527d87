package io.davit.controller.plan.role.etcd;

import io.davit.controller.model.observed.RoleInventory.UnitState;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.host.HostWork;
import io.davit.controller.plan.step.AgentWork.Desired;
import io.davit.controller.plan.step.AgentWork.EnsureService;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.Effect;
import io.davit.controller.plan.step.EtcdState.Member;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import io.davit.controller.plan.step.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Members that are wanted no more and rest: a restore has stopped them, and was given up before the
 * snapshot's data counted. The others may be no quorum without them, so they serve once more before
 * they leave. One that is broken is no such: it would start at the next boot.
 */
final class RestingMembers {

    private RestingMembers() {}

    static boolean rests(PlanContext context, Member member) {
        return Membership.hostOf(context, member)
                .filter(host ->
                        host.inventory(MemberWork.ROLE)
                                .dataDirectories()
                                .contains(member.dataDirectory()))
                .flatMap(RestingMembers::unit)
                .filter(unit -> !unit.isWanted())
                .isPresent();
    }

    private static Optional<UnitState> unit(BoundHost host) {
        return host.inventory(MemberWork.ROLE).unit(MemberWork.ROLE);
    }

    /** Drafts that they start as they were started before; the ids of the waits for them. */
    static List<String> start(PlanContext context, PlanBuilder draft, List<Member> leaving) {
        var waits = new ArrayList<String>();
        for (Member member : leaving) {
            if (rests(context, member)) {
                var host = Membership.hostOf(context, member).orElseThrow();
                waits.add(start(context, draft, host));
            }
        }
        return waits;
    }

    private static String start(PlanContext context, PlanBuilder draft, BoundHost host) {
        var work = new HostWork(context, draft, host, MemberWork.ROLE);
        draft.add(
                Step.of(
                                work.stepId("service." + MemberWork.ROLE),
                                new EnsureService(
                                        MemberWork.ROLE,
                                        Desired.RUNNING,
                                        unit(host).orElseThrow().parameters(),
                                        List.of(),
                                        false),
                                new Reason(
                                        Why.NOT_RUNNING,
                                        "etcd needs this member until it has been removed"),
                                Deadlines.SERVICE)
                        .on(host, MemberWork.ROLE)
                        .with(Effect.START));
        work.await(
                "await",
                List.of(NoSpaceAlarm.servingProbe(context)),
                Deadlines.HEALTHY,
                new Reason(Why.NOT_READY, "the member must serve a linearizable read"),
                List.of());
        return work.stepId("await");
    }
}
