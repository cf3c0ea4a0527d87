package io.davit.controller.plan;

import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.context.PlanInput;
import io.davit.controller.plan.context.StepIds;
import io.davit.controller.plan.step.AgentWork.AwaitHealthy;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.ProbeCall;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import io.davit.controller.plan.step.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Checks the network before hosts get roles, so that a firewall or an address conflict is found
 * early.
 */
final class NetworkChecks {

    private NetworkChecks() {}

    /**
     * Blocks the plan if another machine uses the virtual IP, which would make joins fail at
     * random.
     */
    static void checkVirtualIp(PlanInput input, PlanBuilder draft) {
        input.spec()
                .cluster()
                .endpoint()
                .virtualIp()
                .filter(input.observed().takenAddresses()::contains)
                .ifPresent(address ->
                        draft.block(
                                Blocker.of(
                                        "virtual IP %s is already in use by a machine that is not a"
                                                        .formatted(address)
                                                + " load balancer of this cluster",
                                        "set endpoint.virtualIp to an unused address; to identify the machine, run `ip neigh show %s` on a"
                                                        .formatted(address)
                                                + " load balancer")));
    }

    /**
     * Adds a step that probes the ports of a host's peers. A host that gets a new role probes all
     * its peers; other hosts probe only new etcd members.
     */
    static void probePeers(PlanContext context, PlanBuilder draft) {
        for (BoundHost host : context.touched()) {
            boolean joins =
                    host.ownRoles().stream()
                            .anyMatch(role -> !host.inventory(role.text()).installed());
            var probes = joins ? peers(context, host) : newMembers(context, host);
            if (!probes.isEmpty() && host.here()) {
                draft.add(
                        Step.of(
                                        StepIds.reachPeers(host.name()),
                                        new AwaitHealthy(probes, Duration.ZERO),
                                        new Reason(
                                                Why.NOT_READY,
                                                "the host must be able to reach its peers"),
                                        Deadlines.REACH)
                                .on(host, "host"));
            }
        }
    }

    private static List<ProbeCall> newMembers(PlanContext context, BoundHost host) {
        var probes = new ArrayList<ProbeCall>();
        context.hosts(Role.ETCD).stream()
                .filter(member -> !member.inventory(Role.ETCD.text()).installed())
                .forEach(member -> addMember(probes, host, member));
        return probes;
    }

    private static void addMember(List<ProbeCall> probes, BoundHost host, BoundHost member) {
        if (host.has(Role.ETCD)) {
            addReach(probes, host, member, 2380);
        }
        if (host.has(Role.ETCD) || host.has(Role.CONTROL_PLANE)) {
            addReach(probes, host, member, 2379);
        }
    }

    private static List<ProbeCall> peers(PlanContext context, BoundHost host) {
        var probes = new ArrayList<ProbeCall>();
        context.hosts(Role.ETCD).forEach(member -> addMember(probes, host, member));
        context.leaving(Role.ETCD).stream()
                .filter(BoundHost::here)
                .forEach(member -> addMember(probes, host, member));
        if (host.has(Role.WORKER)) {
            context.hosts(Role.CONTROL_PLANE)
                    .forEach(server -> addReach(probes, host, server, 6443));
        }
        return probes;
    }

    private static void addReach(List<ProbeCall> probes, BoundHost from, BoundHost to, int port) {
        if (!from.name().equals(to.name())) {
            probes.add(
                    new ProbeCall("reaches", Map.of("address", to.address(), "port", "" + port)));
        }
    }
}
