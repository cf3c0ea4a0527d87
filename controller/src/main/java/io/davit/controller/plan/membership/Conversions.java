package io.davit.controller.plan.membership;

import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.LostRoles;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.context.RolePlanner;
import io.davit.controller.plan.context.Roles;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.FirstServer;
import io.davit.controller.plan.step.Milestone;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Plans workers that become servers, and servers that become workers. Both are k3s with the same
 * files, data and ports, so that a host cannot be one while it is the other; and Kubernetes knows a
 * node by a password, which goes with the files. So the host leaves as the one, its Node object
 * with it, and then joins as the other.
 *
 * <ol>
 *   <li>Until its turn comes, such a host counts as no node at all ({@link #before}).
 *   <li>Workers become servers when all that comes is up, and before any server leaves.
 *   <li>Servers become workers when no load balancer knows them any more, and before any other
 *       worker leaves.
 * </ol>
 */
public final class Conversions {

    private final Roles roles;
    private final PlanBuilder draft;

    public Conversions(Roles roles, PlanBuilder draft) {
        this.roles = roles;
        this.draft = draft;
    }

    /**
     * In which hosts that are to become another kind of node are none. While a snapshot's data come
     * back nobody becomes anything else, or loses a role.
     */
    public static PlanContext before(PlanContext context) {
        var hosts = new TreeMap<>(context.hosts());
        for (BoundHost lost : context.losing().values()) {
            hosts.computeIfPresent(
                    lost.name(), (_, host) -> isOther(lost, host) ? withoutK3s(host) : host);
        }
        return context.with(hosts, context.isRestoring() ? Map.of() : context.losing());
    }

    /** What it was is there, or may be; what it is to be was not begun. */
    private static boolean isOther(BoundHost lost, BoundHost host) {
        return lost.isNode() && host.isNode() && !host.inventory(host.k3sRole().text()).installed();
    }

    private static BoundHost withoutK3s(BoundHost host) {
        var others = new ArrayList<>(host.spec().roles());
        others.removeAll(List.of(Role.CONTROL_PLANE, Role.WORKER));
        return LostRoles.on(host, others);
    }

    /** All servers are to be such hosts: workers find nobody who lets them join before. */
    public static boolean areAllServers(PlanContext context) {
        return context.hosts(Role.CONTROL_PLANE).isEmpty();
    }

    /**
     * Before the first server was done nobody ever joined: what was put on a host goes at once, and
     * it is like any other. The context in which that is so.
     */
    public PlanContext beforeAnybodyJoined(PlanContext context) {
        return context.record().firstServer() instanceof FirstServer.Started
                ? context
                : end(context, others(context, HostSpec::isNode));
    }

    /** Drafts that they become servers; the context in which they are. */
    public PlanContext toServers(PlanContext context) {
        var names = others(context, host -> host.has(Role.CONTROL_PLANE));
        return join(context, names, roles.controlPlane());
    }

    /** Drafts that they become workers; the context in which they are. */
    public PlanContext toWorkers(PlanContext context) {
        var names = others(context, host -> host.isNode() && !host.has(Role.CONTROL_PLANE));
        return join(context, names, roles.workers());
    }

    /** Names of those that wait to become such a node. */
    private static SortedSet<String> others(PlanContext context, Predicate<HostSpec> wanted) {
        return context.losing().values().stream()
                .filter(context::isNodeToGo)
                .map(BoundHost::name)
                .filter(name -> context.spec().host(name).filter(wanted).isPresent())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Drafts the end of what they were, and leaves out of them who has to wait. */
    private PlanContext end(PlanContext context, Set<String> names) {
        var removals = new Removals(context, draft);
        names.removeIf(name -> !removals.endNode(lost(context, name)));
        return after(context, names);
    }

    private static BoundHost lost(PlanContext context, String name) {
        return Optional.ofNullable(context.losing().get(name)).orElseThrow();
    }

    private PlanContext join(PlanContext before, Set<String> names, RolePlanner role) {
        var context = end(before, names);
        if (names.isEmpty()) {
            return context;
        }
        var settled = new ArrayList<>(draft.after(Milestone.WORKERS_SETTLED));
        role.plan(context.only(names), draft);
        draft.after(Milestone.WORKERS_SETTLED).stream()
                .filter(id -> !settled.contains(id))
                .forEach(settled::add);
        draft.reached(Milestone.WORKERS_SETTLED, settled);
        return context;
    }

    /** As it will be when nothing is left of what they were. */
    private static PlanContext after(PlanContext context, Set<String> names) {
        var hosts = new TreeMap<>(context.hosts());
        var losing = new TreeMap<>(context.losing());
        for (String name : names) {
            var host = context.host(name);
            hosts.put(
                    name,
                    new BoundHost(
                            context.spec().host(name).orElseThrow(), withoutK3s(host.observed())));
            var others = new ArrayList<>(lost(context, name).spec().roles());
            others.removeAll(List.of(Role.CONTROL_PLANE, Role.WORKER));
            losing.remove(name);
            if (!others.isEmpty()) {
                losing.put(name, LostRoles.on(host, others));
            }
        }
        return context.with(hosts, losing).withoutNodes(names);
    }

    private static ObservedHost withoutK3s(ObservedHost host) {
        return host.without(Role.CONTROL_PLANE.text()).without(Role.WORKER.text());
    }
}
