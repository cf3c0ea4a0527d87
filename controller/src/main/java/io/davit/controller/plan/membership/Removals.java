package io.davit.controller.plan.membership;

import io.davit.controller.model.observed.RoleInventory.UnitState;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.LostRoles;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.context.Roles;
import io.davit.controller.plan.context.StepIds;
import io.davit.controller.plan.material.Ref;
import io.davit.controller.plan.rotation.Rotation;
import io.davit.controller.plan.rotation.ServerRotation;
import io.davit.controller.plan.step.AgentWork.Disposal;
import io.davit.controller.plan.step.AgentWork.EnsureService;
import io.davit.controller.plan.step.AgentWork.RemoveRole;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.ControllerWork.EndBinding;
import io.davit.controller.plan.step.ControllerWork.MayLeave;
import io.davit.controller.plan.step.ControllerWork.Parting;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.Effect;
import io.davit.controller.plan.step.FirstServer;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.plan.step.Milestone;
import io.davit.controller.plan.step.Plan;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import io.davit.controller.plan.step.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Plans the hosts that are bound and in the spec no more, and the {@link LostRoles} of others.
 *
 * <ol>
 *   <li>A load balancer that leaves lets go of the virtual IP before those that stay are told to
 *       forget it: a keepalived that nobody talks to any more would take the address too.
 *   <li>A server that leaves is asked about first (the guard), then forgotten by every load
 *       balancer.
 *   <li>A node is cordoned and drained; then its unit stops.
 *   <li>Members of etcd leave it, once no server asks them any more ({@link Roles.EtcdPlanner}).
 *   <li>The host's roles go, the last one first, each by a step that names the HostId. That ends
 *       every container, also those that a dead kubelet has left running.
 *   <li>Its Node object and password go: only now may Kubernetes start elsewhere what ran there.
 *   <li>The binding ends, and the host is free.
 * </ol>
 *
 * What leaves waits for what comes: new workers are Ready, and everybody has moved to a new
 * endpoint, before anything is taken away. A host that cannot be reached goes only where a person
 * has named or evicted it: what it knew changes ({@link Rotation}, {@link ServerRotation}), then
 * its node goes, and the host is retired.
 */
public final class Removals {

    private static final String WIPED =
            " and cannot rejoin a cluster. If its agent reconnects, Davit removes the worker role"
                + " and the K3s data from it without asking again. Local volumes stay on its disk.";

    private static final String LEFT =
            " and cannot rejoin a cluster. The controller no longer manages it, so its services"
                    + " keep running until you power it off.";

    private final PlanContext context;
    private final PlanBuilder draft;
    private final Nodes nodes;

    public Removals(PlanContext context, PlanBuilder draft) {
        this.context = context;
        this.draft = draft;
        this.nodes = new Nodes(context, draft);
    }

    /** What becomes of a host that was given up: only a worker is wiped, unless it was evicted. */
    static String afterwards(boolean left) {
        return left ? LEFT : WIPED;
    }

    /** The id of the guard's step for a server that leaves. */
    public static String guardStep(String host) {
        return host + "/control-plane/may-leave";
    }

    /** The id of the step by which a load balancer that leaves lets go of the virtual IP. */
    public static String releaseStep(String host) {
        return host + "/load-balancer/service.keepalived";
    }

    /** The id of the step after which a host is no member of etcd. */
    public static String leftEtcdStep(String host) {
        return host + "/etcd/left";
    }

    /** It may have a vote in etcd, and this plan does not end that. */
    public static boolean isStillMember(PlanContext context, PlanBuilder draft, BoundHost host) {
        return context.record().etcd().isMember(host.id()) && !draft.has(leftEtcdStep(host.name()));
    }

    /** Why hosts cannot leave now, and who they are; nothing is drafted for them otherwise. */
    public void check() {
        for (BoundHost host : context.leaving().values()) {
            boolean givenUp = context.isForceRemoved(host);
            String uid =
                    host.isNode() ? context.node(host.name()).map(n -> n.uid()).orElse("") : "";
            draft.remove(removal(host, uid, givenUp));
            if (!host.here()) {
                away(host, givenUp);
            }
        }
        context.departing().flatMap(host -> whyItWaits(host).stream()).forEach(draft::postpone);
        context.approval().unreachableHosts().forEach(this::checkGivenUp);
        LostRoles.check(context, draft);
        oneBalancerStays();
    }

    private void checkGivenUp(String name) {
        if (context.spec().host(name).isPresent()) {
            draft.block(
                    Blocker.of(
                                    "--unreachable names this host, but the plan does not remove a"
                                            + " host with this name",
                                    "omit --unreachable, or remove the host from the spec")
                            .at(name));
        } else if (!context.leaving().containsKey(name)) {
            // an operation that gave it up finds it so when it plans for the last time
            draft.warn(
                    name
                            + ": --unreachable names this host, but the cluster has no host with"
                            + " this name");
        } else if (context.leaving().get(name) instanceof BoundHost host && host.here()) {
            draft.warn(
                    name
                            + ": the host is online and is removed normally; --unreachable is not"
                            + " needed");
        }
    }

    /** Before the first server was done nobody ever joined. */
    private boolean anyNodes() {
        return context.record().firstServer() instanceof FirstServer.Started;
    }

    /** Something has to be mended before it can go. */
    private boolean waits(BoundHost host) {
        return whyItWaits(host).isPresent();
    }

    private Optional<Blocker> whyItWaits(BoundHost host) {
        if (context.isNodeToGo(host) && anyNodes() && nodes.nobodyCanAct()) {
            return Optional.of(withoutServer(host));
        }
        return host.isServerNow() ? clientsWouldStay(host) : Optional.empty();
    }

    private Blocker withoutServer(BoundHost host) {
        var servers = context.hosts(Role.CONTROL_PLANE);
        if (!servers.isEmpty() && servers.stream().noneMatch(BoundHost::here)) {
            return servers.getFirst()
                    .missed(
                            Role.CONTROL_PLANE,
                            "the host is offline, and deleting the node of %s requires a running server"
                                    .formatted(host.name()));
        }
        return Blocker.of(
                        "cannot remove the host now: no remaining control-plane host can identify"
                                + " its node",
                        remedyWithoutServer(host))
                .at(host.name());
    }

    /**
     * None where a server, or a member of etcd that it may lack, comes up in this plan: the next
     * one goes on.
     */
    private String remedyWithoutServer(BoundHost host) {
        boolean memberStarts =
                context.here(Role.ETCD).stream()
                        .flatMap(it -> it.inventory(Role.ETCD.text()).unit("etcd").stream())
                        .anyMatch(unit -> !unit.running());
        if (context.isServerComing() || memberStarts) {
            return "";
        }
        return "repair the control plane first (see `davit status`): "
                + (context.hosts().containsKey(host.name())
                        ? "restore this host's roles in the spec and apply, then remove them again"
                        : "put this host back into the spec and apply, then remove it again")
                + "; if the control plane is healthy, run `davit agents upgrade`";
    }

    /** Load balancers that nobody reaches bring clients to the servers that they know. */
    private Optional<Blocker> clientsWouldStay(BoundHost server) {
        var balancers = context.hosts(Role.LOAD_BALANCER);
        if (balancers.isEmpty() || balancers.stream().anyMatch(BoundHost::here)) {
            return Optional.empty();
        }
        return Optional.of(
                balancers
                        .getFirst()
                        .missed(
                                Role.LOAD_BALANCER,
                                "the load balancer is offline and would keep sending clients to %s, so that server cannot be removed now"
                                        .formatted(server.name())));
    }

    private void away(BoundHost host, boolean givenUp) {
        draft.away(host.name());
        if (!givenUp) {
            block(
                    host,
                    "the host is offline, so Davit cannot uninstall anything from it",
                    "bring the host back online; if it is permanently lost, force-remove it with"
                            + " --unreachable "
                            + host.name());
            return;
        }
        boolean wiped = host.spec().isOnlyWorker() && !host.isEvicted();
        draft.warn(
                host.name()
                        + ": the host is offline and is force-removed. "
                        + whatItHad(host)
                        + " The host is retired"
                        + afterwards(!wiped));
    }

    private static String whatItHad(BoundHost host) {
        var had = new ArrayList<String>();
        if (host.isNode()) {
            had.add(
                    "Its Pods start on other nodes but may also still be running on the offline"
                            + " machine: make sure that the machine is powered off.");
        }
        if (host.has(Role.ETCD) && !host.has(Role.CONTROL_PLANE)) {
            had.add(
                    "Davit rotates the etcd CAs because the host had access to them: every etcd"
                            + " member and control-plane host restarts. Its disk still contains all"
                            + " Kubernetes API data: make sure that the machine is powered off.");
        }
        if (host.has(Role.CONTROL_PLANE)) {
            had.add(
                    "Davit rotates the K3s tokens and the etcd CAs because the host had access to"
                        + " them: every etcd member, control-plane host and worker restarts. The"
                        + " host also has the keys of the K3s CAs, which Davit cannot rotate:"
                        + " anyone with these keys can become an admin of this cluster.");
        } else if (host.has(Role.WORKER)) {
            had.add(
                    "Davit rotates the K3s agent token because the host has a copy: K3s restarts on"
                            + " every control-plane host and worker. The host's kubelet certificate"
                            + " stays valid until it expires.");
        }
        if (host.has(Role.LOAD_BALANCER)) {
            had.add(
                    "While the machine runs, it may still answer on the endpoint address: make sure"
                            + " that the machine is powered off.");
        }
        return String.join(" ", had);
    }

    /** With a virtual IP, one that is up must stay and take it over from those that are up. */
    private void oneBalancerStays() {
        var leaving = context.leaving(Role.LOAD_BALANCER).stream().filter(BoundHost::here).toList();
        if (leaving.isEmpty() || context.spec().endpoint().virtualIp().isEmpty()) {
            return;
        }
        boolean stays =
                context.here(Role.LOAD_BALANCER).stream()
                        .anyMatch(host ->
                                context.record()
                                        .hasJoined(
                                                Role.LOAD_BALANCER.text(), host.name(), host.id()));
        if (!stays) {
            block(
                    leaving.getFirst(),
                    "no remaining load balancer is running to take over the virtual IP",
                    "add the new load balancers and apply, then remove the old ones in a second"
                            + " apply");
        }
    }

    static Plan.Removal removal(BoundHost host, String nodeUid, boolean givenUp) {
        return new Plan.Removal(
                host.name(),
                host.id(),
                host.spec().roles().stream().map(Role::text).toList(),
                nodeUid,
                givenUp);
    }

    private void block(BoundHost host, String cause, String remedy) {
        String what =
                context.hosts().containsKey(host.name())
                        ? "remove the host's role"
                        : "remove the host";
        draft.block(Blocker.of("cannot %s: %s".formatted(what, cause), remedy).at(host.name()));
    }

    /** Before k3s starts on machines that took the places of others. */
    public void forgetReplaced() {
        nodes.forgetReplaced();
    }

    /** Before the load balancers that stay are configured. */
    public void releaseVirtualIp() {
        for (BoundHost host : context.leaving(Role.LOAD_BALANCER)) {
            stop(host, Role.LOAD_BALANCER, "keepalived", List.of());
        }
    }

    /** After what comes is up, and before load balancers forget servers. */
    public void askGuard() {
        for (BoundHost host : context.leaving(Role.CONTROL_PLANE)) {
            if (host.isServerNow() && !waits(host)) {
                draft.add(
                        Step.of(
                                        guardStep(host.name()),
                                        new MayLeave(host.name(), host.id()),
                                        new Reason(
                                                Why.ORDER,
                                                "one of the remaining servers must be ready"),
                                        Deadlines.CONTROLLER)
                                .about(host.name(), Role.CONTROL_PLANE.text())
                                .after(whatComes()));
            }
        }
    }

    private List<String> whatComes() {
        var ids = new ArrayList<>(draft.after(Milestone.ENDPOINT_SETTLED));
        ids.addAll(draft.after(Milestone.WORKERS_SETTLED));
        return ids;
    }

    /** What runs on hosts that were not given up goes elsewhere, and their k3s stops. */
    public void empty() {
        nodes.label();
        nodes.uncordonReturned();
        context.departing()
                .filter(host -> context.isNodeToGo(host) && host.here() && !waits(host))
                .forEach(this::empty);
    }

    private void empty(BoundHost host) {
        if (host.hasK3s()) {
            nodes.empty(host, whatComes());
        }
        stop(host, Role.CONTROL_PLANE, "k3s", draft.after(Milestone.BACKENDS_FORGOTTEN));
        stop(host, Role.WORKER, "k3s-agent", List.of());
    }

    /** A node goes from a host that is to be another one; false where it cannot now. */
    boolean endNode(BoundHost lost) {
        if (!lost.here() || waits(lost)) {
            return false;
        }
        empty(lost);
        end(lost, lost.k3sRole());
        return true;
    }

    private void end(BoundHost lost, Role role) {
        removeRole(lost, role);
        if (role == lost.k3sRole() && context.isNodeToGo(lost)) {
            nodes.delete(lost, List.of());
        }
        LostRoles.note(draft, lost, role);
    }

    /** Everything else of them. */
    public void remove() {
        context.losing().values().stream()
                .filter(lost -> lost.here() && !waits(lost))
                .forEach(lost -> lost.spec().roles().reversed().forEach(role -> end(lost, role)));
        context.leaving().values().stream()
                .filter(host -> !context.isForceRemoved(host) && !waits(host))
                .forEach(host -> remove(host, List.of()));
    }

    /** Those that were given up, once what they knew is worth nothing. */
    public void forgetGivenUp() {
        context.leaving().values().stream()
                .filter(host -> context.isForceRemoved(host) && !waits(host))
                .filter(host -> !Rotation.holdsBack(context, host))
                .filter(host -> !ServerRotation.holdsBack(context, host))
                .forEach(host -> remove(host, rotated()));
    }

    private void remove(BoundHost host, List<String> after) {
        if (isStillMember(context, draft, host)) {
            return;
        }
        for (Role role : List.of(Role.values()).reversed()) {
            removeRole(host, role); // also one that it had lost, and not all of it is gone
        }
        if (host.isNode()) {
            nodes.delete(host, after);
        }
        endBinding(draft, host, Disposal.DESTROY, after);
    }

    /** As long as a server takes what a host knows, it could join again. */
    private List<String> rotated() {
        var after = new ArrayList<>(draft.after(Milestone.ENDPOINT_SETTLED));
        if (draft.has(ServerRotation.END)) {
            after.add(ServerRotation.END);
        }
        return after;
    }

    private void stop(BoundHost host, Role role, String unit, List<String> after) {
        if (host.here()) {
            stop(draft, host, role, unit, "", after);
        }
    }

    /**
     * Drafts the end of a unit that runs, or would at the next boot.
     *
     * @param note what left the spec, if that is not the host
     */
    public static void stop(
            PlanBuilder draft,
            BoundHost host,
            Role role,
            String unit,
            String note,
            List<String> after) {
        if (host.inventory(role.text()).unit(unit).filter(UnitState::isWanted).isPresent()) {
            draft.add(
                    Step.of(
                                    host.name() + "/" + role.text() + "/service." + unit,
                                    EnsureService.stopped(unit),
                                    new Reason(Why.LEFT_SPEC, note),
                                    Deadlines.SERVICE)
                            .on(host, role.text())
                            .after(after)
                            .with(Effect.STOP));
        }
    }

    private void removeRole(BoundHost host, Role role) {
        if (host.here() && host.inventory(role.text()).installed()) {
            removeRole(
                    draft,
                    host,
                    role,
                    context.approval(),
                    role == Role.LOAD_BALANCER ? whatComes() : List.of());
        }
    }

    /** Drafts the end of a role on a host; the id of the step. */
    public static String removeRole(
            PlanBuilder draft, BoundHost host, Role role, Approval approval, List<String> after) {
        String id = host.name() + "/" + role.text() + "/remove";
        draft.add(
                Step.of(
                                id,
                                new RemoveRole(
                                        new Ref.Known(host.id().value()),
                                        approval.keepsData() ? Disposal.KEEP : Disposal.DESTROY,
                                        approval.intent() instanceof Intent.TakeDown,
                                        approval.eraseVolumes()
                                                && Plan.Removal.runsK3s(role.text())),
                                new Reason(Why.LEFT_SPEC, ""),
                                Deadlines.REMOVE)
                        .on(host, role.text())
                        .after(after)
                        .with(Effect.DESTROY));
        return id;
    }

    /** How a host leaves whose data end so. */
    static Parting parting(BoundHost host, Disposal data) {
        if (host.here()) {
            return Parting.FREE;
        }
        return data == Disposal.DESTROY && host.spec().isOnlyWorker()
                ? Parting.RETIRED_TO_WIPE
                : Parting.RETIRED;
    }

    static String endBinding(PlanBuilder draft, BoundHost host, Disposal data, List<String> after) {
        String id = StepIds.unbind(host.name());
        draft.add(
                Step.of(
                                id,
                                new EndBinding(
                                        host.name(),
                                        new Ref.Known(host.id().value()),
                                        parting(host, data)),
                                new Reason(Why.LEFT_SPEC, ""),
                                Deadlines.CONTROLLER)
                        .about(host.name(), "host")
                        .after(after));
        return id;
    }
}
