package io.davit.controller.plan.role.loadbalancer;

import io.davit.controller.model.observed.RoleInventory.BackendState;
import io.davit.controller.model.observed.RoleInventory.SlotState;
import io.davit.controller.model.spec.ClusterSpec;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.host.HostWork;
import io.davit.controller.plan.host.ServiceWork;
import io.davit.controller.plan.host.SlotPlace;
import io.davit.controller.plan.material.Content;
import io.davit.controller.plan.material.Material;
import io.davit.controller.plan.membership.Removals;
import io.davit.controller.plan.step.Action;
import io.davit.controller.plan.step.AgentWork.RunAction;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.ProbeCall;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What one load balancer does about servers that leave: it keeps them among its backends beside
 * those that come, until the guard has agreed; then it drains them, and forgets them by a reload.
 * One that has forgotten them never learns of them again.
 */
final class ServerRemoval {

    private static final String ROLE = "load-balancer";

    private final PlanContext context;
    private final PlanBuilder draft;
    private final BoundHost balancer;
    private final List<BoundHost> servers;

    ServerRemoval(PlanContext context, PlanBuilder draft, BoundHost balancer) {
        this.context = context;
        this.draft = draft;
        this.balancer = balancer;
        this.servers = servers(context);
    }

    private static List<BoundHost> servers(PlanContext context) {
        return context.leaving(Role.CONTROL_PLANE).stream().filter(BoundHost::isServerNow).toList();
    }

    /** HAProxy's configuration at first. */
    static String config(PlanContext context, BoundHost balancer, SlotPlace place) {
        var servers = servers(context);
        String then = HaproxyConfig.render(staying(context));
        return servers.isEmpty() || holds(context, balancer, place, then)
                ? then
                : HaproxyConfig.render(with(staying(context), servers));
    }

    /** Nobody is brought to a server that was evicted, though it may keep its place. */
    private static ClusterSpec staying(PlanContext context) {
        return context.spec()
                .withHosts(
                        context.spec().hosts().stream()
                                .filter(host -> !context.host(host.name()).isEvicted())
                                .toList());
    }

    private static boolean holds(
            PlanContext context, BoundHost balancer, SlotPlace place, String text) {
        Optional<String> wanted =
                context.material()
                        .digests(balancer.id(), place.slot(), place.secret(), Content.text(text))
                        .map(Material.SlotDigests::digest);
        return wanted.isPresent()
                && wanted.equals(
                        balancer.inventory(ROLE).slot(place.slot()).map(SlotState::digest));
    }

    /** An operation that stopped has left it so. */
    private boolean drained(BoundHost server) {
        return balancer.inventory(ROLE)
                .loadBalancer()
                .map(state -> state.backends().get(server.name()))
                .filter(BackendState::drained)
                .isPresent();
    }

    private static ClusterSpec with(ClusterSpec spec, List<BoundHost> servers) {
        var hosts = new ArrayList<>(spec.hosts());
        for (BoundHost server : servers) {
            hosts.add(
                    new HostSpec(
                            server.name(),
                            server.address(),
                            List.of(Role.CONTROL_PLANE),
                            Map.of(),
                            List.of()));
        }
        return spec.withHosts(hosts);
    }

    /**
     * Who has come up in this plan may be the only one that is left, and HAProxy finds it later.
     */
    private void awaitNewcomers(HostWork work, List<String> after) {
        for (HostSpec server : staying(context).hosts(Role.CONTROL_PLANE)) {
            String name = server.name();
            if (draft.has(name + "/control-plane/joined")
                    && !draft.has(work.stepId("await." + name))) {
                work.await(
                        "await." + name,
                        List.of(new ProbeCall("lb-backend-up", Map.of("server", name))),
                        Deadlines.HEALTHY,
                        new Reason(
                                Why.NOT_READY,
                                name + " must pass this load balancer's health check"),
                        after);
            }
        }
    }

    /** Drafts it; the ids of the steps after which nobody is brought to those servers any more. */
    List<String> forget(SlotPlace place, String unit) {
        String then = HaproxyConfig.render(staying(context));
        boolean asked =
                servers.stream().allMatch(server -> draft.has(Removals.guardStep(server.name())));
        if (servers.isEmpty() || !asked || holds(context, balancer, place, then)) {
            return List.of();
        }
        var work = new HostWork(context, draft, balancer, ROLE);
        var agreed = servers.stream().map(server -> Removals.guardStep(server.name())).toList();
        awaitNewcomers(work, agreed);
        for (BoundHost server : servers) {
            if (drained(server) && !draft.has(work.stepId("service." + unit))) {
                continue;
            }
            work.action(
                    "drain." + server.name(),
                    new RunAction(Action.LB_DRAIN, Map.of("server", server.name())),
                    new Reason(Why.LEFT_SPEC, server.name()),
                    agreed);
        }
        var reason =
                new Reason(
                        Why.LEFT_SPEC,
                        String.join(", ", servers.stream().map(BoundHost::name).toList()));
        work.fileAfterwards(
                place,
                Content.text(config(context, balancer, place)),
                Content.text(then),
                reason,
                agreed);
        return List.of(ServiceWork.reloadAfterwards(work, unit, List.of(place.slot()), reason));
    }
}
