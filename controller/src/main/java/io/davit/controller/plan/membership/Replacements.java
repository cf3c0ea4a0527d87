package io.davit.controller.plan.membership;

import io.davit.common.HostId;
import io.davit.common.NodeState;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.observed.RoleInventory.UnitState;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.context.PlanInput;
import io.davit.controller.plan.step.Bindings;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.Plan;
import java.util.Optional;

/**
 * Another machine takes a host's place: its name and its address stay, its HostId is another.
 *
 * <ol>
 *   <li>A person says so ({@link Bindings#replaced}); nothing follows from who connects from where.
 *       Only a machine that is away is replaced.
 *   <li>With the spec's acceptance the name is the new machine's, and the old one is retired.
 *   <li>Before k3s starts on the new one, the old one's Node object goes, with its password: K3s
 *       lets nobody else in under that name. Where no server is left to do that, the new one starts
 *       first: a server checks its own password by itself, and then forgets the old one.
 *   <li>As a member of etcd the old one leaves, and the new one joins: to etcd they are two.
 * </ol>
 *
 * No restart is needed. What the old machine knew is told.
 */
final class Replacements {

    private Replacements() {}

    /** Finds names that no host has. */
    static void checkNames(PlanInput input, PlanBuilder draft) {
        input.bindings().replaced().stream()
                .filter(name -> input.spec().cluster().host(name).isEmpty())
                .map(name ->
                        Blocker.of(
                                        "cannot replace the host: the spec has no host with this"
                                                + " name",
                                        "check the name, or omit --replace")
                                .at(name))
                .forEach(draft::block);
    }

    /** Why the machine of this spec host cannot be replaced now. */
    static Optional<Blocker> against(PlanInput input, HostSpec spec) {
        var old = input.bindings().host(spec.name()).flatMap(input.observed()::host);
        if (old.isEmpty()) {
            return blocker(
                    spec, "no machine has been assigned to this host name yet", "omit --replace");
        }
        if (old.get().connected()) {
            return blocker(
                    spec,
                    "its current machine (%s) is still connected from %s"
                            .formatted(old.get().hostId(), old.get().peerAddress()),
                    "omit --replace, or power off that machine first; to rebuild the host on its current machine, run `davit repair %s`"
                            .formatted(spec.name()));
        }
        if (spec.pool().isPresent()) {
            return blocker(
                    spec,
                    "it is a member of pool " + spec.pool().get(),
                    "remove the host from its pool instead; a new machine joins the pool under its"
                            + " own name");
        }
        if (!input.approval().onlyHosts().isEmpty() && !isSilent(input, spec)) {
            return blocker(
                    spec,
                    "its agent is offline, but no server reports that its kubelet has stopped"
                            + " responding, so the machine may still be running",
                    "start davit-agent on the host; `journalctl -u davit-agent` shows why it"
                            + " stopped");
        }
        if (old.get().enrolment().retired()
                && (spec.isNode() || spec.has(Role.ETCD))
                && !input.approval().restoresSnapshot() // nothing else may happen in one
                && !isOnlyServer(input, spec) // somebody has to be up to change what it knows
                && !rotates(input, spec)) {
            return blocker(
                    spec,
                    "its machine was revoked with `davit hosts evict` and still has " + known(spec),
                    "add --rotate-credentials (" + restarting(spec) + ")");
        }
        return Optional.empty();
    }

    /** All that its machine knew changes in this operation. */
    private static boolean rotates(PlanInput input, HostSpec spec) {
        var least = input.approval().leastVersions();
        return least.agentToken() > 0
                && (least.serverCredentials() > 0
                        || spec.roles().stream().noneMatch(Role::knowsServerCredentials));
    }

    /** No other that has come up is here. */
    private static boolean isOnlyServer(PlanInput input, HostSpec spec) {
        return spec.has(Role.CONTROL_PLANE)
                && input.bindings().hosts(input.spec().cluster(), Role.CONTROL_PLANE).stream()
                        .flatMap(id -> input.observed().host(id).stream())
                        .filter(ObservedHost::connected)
                        .noneMatch(host -> hasServed(input, host.hostId()));
    }

    private static boolean hasServed(PlanInput input, HostId host) {
        return input.record().joined().entrySet().stream()
                .anyMatch(it ->
                        it.getKey().startsWith(Role.CONTROL_PLANE.text() + "/")
                                && it.getValue().equals(host));
    }

    /** Kubernetes has heard nothing of it either. That counts where no person has looked. */
    private static boolean isSilent(PlanInput input, HostSpec spec) {
        return input.observed()
                .nodes()
                .filter(all ->
                        !all.containsKey(spec.name())
                                || all.get(spec.name()).ready().equals("Unknown"))
                .isPresent();
    }

    private static Optional<Blocker> blocker(HostSpec spec, String cause, String remedy) {
        return Optional.of(Blocker.of("cannot replace the host: " + cause, remedy).at(spec.name()));
    }

    /** Says who goes, and what that machine knew. */
    static void announce(PlanInput input, HostSpec spec, ObservedHost next, PlanBuilder draft) {
        HostId old = input.bindings().host(spec.name()).orElseThrow();
        var node = input.observed().nodes().map(all -> all.get(spec.name()));
        draft.remove(
                new Plan.Removal(
                        spec.name(),
                        old,
                        spec.roles().stream().map(Role::text).toList(),
                        node.map(NodeState::uid).orElse(""),
                        true));
        boolean evicted = input.observed().host(old).orElseThrow().enrolment().retired();
        draft.warn(
                "%s: machine %s replaces machine %s. %sThe old machine is retired%s"
                        .formatted(
                                spec.name(),
                                next.hostId(),
                                old,
                                leftOpen(spec, closing(input, spec, evicted)),
                                Removals.afterwards(evicted || !spec.isOnlyWorker())));
    }

    private static String known(HostSpec spec) {
        String ofApi = spec.has(Role.ETCD) ? "all Kubernetes API data" : "";
        if (spec.has(Role.CONTROL_PLANE)) {
            return (ofApi.isEmpty() ? "" : ofApi + ", ")
                    + "the cluster's tokens and an etcd certificate";
        }
        return spec.has(Role.ETCD)
                ? ofApi
                        + (spec.has(Role.WORKER) ? ", the agent token" : "")
                        + " and etcd certificates"
                : "the agent token";
    }

    private static String restarting(HostSpec spec) {
        return spec.has(Role.CONTROL_PLANE) || spec.has(Role.ETCD)
                ? "every etcd member, server and worker restarts"
                : "K3s restarts on every server and worker";
    }

    /** How what the old machine knows becomes useless. */
    private static String closing(PlanInput input, HostSpec spec, boolean evicted) {
        if (rotates(input, spec)) {
            return "this operation rotates the cluster's credentials";
        }
        String how = input.approval().restoresSnapshot() ? "afterwards apply with" : "add";
        return (evicted
                        ? "the next apply rotates the cluster's credentials"
                        : how + " --rotate-credentials")
                + " ("
                + restarting(spec)
                + ")";
    }

    private static String leftOpen(HostSpec spec, String closing) {
        if (!spec.isNode() && !spec.has(Role.ETCD)) {
            return "Make sure that the old machine is powered off: it may still answer on the"
                    + " endpoint address. ";
        }
        return (spec.isNode() ? "The host's Pods are re-created: make" : "Make")
                + " sure that the old machine is powered off. Unless its disk was erased, it still has %s: %s. "
                        .formatted(known(spec), closing)
                + (spec.isNode()
                        ? "Its kubelet certificate stays valid for this node name for up to a year:"
                                + " if the machine may be compromised, give the new machine a"
                                + " different name instead. "
                        : "")
                + (spec.has(Role.CONTROL_PLANE)
                        ? "It also has the keys of the K3s CAs, which Davit cannot rotate. "
                        : "");
    }

    /** The Node object under this name is that of a machine which was there before. */
    static boolean isOwed(PlanContext context, BoundHost host) {
        return host.isNode()
                && context.record().wasAnothers(host.k3sRole(), host.name(), host.id())
                // once k3s was started here, the node of that name is its own, with its Pods
                && host.here()
                && host.k3s().filter(UnitState::isWanted).isEmpty();
    }
}
