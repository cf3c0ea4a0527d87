package io.davit.controller.plan.role.reboot;

import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.context.RolePlanner;
import io.davit.controller.plan.role.BackendDrain;
import io.davit.controller.plan.rollout.TurnGate;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.Intent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Plans that hosts boot anew.
 *
 * <ol>
 *   <li>What an interrupted reboot has left comes first: hosts that are away come back, all that
 *       they run is well, load balancers bring clients to them, and their nodes take Pods. Who else
 *       is to boot is the next plan's.
 *   <li>Then one after another: members of etcd, load balancers, servers; of those alike the one
 *       last that leads etcd or has the virtual IP, which both go over to another as it shuts down.
 *   <li>Workers last: one alone, then a tenth of them at a time, or as many as the spec says. Each
 *       turn passes a {@link TurnGate}.
 *   <li>How one does it: {@link HostReboot}.
 * </ol>
 *
 * It guarantees that nobody begins before all of the host before is well again, and that a host
 * which has booted since it was asked for is not rebooted again.
 */
public final class Reboots implements RolePlanner {

    @Override
    public void plan(PlanContext context, PlanBuilder draft) {
        var owed = new ArrayList<HostReboot>();
        var finished = new HashSet<String>();
        var booted = new ArrayList<HostReboot>();
        for (var boot :
                context.approval().as(Intent.Reboot.class).orElseThrow().boots().entrySet()) {
            var host = Optional.ofNullable(context.hosts().get(boot.getKey()));
            if (host.isEmpty()) {
                draft.block(unknown(context).at(boot.getKey()));
                continue;
            }
            var reboot = new HostReboot(context, draft, host.get(), boot.getValue());
            if (!host.get().here() && boot.getValue().isEmpty()) {
                draft.away(boot.getKey());
                draft.block(
                        Blocker.of(
                                        "cannot reboot the host: it is offline",
                                        "bring the host back online, or omit it")
                                .at(boot.getKey()));
            } else if (reboot.isOwed()) {
                owed.add(reboot);
            } else if (reboot.finish()) {
                finished.add(boot.getKey());
            } else {
                booted.add(reboot);
            }
        }
        if (!endDrains(context, draft, finished) && finished.isEmpty() && !owed.isEmpty()) {
            begin(context, draft, owed, booted.stream().flatMap(it -> it.soak().stream()).toList());
        }
    }

    private static Blocker unknown(PlanContext context) {
        return Blocker.of(
                "cluster %s has no host with this name".formatted(context.spec().name()),
                "run `davit status` to list the cluster's hosts");
    }

    /** Of two servers that are drained at once nobody might be left. */
    private static boolean endDrains(PlanContext context, PlanBuilder draft, Set<String> done) {
        boolean any = false;
        for (BoundHost server : context.here(Role.CONTROL_PLANE)) {
            if (!done.contains(server.name())) {
                var clients = new BackendDrain(context, draft, server.name());
                any |= !clients.endLeftovers(List.of()).isEmpty();
            }
        }
        return any;
    }

    private static void begin(
            PlanContext context, PlanBuilder draft, List<HostReboot> owed, List<String> soaked) {
        var hosts = new ArrayList<>(owed);
        hosts.sort(
                Comparator.comparing((HostReboot it) -> turn(context, it.host()))
                        .thenComparing(it -> !context.isCordonedByUs(it.host()))
                        .thenComparing(it -> !context.upgrade().isCanary(it.host().name())));
        RebootRules.check(context, hosts.stream().map(HostReboot::host).toList(), draft);
        int workers = (int) hosts.stream().filter(it -> isWorker(it.host())).count();
        int together = 1;
        var before = new ArrayList<>(soaked);
        boolean gated = false;
        var batch = new ArrayList<String>();
        int count = 0;
        for (HostReboot reboot : hosts) {
            if (!gated) {
                before.addAll(TurnGate.before(context, draft, reboot.host(), before));
                gated = !context.isCordonedByUs(reboot.host()); // such a one has no checks
            }
            batch.addAll(reboot.begin(before));
            count++;
            if (count == together) {
                before = new ArrayList<>(batch);
                gated = false;
                batch.clear();
                count = 0;
                together = isWorker(reboot.host()) ? context.upgrade().batchOf(workers) : 1;
            }
        }
        var outline =
                new ArrayList<>(
                        RebootOutline.of(context, hosts.stream().map(HostReboot::host).toList()));
        outline.addAll(TurnGate.outline(context, draft.steps()));
        draft.outline(outline);
    }

    static boolean isWorker(BoundHost host) {
        return host.ownRoles().equals(List.of(Role.WORKER));
    }

    /** By its first role; who would have to hand something over goes after those alike. */
    private static int turn(PlanContext context, BoundHost host) {
        boolean holds = context.holdsVirtualIp(host);
        int leads = context.leadsEtcd(host) ? 2 : 0;
        return host.ownRoles().getFirst().ordinal() * 4 + leads + (holds ? 1 : 0);
    }
}
