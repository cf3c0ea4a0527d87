package io.davit.controller.plan.rotation;

import io.davit.common.HostId;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.material.AgentToken;
import io.davit.controller.plan.material.Content;
import io.davit.controller.plan.material.MaterialNames;
import io.davit.controller.plan.material.NextMaterial;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.ControllerWork.RotateAgentToken;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import io.davit.controller.plan.step.Step;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Plans that the agent token changes, so that a host which is given up can do nothing with the one
 * that it knows.
 *
 * <ol>
 *   <li>The controller makes a new version. What refers to the token refers to that one from then
 *       on, in this plan and in every later one.
 *   <li>Servers get it one after another, like any other change that restarts them; then workers.
 *       Meanwhile nobody is locked out: a worker that was one shows its kubelet's certificate, and
 *       one that is new asks again until a server knows its token.
 *   <li>Only when no server takes the old one any more does the host that was given up leave.
 * </ol>
 *
 * Each version remembers for whom it was made: however often this is interrupted, a host brings
 * about one version. A server that is away would go on taking the old token, so nothing begins
 * without it.
 */
public final class Rotation {

    /** The step that makes the new version. */
    public static final String STEP = "cluster/agent-token";

    private final PlanContext context;
    private final Map<HostId, String> givenUp;
    private final int target;

    private Rotation(PlanContext context, Map<HostId, String> givenUp, int target) {
        this.context = context;
        this.givenUp = givenUp;
        this.target = target;
    }

    /** What there is to do about the token of this cluster. */
    public static Rotation of(PlanContext context) {
        var givenUp = new TreeMap<HostId, String>();
        context.leaving().values().stream()
                .filter(host -> isGivenUp(context, host))
                .forEach(host -> givenUp.put(host.id(), host.name()));
        var token = context.material().agentToken();
        boolean known = givenUp.keySet().stream().anyMatch(host -> !token.isWithout(host));
        int next = known ? token.version() + 1 : token.version();
        return new Rotation(
                context, givenUp, Math.max(next, context.approval().leastVersions().agentToken()));
    }

    /** A person has given it up, nobody can reach it, and it knows the token. */
    private static boolean isGivenUp(PlanContext context, BoundHost host) {
        return context.isForceRemoved(host) && knows(host);
    }

    static boolean knows(BoundHost host) {
        return host.isNode();
    }

    /** It cannot leave now, since it would go on with the token that it knows. */
    public static boolean holdsBack(PlanContext context, BoundHost host) {
        return knows(host) && of(context).inTheWay().isPresent();
    }

    /** A version has to be made; before the first one nobody has any token. */
    private boolean needed() {
        return context.material().made() && target > context.material().agentToken().version();
    }

    /** A server that would not hear of it. */
    Optional<BoundHost> inTheWay() {
        return needed() || !givenUp.isEmpty()
                ? context.hosts(Role.CONTROL_PLANE).stream()
                        .filter(it -> !it.here() && !givenUp.containsKey(it.id()))
                        .findFirst()
                : Optional.empty();
    }

    /** Says why it cannot begin now. */
    public void check(PlanBuilder draft) {
        inTheWay()
                .ifPresent(server ->
                        draft.postpone(
                                Blocker.of(
                                                "the server is offline and would keep accepting the old K3s agent token, so %s"
                                                        .formatted(
                                                                (givenUp.isEmpty()
                                                                        ? "the token cannot be"
                                                                                + " rotated now"
                                                                        : "%s cannot be force-removed now"
                                                                                .formatted(
                                                                                        String.join(
                                                                                                ", ",
                                                                                                givenUp
                                                                                                        .values())))),
                                                server.wayBack())
                                        .at(server.name(), Role.CONTROL_PLANE.text())));
    }

    /**
     * Drafts the new version, where one is needed; the context in which everything refers to it.
     */
    public PlanContext begin(PlanBuilder draft) {
        if (!needed() || inTheWay().isPresent()) {
            return context;
        }
        draft.add(
                Step.of(
                        STEP,
                        new RotateAgentToken(target, givenUp),
                        new Reason(givenUp.isEmpty() ? Why.ASKED : Why.GIVEN_UP, names()),
                        Deadlines.CONTROLLER));
        var material = context.material();
        return context.with(
                new NextMaterial(
                        material, new AgentToken(target, givenUp), material.serverCredentials()));
    }

    private String names() {
        return String.join(", ", givenUp.values());
    }

    /** Why a host's token differs, for people. */
    public static String why(PlanContext context) {
        var token = context.material().agentToken();
        return why("agent token rotated", context, token.version(), token.excludedHosts());
    }

    /** "agent token rotated because w2 was given up"; empty before the first change. */
    static String why(
            String changed, PlanContext context, int version, Map<HostId, String> excludedHosts) {
        if (version == 1) {
            return "";
        }
        var gone = new HashSet<HostId>();
        context.leaving().values().forEach(host -> gone.add(host.id()));
        context.hosts().values().stream()
                .filter(BoundHost::isEvicted)
                .forEach(host -> gone.add(host.id()));
        String names =
                excludedHosts.entrySet().stream()
                        .filter(it -> gone.contains(it.getKey()))
                        .map(Map.Entry::getValue)
                        .collect(Collectors.joining(", "));
        return names.isEmpty()
                ? changed
                : "%s because %s%s force-removed"
                        .formatted(changed, names, names.contains(",") ? " were" : " was");
    }

    /** The content has a version of the token that this plan makes. */
    public static boolean isMadeBy(PlanBuilder draft, Content content) {
        return draft.has(STEP) && content.refersTo(Set.of(MaterialNames.K3S_AGENT_PASSWORD));
    }
}
