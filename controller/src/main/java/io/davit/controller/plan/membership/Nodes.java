package io.davit.controller.plan.membership;

import io.davit.common.LabelsAndTaints;
import io.davit.common.NodeState;
import io.davit.controller.model.observed.RoleInventory.UnitState;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.host.NodeAction;
import io.davit.controller.plan.step.Action;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.Effect;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import io.davit.controller.plan.step.Step;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Drafts what is done to Node objects. A server does it, in the queue of the host whose node it is;
 * each action names the node's UID, and that is compared once more when it acts.
 */
public final class Nodes {

    /** What every drain destroys. */
    public static final String DRAIN_LOSS =
            "data in the Pods' emptyDir and generic ephemeral volumes is lost";

    private static final String ROLE = Role.CONTROL_PLANE.text();

    private final PlanContext context;
    private final PlanBuilder draft;
    private final List<BoundHost> running;
    private final List<BoundHost> servers;
    private int next;

    Nodes(PlanContext context, PlanBuilder draft) {
        this.context = context;
        this.draft = draft;
        this.running = context.here(Role.CONTROL_PLANE).stream().filter(Nodes::runs).toList();
        this.servers = running.isEmpty() ? others(context) : running;
    }

    /** Adds the steps that set the labels and taints of the nodes that the plan may change. */
    public static void label(PlanContext context, PlanBuilder draft) {
        new Nodes(context, draft).label();
    }

    /** Those that will run by then; where none will, those that do until they leave. */
    private static List<BoundHost> others(PlanContext context) {
        var coming = context.here(Role.CONTROL_PLANE);
        return coming.isEmpty()
                ? context.leaving(Role.CONTROL_PLANE).stream()
                        .filter(host -> host.here() && runs(host))
                        .toList()
                : coming;
    }

    private static boolean runs(BoundHost server) {
        return server.inventory(ROLE).unit("k3s").map(UnitState::active).orElse(false);
    }

    /** A server that can act; they take turns. */
    private Optional<BoundHost> server() {
        return servers.isEmpty()
                ? Optional.empty()
                : Optional.of(servers.get(next++ % servers.size()));
    }

    /** Takes away what marks a node of the spec as one that leaves. */
    void uncordonReturned() {
        for (BoundHost host : context.touched()) {
            if (host.isNode()
                    && context.isCordonedByUs(host)
                    && !draft.has(host.name() + "/node/uncordon")) {
                var by = Map.of("by", context.spec().name());
                var reason = new Reason(Why.DIFFERS, "the node stays in the cluster");
                server().ifPresent(server ->
                        draft.add(
                                action(host, server, Action.NODE_UNCORDON, by, reason, List.of())));
            }
        }
    }

    /**
     * Labels and taints, through the API: k3s heeds those of its configuration only while a node
     * registers. A node that is only about to register is marked when it is Ready.
     */
    void label() {
        for (BoundHost host : context.touched()) {
            if (host.here() && host.isNode()) {
                label(host);
            }
        }
    }

    private void label(BoundHost host) {
        var wanted = host.spec().labelsAndTaints();
        var node = context.node(host.name());
        var awaited = awaited(host);
        if (node.isPresent()
                ? node.get().labelsAndTaints().equals(wanted.digest())
                : awaited.isEmpty() || wanted.equals(LabelsAndTaints.NONE)) {
            return;
        }
        labeller(host)
                .ifPresent(server -> {
                    draft.add(
                            action(
                                    host,
                                    server,
                                    Action.NODE_LABEL,
                                    Map.of("labels-and-taints", wanted.text()),
                                    // before there is a node nothing can differ
                                    new Reason(
                                            node.isPresent() ? Why.DIFFERS : Why.ORDER,
                                            said(wanted)),
                                    awaited));
                });
    }

    private static String said(LabelsAndTaints wanted) {
        String[] halves = wanted.text().split(";", -1);
        return "labels: %s; taints: %s"
                .formatted(
                        halves[0].isEmpty() ? "none" : halves[0],
                        halves[1].isEmpty() ? "none" : halves[1]);
    }

    /** A server does its own; for others one that runs, or will by then. */
    private Optional<BoundHost> labeller(BoundHost host) {
        return host.has(Role.CONTROL_PLANE)
                ? Optional.of(host)
                : server().or(() -> context.here(Role.CONTROL_PLANE).stream().findFirst());
    }

    /** The steps of this plan that wait for its node. */
    private List<String> awaited(BoundHost host) {
        return Stream.of(host.name() + "/worker/await-node", host.name() + "/control-plane/await")
                .filter(draft::has)
                .toList();
    }

    /**
     * Its k3s ends no Pods: it does not run, or no server has heard of it for a while. A drain does
     * not wait for such a node's Pods.
     */
    private static boolean isSilent(BoundHost host, NodeState node) {
        boolean runs =
                Stream.of(
                                host.inventory(ROLE).unit("k3s"),
                                host.inventory(Role.WORKER.text()).unit("k3s-agent"))
                        .flatMap(Optional::stream)
                        .anyMatch(UnitState::running);
        return !runs || node.ready().equals("Unknown");
    }

    /** Cordons, unless somebody has, and evicts what runs there; nothing where there is no node. */
    void empty(BoundHost host, List<String> after) {
        var node = context.node(host.name());
        var server = node.isEmpty() ? Optional.<BoundHost>empty() : server();
        if (node.isEmpty() || server.isEmpty()) {
            return;
        }
        if (!node.get().unschedulable()) {
            draft.add(
                    action(
                            host,
                            server.get(),
                            Action.NODE_CORDON,
                            Map.of("by", context.spec().name()),
                            new Reason(Why.LEFT_SPEC, ""),
                            after));
        }
        draft.add(
                action(
                                host,
                                server.get(),
                                Action.NODE_DRAIN,
                                Map.of("force", "" + context.approval().forceDrain()),
                                new Reason(
                                        Why.LEFT_SPEC,
                                        isSilent(host, node.get())
                                                ? "Pods move to other nodes; K3s is not running on"
                                                      + " the host, so the drain does not wait for"
                                                      + " them to stop"
                                                : "Pods move to other nodes"),
                                after)
                        .within(Deadlines.DRAIN)
                        .withDowntime(DRAIN_LOSS));
    }

    /**
     * Deletes the Node object and the secret with its password. From then on Kubernetes starts its
     * Pods elsewhere, also those that must never run twice: where the host is here, what ran there
     * has ended by now.
     */
    void delete(BoundHost host, List<String> after) {
        delete(host, Why.LEFT_SPEC, after);
    }

    private void delete(BoundHost host, Why why, List<String> after) {
        var node = context.node(host.name());
        node.flatMap(_ -> server())
                .ifPresent(server ->
                        draft.add(
                                action(
                                                host,
                                                server,
                                                Action.NODE_DELETE,
                                                Map.of(),
                                                new Reason(why, "node UID " + node.get().uid()),
                                                after)
                                        .within(Deadlines.DRAIN)
                                        .with(Effect.DESTROY)));
    }

    /**
     * Deletes the Node objects of machines that were replaced, before k3s starts on those that took
     * their places.
     */
    void forgetReplaced() {
        if (context.isRestoring()) {
            return; // nodes are those of a snapshot, and stay: only passwords are forgotten
        }
        for (BoundHost host : context.touched()) {
            if (!Replacements.isOwed(context, host)) {
                continue;
            }
            if (running.isEmpty() || nobodyCanAct()) {
                boolean mayBeMissed = host.has(Role.ETCD) && context.hasServer();
                if (host.has(Role.CONTROL_PLANE) || context.isServerComing() || mayBeMissed) {
                    continue; // its password is forgotten once a server answers
                }
                draft.block(
                        Blocker.of(
                                        "cannot start the replacement machine: no control-plane"
                                                + " host can identify the old machine's node",
                                        "repair the control plane first (see `davit status`)")
                                .at(host.name()));
            }
            delete(host, Why.REPLACED, List.of());
        }
    }

    boolean nobodyCanAct() {
        return servers.isEmpty() || context.nodes().isEmpty();
    }

    private Step action(
            BoundHost host,
            BoundHost server,
            Action what,
            Map<String, String> more,
            Reason reason,
            List<String> after) {
        return NodeAction.of(context, host, server, what, more, reason)
                .after(Stream.concat(after.stream(), awaited(server).stream()).distinct().toList());
    }
}
