package io.davit.controller.plan;

import io.davit.common.HostId;
import io.davit.controller.observe.NodeState;
import io.davit.controller.observe.ObservedHost;
import io.davit.controller.observe.RoleInventory.UnitState;
import io.davit.controller.spec.ClusterSpec.HostSpec;
import io.davit.controller.spec.Role;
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
                                        "cannot replace it: the spec has no host of this name",
                                        "check the name, or leave --replace out")
                                .at(name))
                .forEach(draft::block);
    }

    /** Why the machine of this spec host cannot be replaced now. */
    static Optional<Blocker> against(PlanInput input, HostSpec spec) {
        var old = input.bindings().host(spec.name()).flatMap(input.observed()::host);
        if (old.isEmpty()) {
            return blocker(spec, "no machine was bound to it yet", "leave --replace out");
        }
        if (old.get().connected()) {
            return blocker(
                    spec,
                    "its machine (%s) is connected, from %s"
                            .formatted(old.get().hostId(), old.get().peerAddress()),
                    "leave --replace out; or switch that machine off first");
        }
        if (spec.pool().isPresent()) {
            return blocker(
                    spec,
                    "it is a member of pool " + spec.pool().get(),
                    "remove it by name; a new machine joins the pool under its own");
        }
        if (!input.approval().onlyHosts().isEmpty() && !isSilent(input, spec)) {
            return blocker(
                    spec,
                    "only its agent is known to be away: no server says that its kubelet is silent",
                    "start davit-agent there: journalctl -u davit-agent says why it ended");
        }
        if (old.get().enrolment().retired()
                && (spec.isNode() || spec.has(Role.ETCD))
                && input.approval().restore().isEmpty() // nothing else may happen in one
                && !isOnlyServer(input, spec) // somebody has to be up to change what it knows
                && !rotates(input, spec)) {
            return blocker(
                    spec,
                    "its machine was evicted, and still knows " + known(spec),
                    "add --rotate-credentials, for which " + restarting(spec));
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
        return Optional.of(Blocker.of("cannot replace it: " + cause, remedy).at(spec.name()));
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
                "%s: machine %s takes the place of %s. %sThe old one is retired%s"
                        .formatted(
                                spec.name(),
                                next.hostId(),
                                old,
                                leftOpen(spec, closing(input, spec, evicted)),
                                Removals.afterwards(evicted || !spec.isOnlyWorker())));
    }

    private static String known(HostSpec spec) {
        String ofApi = spec.has(Role.ETCD) ? "all that the cluster's API held, " : "";
        if (spec.has(Role.CONTROL_PLANE)) {
            return ofApi + "the cluster's tokens and has a certificate for etcd";
        }
        return spec.has(Role.ETCD)
                ? ofApi
                        + (spec.has(Role.WORKER) ? "the agent token " : "")
                        + "and has certificates for etcd"
                : "the agent token";
    }

    private static String restarting(HostSpec spec) {
        return spec.has(Role.CONTROL_PLANE) || spec.has(Role.ETCD)
                ? "every etcd member, server and worker restarts"
                : "every server and worker restarts k3s";
    }

    /** How what the old machine knows becomes useless. */
    private static String closing(PlanInput input, HostSpec spec, boolean evicted) {
        if (rotates(input, spec)) {
            return "the cluster's credentials change now";
        }
        String how = input.approval().restore().isPresent() ? "afterwards apply with" : "add";
        return (evicted
                        ? "the next apply changes the cluster's credentials"
                        : how + " --rotate-credentials")
                + ", for which "
                + restarting(spec);
    }

    private static String leftOpen(HostSpec spec, String closing) {
        if (!spec.isNode() && !spec.has(Role.ETCD)) {
            return "Make sure that the old machine is off: it may answer for the endpoint's"
                    + " address. ";
        }
        return (spec.isNode() ? "Its Pods are started anew: make" : "Make")
                + " sure that the old machine is off. Unless its disk was erased it still knows %s: %s. "
                        .formatted(known(spec), closing)
                + (spec.isNode()
                        ? "Its kubelet's certificate is good for the node of this name, for up to a"
                                + " year: if a stranger has it, give the new machine another name"
                                + " instead. "
                        : "")
                + (spec.has(Role.CONTROL_PLANE)
                        ? "It also has the keys of k3s' own authorities, which cannot be changed"
                                + " yet. "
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
