package io.davit.controller.plan.rollout;

import io.davit.common.NodeState;
import io.davit.controller.model.spec.DrainSettings;
import io.davit.controller.model.spec.DurationText;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.host.NodeAction;
import io.davit.controller.plan.membership.Nodes;
import io.davit.controller.plan.step.Action;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.ControllerWork.AwaitTurn;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import io.davit.controller.plan.step.Step;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps Pods off a node for its turn.
 *
 * <ol>
 *   <li>It is cordoned, unless somebody has, and drained.
 *   <li>It takes Pods again however its turn has ended, also where that was begun by an earlier
 *       plan. A node that somebody else cordoned stays so.
 * </ol>
 */
public final class NodeTurn {

    private static final Reason ASKED = new Reason(Why.ASKED, "upgrade.drain");

    private final PlanContext context;
    private final PlanBuilder draft;
    private final BoundHost host;

    public NodeTurn(PlanContext context, PlanBuilder draft, BoundHost host) {
        this.context = context;
        this.draft = draft;
        this.host = host;
    }

    /**
     * Before k3s restarts with another version: only where the spec wants it, and only on a host
     * that is there for Pods.
     */
    public void drainForUpgrade(List<String> after) {
        var settings = context.upgrade().drain().filter(it -> !it.rebootsOnly());
        if (settings.isPresent() && host.has(Role.WORKER)) {
            drain(settings, ASKED, after);
        }
    }

    /** Pods leave by this step although only k3s restarts. */
    static boolean isDrainForUpgrade(Step step) {
        return step.reason().equals(ASKED) && !step.downtime().isEmpty();
    }

    /** Behind what is drafted for the host so far; nothing where it has no node. */
    public void drainForReboot() {
        drain(
                context.upgrade().drain().map(DrainSettings::beforeReboot),
                new Reason(Why.ORDER, "a reboot stops the node's Pods"),
                List.of());
    }

    /** How {@link #drainForReboot} ends, for people: what follows "is drained first". */
    public static String ruleForReboot(PlanContext context) {
        return rule(
                context,
                context.upgrade().drain().map(DrainSettings::beforeReboot),
                "the operation");
    }

    /**
     * The same of any drain.
     *
     * @param stopped what a Pod that stays would stop
     */
    static String rule(PlanContext context, Optional<DrainSettings> settings, String stopped) {
        if (context.approval().forceDrain()) {
            return "; Pods that cannot be evicted are deleted (--force-drain)";
        }
        return "; if Pods remain after %s, %s"
                .formatted(
                        DurationText.inWords(
                                settings.map(DrainSettings::timeout).orElse(Deadlines.DRAIN)),
                        switch (settings.map(DrainSettings::onBlocked)
                                .orElse(DrainSettings.OnBlocked.STOP)) {
                            case STOP -> stopped + " stops";
                            case SKIP -> "they stay on the node";
                            case FORCE -> "they are deleted";
                        });
    }

    private void drain(Optional<DrainSettings> settings, Reason reason, List<String> after) {
        var server = drainer();
        var node = context.node(host.name());
        // Without a node list the node may exist. The agent does nothing if it does not.
        if (server.isEmpty() || (node.isEmpty() && context.nodes().isPresent())) {
            return;
        }
        // our own once more: a controller that has died may have sent its end
        if (node.filter(NodeState::unschedulable).isEmpty() || context.isCordonedByUs(host)) {
            draft.add(action(server.get(), Action.NODE_CORDON, ours(), reason).after(after));
        }
        boolean force = context.approval().forceDrain();
        var step =
                settings.isEmpty() || force
                        ? action(
                                        server.get(),
                                        Action.NODE_DRAIN,
                                        Map.of("force", "" + force),
                                        reason)
                                .within(Deadlines.DRAIN)
                        : evict(server.get(), settings.get(), reason);
        draft.add(step.after(after).withDowntime(Nodes.DRAIN_LOSS));
    }

    /**
     * By turns, but for the first, which gives nodes back: a drain may be waiting for just that.
     */
    private Optional<BoundHost> drainer() {
        var servers = context.serversFor(host);
        return servers.size() < 2
                ? servers.stream().findFirst()
                : Optional.of(
                        servers.get(1 + Math.floorMod(host.name().hashCode(), servers.size() - 1)));
    }

    /** What is deleted at the timeout gets as long again to end. */
    private Step evict(BoundHost server, DrainSettings settings, Reason reason) {
        var arguments =
                Map.of(
                        "timeout", "" + settings.timeout().toSeconds(),
                        "grace", settings.grace().map(it -> "" + it.toSeconds()).orElse(""),
                        "on-blocked", settings.onBlocked().text());
        return action(server, Action.NODE_EVICT, arguments, reason)
                .within(settings.timeout().multipliedBy(2));
    }

    /**
     * Drafts that it takes Pods again, if Davit has cordoned it. That is in no host's queue, since
     * one ends with the first step that goes wrong.
     *
     * @param well ids of the steps by which its turn is through
     * @return the id of the step, if there is one
     */
    public Optional<String> giveBack(List<String> well) {
        String cordon = host.name() + "/node/cordon";
        if (!draft.has(cordon) && !context.isCordonedByUs(host)) {
            return Optional.empty();
        }
        var server = context.serversFor(host).stream().findFirst();
        if (server.isEmpty()) {
            return Optional.empty();
        }
        var reason = new Reason(Why.ORDER, "work on the node has finished");
        String turn = host.name() + "/node/turn";
        draft.add(Step.of(turn, new AwaitTurn(well), reason, Deadlines.CONTROLLER));
        var uncordon =
                action(server.get(), Action.NODE_UNCORDON, ours(), reason)
                        .on("", server.get().id(), Role.CONTROL_PLANE.text())
                        .after(
                                context.isCordonedByUs(host)
                                        ? List.of(turn)
                                        : List.of(cordon, turn));
        draft.add(uncordon);
        return Optional.of(uncordon.id());
    }

    private Map<String, String> ours() {
        return Map.of("by", context.spec().name());
    }

    private Step action(BoundHost server, Action what, Map<String, String> more, Reason reason) {
        return NodeAction.of(context, host, server, what, more, reason);
    }
}
