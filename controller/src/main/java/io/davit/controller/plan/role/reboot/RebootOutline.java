package io.davit.controller.plan.role.reboot;

import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.rollout.NodeTurn;
import io.davit.controller.plan.step.BoundHost;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;

/** In which order hosts boot, for somebody who has to say yes. */
final class RebootOutline {

    private RebootOutline() {}

    /** Lines; none where nobody boots. */
    static List<String> of(PlanContext context, List<BoundHost> hosts) {
        var lines = new ArrayList<String>();
        var byRole = new LinkedHashMap<Role, List<BoundHost>>();
        hosts.forEach(host ->
                byRole.computeIfAbsent(host.ownRoles().getFirst(), _ -> new ArrayList<>())
                        .add(host));
        byRole.forEach((role, alike) ->
                lines.add("%d. %s".formatted(lines.size() + 1, said(role, alike))));
        if (!hosts.isEmpty()) {
            lines.add(
                    "each host or batch of workers must be healthy again before the next one"
                            + " reboots");
        }
        if (hosts.stream().anyMatch(it -> it.spec().isNode())) {
            lines.add("each node is drained first" + NodeTurn.ruleForReboot(context));
        }
        return lines;
    }

    private static String said(Role role, List<BoundHost> hosts) {
        return switch (role) {
            case ETCD -> "etcd members, one at a time: " + names(hosts);
            case LOAD_BALANCER -> "load balancers, one at a time: " + names(hosts);
            case CONTROL_PLANE -> "servers, one at a time: " + names(hosts);
            case WORKER ->
                    hosts.size() == 1
                            ? "worker " + names(hosts)
                            : "workers: %s first; if it is healthy, then %s"
                                    .formatted(
                                            hosts.getFirst().name(),
                                            names(hosts.subList(1, hosts.size())));
        };
    }

    private static String names(List<BoundHost> hosts) {
        return hosts.stream().map(BoundHost::name).collect(Collectors.joining(", "));
    }
}
