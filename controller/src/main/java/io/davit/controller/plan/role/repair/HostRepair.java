package io.davit.controller.plan.role.repair;

import io.davit.controller.model.observed.RoleInventory.Obstacle;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.context.Roles;
import io.davit.controller.plan.host.HostChecks;
import io.davit.controller.plan.role.etcd.MemberRepair;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.plan.step.Milestone;
import io.davit.controller.plan.step.RoleRepair;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Plans the repair of one host. A repair stops a role and, if necessary, sets its data aside. The
 * role's own planner then installs and starts it, as in an apply that sees only this host.
 *
 * <p>Each plan derives the remaining work from the hosts and the cluster's record, so a resumed
 * operation never rebuilds a role twice.
 */
public final class HostRepair {

    private final Roles roles;
    private final PlanContext context;
    private final Intent.Repair repair;
    private final PlanBuilder draft;

    private HostRepair(Roles roles, PlanContext context, Intent.Repair repair, PlanBuilder draft) {
        this.roles = roles;
        this.context = context;
        this.repair = repair;
        this.draft = draft;
    }

    public static void plan(
            Roles roles, PlanContext cluster, Intent.Repair repair, PlanBuilder plan) {
        new HostRepair(roles, cluster, repair, plan).plan();
    }

    private void plan() {
        var host =
                Optional.ofNullable(context.hosts().get(repair.host()))
                        .filter(it -> it.id().equals(repair.hostId()));
        if (host.isEmpty()) {
            draft.block(
                    Blocker.of(
                                    "cannot repair the host: its machine has left the cluster",
                                    "run `davit status` to list the cluster's hosts")
                            .at(repair.host()));
        } else if (!host.get().here()) {
            draft.away(repair.host());
            draft.block(offline(repair.host()));
        } else if (!repair.roles().isEmpty()) {
            planRoles(host.get());
        }
    }

    /** Returns the refusal for a host whose agent is not connected. */
    public static Blocker offline(String host) {
        return Blocker.of(
                        "cannot repair the host: it is offline",
                        "bring the host back online; if it is permanently lost, run `davit replace %s`"
                                .formatted(host))
                .at(host);
    }

    private void planRoles(BoundHost host) {
        var pinned = context.with(InstalledVersions.of(context.spec(), host));
        var checks = new PlanBuilder();
        HostChecks.check(pinned.only(Set.of(host.name())), checks);
        checks.blockers().stream().filter(it -> preventsRepair(it, host)).forEach(draft::block);
        if (draft.blockers().isEmpty()) {
            checks.finish("", 0).warnings().forEach(draft::warn);
            repair.roles().forEach(role -> planRole(pinned, host, role));
            HostChecks.checkRoom(pinned.only(Set.of(host.name())), draft);
        }
        if (!draft.blockers().isEmpty()) {
            // After a controller restart, the operation waits for these hosts to reconnect.
            context.hosts().values().stream()
                    .filter(other -> !other.here() && !other.spec().isOnlyWorker())
                    .forEach(other -> draft.away(other.name()));
        }
    }

    /** Missing data blocks an apply, but it is what a repair is for. */
    private boolean preventsRepair(Blocker blocker, BoundHost host) {
        boolean concerned =
                blocker.role().equals("host")
                        || repair.roles().stream()
                                .anyMatch(it -> it.role().text().equals(blocker.role()));
        return concerned
                && host.inventory(blocker.role()).obstacles().stream()
                        .filter(it -> it.kind() == Obstacle.Kind.DATA_MISSING)
                        .noneMatch(it -> it.why().equals(blocker.cause()));
    }

    private void planRole(PlanContext cluster, BoundHost host, RoleRepair role) {
        switch (role) {
            case RoleRepair.Rejoin rejoin -> new MemberRepair(cluster, draft, host).rejoin(rejoin);
            case RoleRepair.Reinstall reinstall -> {
                var k3s = new K3sReinstall(cluster, draft, host, reinstall);
                if (host.has(Role.ETCD) && hasAllMembersAfterRepair(host)) {
                    // The server's configuration keeps this host among its etcd endpoints.
                    draft.reached(Milestone.MEMBERS_JOINED, List.of());
                }
                k3s.plan(role.role() == Role.WORKER ? roles.workers() : roles.controlPlane());
            }
            case RoleRepair.Restart restart -> {
                var stopped = new ServiceRestart(cluster, draft, host, restart);
                if (role.role() == Role.ETCD) {
                    var after = stopped.stop();
                    new MemberRepair(after, draft, after.host(host.name())).start();
                } else {
                    stopped.restartLoadBalancer(roles.loadBalancers());
                }
            }
        }
    }

    private boolean hasAllMembersAfterRepair(BoundHost host) {
        var members = new TreeSet<>(Set.of(host.name()));
        context.record().etcd().members().forEach(member -> members.add(member.host()));
        return context.complete()
                && List.copyOf(members)
                        .equals(context.hosts(Role.ETCD).stream().map(BoundHost::name).toList());
    }
}
