package io.davit.controller.role.reboot;

import io.davit.controller.plan.Blocker;
import io.davit.controller.plan.BoundHost;
import io.davit.controller.plan.PlanBuilder;
import io.davit.controller.plan.PlanContext;
import io.davit.controller.spec.Role;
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
                            "cannot drain nodes: no control-plane host answers",
                            "repair the control plane first (davit status); if it is healthy, run"
                                    + " davit agents upgrade"));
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
                                                        "cannot reboot it: " + why,
                                                        "accept it with --allow-downtime, or leave"
                                                                + " this host out")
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
                    "clients that come to %s by endpoint.names fail while it boots, unless they try another address or your own load balancer does"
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
            String rule = ", and no other %s host boots meanwhile".formatted(role.text());
            if (role == Role.WORKER) {
                draft.warn(
                        "%s %s: if that is since its reboot, others may follow it"
                                .formatted(
                                        down.name(), down.here() ? "does not serve" : "is away"));
            } else if (down.here()) {
                draft.block(
                        Blocker.of(
                                        "it does not serve" + rule,
                                        "davit why %s tells more; apply first, and it is started; or reboot it alone"
                                                .formatted(down.name()))
                                .at(down.name(), role.text()));
            } else {
                draft.away(down.name());
                draft.block(down.missed(role, "it is away" + rule));
            }
        }
    }

    /** What is away while it boots, since no other host stands in for this role. */
    private static Optional<String> alone(PlanContext context, BoundHost host, Role role) {
        long others = context.here(role).stream().filter(it -> !it.equals(host)).count();
        return switch (role) {
            case ETCD ->
                    context.hosts(role).size() < 3
                            ? Optional.of("etcd has no quorum without it, and the API is away")
                            : Optional.empty();
            case LOAD_BALANCER, CONTROL_PLANE ->
                    others == 0
                            ? Optional.of("no other %s host is here".formatted(role.text()))
                            : Optional.empty();
            case WORKER -> Optional.empty();
        };
    }
}
