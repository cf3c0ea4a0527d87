package io.davit.controller.cluster.change;

import io.davit.controller.cluster.accepted.AcceptedClusters;
import io.davit.controller.cluster.reconcile.ClusterReconciler;
import io.davit.controller.fleet.enroll.HostBinding;
import io.davit.controller.fleet.enroll.PoolJoin;
import io.davit.controller.fleet.enroll.PoolMember;
import io.davit.controller.security.audit.Actor;
import io.davit.controller.security.audit.Change;
import io.davit.controller.security.audit.Changes;
import java.time.Instant;
import java.util.List;

/** What a controller does with nobody typing, one look at a time, for tests of other packages. */
public record Chores(AcceptedClusters clusters, List<ClusterReconciler> reconcilers) {

    /** What enrolment with a pool's token leaves behind. */
    public static void enrol(Changes changes, PoolMember member, Instant now) {
        changes.make(
                new Change(Actor.controller(), "test", "host/" + member.hostId(), ""),
                transaction -> {
                    transaction.add(PoolMember.TABLE, member.id(), member);
                    transaction.add(
                            HostBinding.TABLE,
                            member.hostId().value(),
                            new HostBinding(member.cluster(), member.name()));
                    transaction.add(
                            PoolJoin.TABLE,
                            member.id(),
                            new PoolJoin(member.cluster(), member.name(), 0, now, "", ""));
                    return member;
                });
    }

    public void look() throws InterruptedException {
        for (var reconciler : reconcilers) {
            for (var cluster : clusters.all()) {
                reconciler.reconcile(cluster);
            }
        }
    }
}
