package io.davit.controller.plan.role.etcd;

import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.context.PlanInput;
import io.davit.controller.plan.context.Roles.EtcdPlanner;
import io.davit.controller.plan.host.HostWork;
import io.davit.controller.plan.membership.Removals;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.EtcdState.Bootstrapped;
import io.davit.controller.plan.step.Intent;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Plans etcd members: how they come up for the first time ({@link BringUp}), and how they are kept,
 * join and leave from then on ({@link Established}).
 */
public final class EtcdRole implements EtcdPlanner {

    @Override
    public void plan(PlanContext context, PlanBuilder draft) {
        int members = context.hosts(Role.ETCD).size();
        if (members % 2 == 0) {
            draft.warn(
                    "an even number of etcd members adds no fault tolerance: of %d members %s can fail, the same as with %d; with %d members, %d can fail"
                            .formatted(
                                    members,
                                    members == 2 ? "none" : members / 2 - 1,
                                    members - 1,
                                    members + 1,
                                    members / 2));
        }
        if (context.record().etcd() instanceof Bootstrapped etcd) {
            new Established(context, draft, etcd).plan();
        } else {
            new BringUp(context, draft).plan();
        }
    }

    @Override
    public void leave(PlanContext context, PlanBuilder draft) {
        if (context.record().etcd() instanceof Bootstrapped etcd) {
            new Established(context, draft, etcd).leave();
        }
        context.hosts().values().stream()
                .filter(host -> isLeft(context, draft, host))
                .forEach(host ->
                        Removals.removeRole(draft, host, Role.ETCD, context.approval(), List.of()));
    }

    @Override
    public void defragment(PlanInput input, Intent.DefragmentEtcd wanted, PlanBuilder plan) {
        Defragmentation.plan(input, wanted, plan);
    }

    /** The host stays, and has what it had as a member. */
    private static boolean isLeft(PlanContext context, PlanBuilder draft, BoundHost host) {
        return host.here()
                && !host.has(Role.ETCD)
                && host.inventory(MemberWork.ROLE).installed()
                && !Removals.isStillMember(context, draft, host);
    }

    @Override
    public List<String> takeNext(PlanContext context, PlanBuilder draft) {
        var ids = new ArrayList<String>();
        for (BoundHost host : knowing(context).toList()) {
            var work = new HostWork(context, draft, host, MemberWork.ROLE);
            work.nextCertificate(MemberWork.SERVER, MemberWork.server(context, host), ids)
                    .ifPresent(ids::add);
            work.nextCertificate(MemberWork.PEER, MemberWork.peer(context, host), ids)
                    .ifPresent(ids::add);
        }
        return ids;
    }

    @Override
    public Bootstrapped restored(PlanContext context, Intent.Restore snapshot) {
        return RestoredMembers.of(context, snapshot);
    }

    @Override
    public List<String> makeData(
            PlanContext context, Bootstrapped next, Intent.Restore snapshot, PlanBuilder draft) {
        return RestoredMembers.makeData(context, next, snapshot, draft);
    }

    /** Who leaves serves until its turn comes, but for who was given up and is back. */
    private static Stream<BoundHost> knowing(PlanContext context) {
        return Stream.concat(
                        context.hosts().values().stream(),
                        context.leaving().values().stream()
                                .filter(host ->
                                        !context.material()
                                                .serverCredentials()
                                                .isWithout(host.id())))
                .filter(BoundHost::here)
                .filter(host -> host.has(Role.ETCD) || context.record().etcd().isMember(host.id()));
    }
}
