package io.davit.controller.plan.role.loadbalancer;

import io.davit.common.Cidr;
import io.davit.controller.model.observed.HostFacts.NetworkInterface;
import io.davit.controller.model.observed.RoleInventory.UnitState;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.context.Roles.LoadBalancerPlanner;
import io.davit.controller.plan.host.HostWork;
import io.davit.controller.plan.host.ServiceWork;
import io.davit.controller.plan.host.ServiceWork.Downtime;
import io.davit.controller.plan.host.SlotPlace;
import io.davit.controller.plan.material.Content;
import io.davit.controller.plan.material.MaterialNames;
import io.davit.controller.plan.membership.Removals;
import io.davit.controller.plan.role.HostInterface;
import io.davit.controller.plan.role.Profiles;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.ControllerWork.AwaitVirtualIp;
import io.davit.controller.plan.step.ControllerWork.MarkJoined;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.Milestone;
import io.davit.controller.plan.step.ProbeCall;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import io.davit.controller.plan.step.Step;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Plans load balancers.
 *
 * <ol>
 *   <li>Each is brought up beside etcd, waiting for nobody: it is healthy when HAProxy runs and its
 *       admin socket answers; its backends come up later.
 *   <li>A changed configuration is a reload, never a restart: connections stay.
 *   <li>With a virtual IP keepalived follows, on the interface that has the host's address.
 *   <li>Load balancers are changed one after another, so that one always serves; those that come
 *       start when the others know them, or two would hold the virtual IP.
 *   <li>A virtual IP that leaves the spec is let go when workers have left it.
 *   <li>Servers that leave stay among the backends until the guard has agreed ({@link
 *       ServerRemoval}).
 * </ol>
 */
public final class LoadBalancerRole implements LoadBalancerPlanner {

    private static final String ROLE = "load-balancer";
    private static final String HAPROXY = "haproxy";
    private static final String KEEPALIVED = "keepalived";

    private static final SlotPlace HAPROXY_CONFIG =
            SlotPlace.open("load-balancer.haproxy-config", "0640", "root", "haproxy");
    private static final SlotPlace SERVER_CA =
            SlotPlace.open("load-balancer.server-ca", "0644", "root", "root");
    private static final SlotPlace KEEPALIVED_CONFIG =
            SlotPlace.open("load-balancer.keepalived-config", "0640", "root", "root");
    private static final String CHECK_CLIENT = "load-balancer.check-client";

    /** As the apiserver sees the health check: a user without any right but to ask /readyz. */
    private static final String CHECK_NAME = "davit:lb-check";

    @Override
    public void plan(PlanContext context, PlanBuilder draft) {
        List<String> settled = List.of();
        var waits = new ArrayList<String>();
        var inOrder =
                context.here(Role.LOAD_BALANCER).stream()
                        .sorted(Comparator.comparing(host -> turn(context, host)))
                        .toList();
        for (BoundHost host : inOrder) {
            boolean joined = joined(context, host);
            var last = balance(context, draft, host, joined, settled);
            last.ifPresent(waits::add);
            if (joined && last.isPresent()) {
                settled = List.of(last.get());
            }
        }
        draft.reached(Milestone.ENDPOINT_SETTLED, waits);
        context.spec().endpoint().virtualIp().ifPresent(ip -> oneHolder(context, draft, ip, waits));
    }

    /** Who serves nothing goes first, the holder of the virtual IP last; then those that come. */
    private static int turn(PlanContext context, BoundHost host) {
        if (!joined(context, host)) {
            return 3;
        }
        boolean runs =
                Stream.of(HAPROXY, KEEPALIVED)
                        .limit(context.spec().endpoint().virtualIp().isPresent() ? 2 : 1)
                        .allMatch(unit ->
                                host.inventory(ROLE)
                                        .unit(unit)
                                        .filter(UnitState::active)
                                        .isPresent());
        return !runs ? 0 : context.holdsVirtualIp(host) ? 2 : 1;
    }

    /** After any change there, and while two have it; nobody waits for this. */
    private static void oneHolder(
            PlanContext context, PlanBuilder draft, String virtualIp, List<String> waits) {
        List<String> holders =
                context.here(Role.LOAD_BALANCER).stream()
                        .filter(context::holdsVirtualIp)
                        .map(BoundHost::name)
                        .toList();
        if (!waits.isEmpty() || holders.size() > 1) {
            draft.add(
                    Step.of(
                                    "cluster/virtual-ip",
                                    new AwaitVirtualIp(virtualIp, Deadlines.VIRTUAL_IP),
                                    new Reason(
                                            Why.NOT_READY,
                                            holders.size() > 1
                                                    ? "the virtual IP is on "
                                                            + String.join(" and ", holders)
                                                    : "one load balancer must take the virtual IP"),
                                    Deadlines.VIRTUAL_IP)
                            .after(waits));
        }
    }

    /** Of a restart, which only another text of the unit needs. */
    private static Downtime downtime(PlanContext context) {
        return new Downtime(
                context.here(Role.LOAD_BALANCER).stream().filter(it -> joined(context, it)).count()
                        == 1,
                "the Kubernetes API is unavailable while the only load balancer restarts",
                "no other load balancer is online");
    }

    private static boolean joined(PlanContext context, BoundHost host) {
        return context.record().hasJoined(ROLE, host.name(), host.id());
    }

    /** One host's steps; the id of the wait at their end, if there is anything to do. */
    private static Optional<String> balance(
            PlanContext context,
            PlanBuilder draft,
            BoundHost host,
            boolean joined,
            List<String> after) {
        var work = new HostWork(context, draft, host, ROLE);
        boolean virtual = context.spec().endpoint().virtualIp().isPresent();
        work.prepare();
        work.osPackage(HAPROXY);
        if (virtual) {
            work.osPackage(KEEPALIVED);
        }
        work.file(
                SERVER_CA,
                Content.of(context.secret(MaterialNames.k3sCertificate("server-ca"))),
                true);
        work.certificate(
                CHECK_CLIENT,
                Profiles.of(
                        context,
                        MaterialNames.K3S_CLIENT_ISSUER,
                        CHECK_NAME,
                        List.of(),
                        List.of(),
                        List.of("clientAuth")),
                true);
        work.file(
                HAPROXY_CONFIG,
                Content.text(ServerRemoval.config(context, host, HAPROXY_CONFIG)),
                true);
        var haproxy =
                ServiceWork.reloading(
                        work,
                        HAPROXY,
                        Set.of(SERVER_CA.slot(), CHECK_CLIENT, HAPROXY_CONFIG.slot()));
        var moved = haproxy.draft(joined, downtime(context), after).isPresent();
        if (virtual) {
            moved |= keepalived(context, draft, host, joined, after);
        }
        if (joined && !moved && haproxy.settled()) {
            return Optional.empty();
        }
        work.await(
                "await",
                virtual
                        ? List.of(
                                ProbeCall.of("haproxy-serving"), ProbeCall.of("keepalived-serving"))
                        : List.of(ProbeCall.of("haproxy-serving")),
                Deadlines.HEALTHY,
                new Reason(Why.NOT_READY, "the load balancer must be serving"),
                List.of());
        if (!joined) {
            work.controller(
                    "joined",
                    new MarkJoined(host.name(), host.id(), ROLE),
                    new Reason(Why.ORDER, "first successful start"),
                    List.of());
        }
        return Optional.of(work.stepId("await"));
    }

    @Override
    public void forgetLeavingServers(PlanContext context, PlanBuilder draft) {
        var forgotten = new ArrayList<String>();
        for (BoundHost host : context.here(Role.LOAD_BALANCER)) {
            forgotten.addAll(
                    new ServerRemoval(context, draft, host).forget(HAPROXY_CONFIG, HAPROXY));
        }
        draft.reached(Milestone.BACKENDS_FORGOTTEN, forgotten);
    }

    @Override
    public void releaseFormerAddress(PlanContext context, PlanBuilder draft) {
        if (context.spec().endpoint().virtualIp().isPresent()) {
            return;
        }
        var after = new ArrayList<>(draft.after(Milestone.ENDPOINT_SETTLED));
        after.addAll(draft.after(Milestone.WORKERS_SETTLED));
        for (BoundHost host : context.here(Role.LOAD_BALANCER)) {
            Removals.stop(draft, host, Role.LOAD_BALANCER, KEEPALIVED, "the virtual IP", after);
        }
    }

    private static boolean keepalived(
            PlanContext context,
            PlanBuilder draft,
            BoundHost host,
            boolean joined,
            List<String> after) {
        var card = HostInterface.of(host);
        String virtualIp = context.spec().endpoint().virtualIp().orElseThrow();
        if (card.isEmpty() || !sameNetwork(card.get(), virtualIp)) {
            draft.block(elsewhere(host, card, virtualIp));
            return false;
        }
        var work = new HostWork(context, draft, host, ROLE);
        work.fileAfter(
                KEEPALIVED_CONFIG,
                Content.text(
                        KeepalivedConfig.render(
                                context.spec(),
                                host.spec(),
                                card.get().name(),
                                HostInterface.isAlone(host))),
                context.leaving(Role.LOAD_BALANCER).stream()
                        .map(leaving -> Removals.releaseStep(leaving.name()))
                        .filter(draft::has)
                        .toList());
        return ServiceWork.reloading(work, KEEPALIVED, Set.of(KEEPALIVED_CONFIG.slot()))
                .draft(joined, downtime(context), after)
                .isPresent();
    }

    private static boolean sameNetwork(NetworkInterface card, String virtualIp) {
        return Cidr.parse(card.address() + "/" + card.prefix())
                .filter(network -> network.contains(virtualIp))
                .isPresent();
    }

    private static Blocker elsewhere(
            BoundHost host, Optional<NetworkInterface> card, String virtualIp) {
        return Blocker.of(
                        card.map(i ->
                                        "virtual IP %s is not in the subnet of interface %s (%s/%s)"
                                                .formatted(
                                                        virtualIp,
                                                        i.name(),
                                                        i.address(),
                                                        i.prefix()))
                                .orElse("no network interface has the address " + host.address()),
                        card.isPresent()
                                ? "choose an unused address in that subnet, or remove"
                                        + " endpoint.virtualIp and set endpoint.names to a DNS name"
                                        + " that resolves to the load balancers"
                                : "use an address that is configured on the host itself; a virtual"
                                        + " IP does not work behind NAT")
                .at(host.name(), ROLE);
    }
}
