package io.davit.controller.cluster.change;

import io.davit.controller.cluster.reconcile.PoolJoins;
import io.davit.controller.cluster.reconcile.SpareMachines;
import io.davit.controller.cluster.reconcile.WindowWatch;
import io.davit.controller.fleet.enroll.HostBinding;
import io.davit.controller.fleet.enroll.PoolJoin;
import io.davit.controller.fleet.enroll.PoolMember;
import io.davit.controller.security.audit.Actor;
import io.davit.controller.security.audit.Change;
import io.davit.controller.security.audit.Changes;
import java.time.Instant;

/** What a controller does with nobody typing, one look at a time, for tests of other packages. */
public record Chores(PoolJoins joins, SpareMachines spares, WindowWatch windows) {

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
        windows.look();
        joins.look();
        spares.look();
    }
}
