package io.davit.controller.plan.role.reboot;

import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.BoundHost;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** What is in the way of a reboot, before anything is done for the first one. */
final class RebootRules {

    private RebootRules() {}

    static void check(PlanContext context, List<BoundHost> hosts, PlanBuilder draft) {
        boolean nodes = hosts.stream().anyMatch(host -> host.spec().isNode());
        if (nodes && context.nodes().isEmpty()) {
            draft.block(
                    Blocker.of(
                            "cannot drain nodes: no control-plane host responds",
                            "repair the control plane first (see `davit status`); if it is healthy,"
                                    + " run `davit agents upgrade`"));
        }
        for (Role role : Role.values()) {
            oneAtATime(context, hosts, role, draft);
        }
        reachedByName(context, hosts, draft);
        for (BoundHost host : hosts) {
            for (Role role : host.ownRoles()) {
                alone(context, host, role)
                        .filter(_ -> !context.allowDowntime())
                        .ifPresent(why ->
                                draft.block(
                                        Blocker.of(
                                                        "cannot reboot the host: " + why,
                                                        "accept the downtime with --allow-downtime,"
                                                                + " or omit this host")
                                                .at(host.name(), role.text())));
            }
        }
    }

    /** Without a virtual IP it is somebody else who sends clients to the hosts in front. */
    private static void reachedByName(
            PlanContext context, List<BoundHost> hosts, PlanBuilder draft) {
        var front =
                context.hosts(Role.LOAD_BALANCER).isEmpty()
                        ? Role.CONTROL_PLANE
                        : Role.LOAD_BALANCER;
        var names = hosts.stream().filter(it -> it.has(front)).map(BoundHost::name).toList();
        if (context.spec().endpoint().virtualIp().isEmpty()
                && context.hosts(front).size() > 1
                && !names.isEmpty()) {
            draft.warn(
                    "clients that connect to %s through a DNS name in endpoint.names fail during the reboot, unless they or your own load balancer try another address"
                            .formatted(String.join(", ", names)));
        }
    }

    /** One that is down may be what the last patch day has left, and the next would follow it. */
    private static void oneAtATime(
            PlanContext context, List<BoundHost> hosts, Role role, PlanBuilder draft) {
        Predicate<BoundHost> up = it -> it.here() && new Recovery(context, draft, it).serves(role);
        if (hosts.stream().filter(it -> it.has(role)).noneMatch(up)) {
            return;
        }
        for (BoundHost down : context.hosts(role).stream().filter(up.negate()).toList()) {
            String rule = ", so no other %s host can be rebooted".formatted(role.text());
            if (role == Role.WORKER) {
                draft.warn(
                        "%s %s; if a reboot caused this, other workers may fail in the same way"
                                .formatted(
                                        down.name(), down.here() ? "is unhealthy" : "is offline"));
            } else if (down.here()) {
                draft.block(
                        Blocker.of(
                                        "the host is unhealthy" + rule,
                                        "run `davit why %s` for details; then either run `davit apply` to start the host's services before you reboot, or reboot only this host"
                                                .formatted(down.name()))
                                .at(down.name(), role.text()));
            } else {
                draft.away(down.name());
                draft.block(down.missed(role, "the host is offline" + rule));
            }
        }
    }

    /** What is away while it boots, since no other host stands in for this role. */
    private static Optional<String> alone(PlanContext context, BoundHost host, Role role) {
        long others = context.here(role).stream().filter(it -> !it.equals(host)).count();
        return switch (role) {
            case ETCD ->
                    context.hosts(role).size() < 3
                            ? Optional.of(
                                    "etcd would lose its quorum, and the Kubernetes API would be"
                                            + " unavailable")
                            : Optional.empty();
            case LOAD_BALANCER, CONTROL_PLANE ->
                    others == 0
                            ? Optional.of("no other %s host is online".formatted(role.text()))
                            : Optional.empty();
            case WORKER -> Optional.empty();
        };
    }
}
