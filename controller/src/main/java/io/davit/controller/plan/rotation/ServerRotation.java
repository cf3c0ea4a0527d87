package io.davit.controller.plan.rotation;

import io.davit.common.HostId;
import io.davit.controller.model.observed.RoleInventory.CertificateState;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.LostRoles;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.context.Roles;
import io.davit.controller.plan.context.StepIds;
import io.davit.controller.plan.material.Content;
import io.davit.controller.plan.material.MaterialNames;
import io.davit.controller.plan.material.NextMaterial;
import io.davit.controller.plan.material.ServerCredentials;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.ControllerWork.MarkServerCredentialsAlone;
import io.davit.controller.plan.step.ControllerWork.MarkServerCredentialsGiven;
import io.davit.controller.plan.step.ControllerWork.RotateServerCredentials;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.EtcdState;
import io.davit.controller.plan.step.FirstServer;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.plan.step.Milestone;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import io.davit.controller.plan.step.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Plans that {@link ServerCredentials} change, so that who was one of the servers or members can do
 * nothing with those that it knows.
 *
 * <ol>
 *   <li>The controller makes the next ones. The authorities before have signed the new ones, so
 *       what these sign is trusted by everybody from the first moment on.
 *   <li>All members and servers get certificates of the new authorities, one after another. They
 *       are read for each connection: nothing restarts. K3s' datastore opens with the next token as
 *       well.
 *   <li>Only when all have them are hosts told to trust the new authorities alone, and servers get
 *       the next token. They restart for it, once: members one after another, servers one after
 *       another.
 *   <li>When the last one has, what was before opens nothing any more.
 * </ol>
 *
 * Whoever has restarted and whoever has not trust each other, and each can start again, so that it
 * may stop anywhere, and the next apply goes on. Somebody who is away would be cut off, so nothing
 * begins without them, or before each agent would restart its member for it.
 */
public final class ServerRotation {

    /** The step from which hosts get the newest. */
    public static final String GIVE = "cluster/server-credentials-given";

    /** The step after which nothing else is accepted. */
    public static final String END = "cluster/server-credentials-alone";

    /** What etcd reads at its start alone: slots, which an older agent does not compare. */
    private static final Set<String> TRUSTED = Set.of("etcd.ca", "etcd.peer-ca");

    private static final String MAKE = StepIds.SERVER_CREDENTIALS;

    private final PlanContext context;
    private final ServerCredentials now;
    private final Map<HostId, String> excluded;

    private ServerRotation(PlanContext context, Map<HostId, String> excluded) {
        this.context = context;
        this.now = context.material().serverCredentials();
        this.excluded = excluded;
    }

    /** What there is to do about them in this cluster. */
    public static ServerRotation of(PlanContext context) {
        var excluded = new TreeMap<HostId, String>();
        context.leaving().values().stream()
                .filter(host -> knows(host) && context.isForceRemoved(host))
                .forEach(host -> excluded.put(host.id(), host.name()));
        return new ServerRotation(context, excluded);
    }

    private static boolean knows(BoundHost host) {
        return host.spec().roles().stream().anyMatch(Role::knowsServerCredentials);
    }

    private boolean isBuilt() {
        return context.material().made()
                && context.record().etcd() instanceof EtcdState.Bootstrapped
                && context.record().firstServer() instanceof FirstServer.Started;
    }

    /** Others have to be made. */
    private boolean needed() {
        boolean asked = context.approval().leastVersions().serverCredentials() > now.version();
        return isBuilt()
                && !(context.approval().intent() instanceof Intent.RenewCertificates)
                && (asked || excluded.keySet().stream().anyMatch(id -> !now.isWithout(id)));
    }

    /** There are newer ones than hosts have been given. */
    private boolean begins() {
        return (needed() || now.given() < now.version()) && !isHeldUp();
    }

    /** Only a server that has come up can make the datastore open with another token. */
    private boolean isHeldUp() {
        return inTheWay().isPresent() || olderAgent().isPresent() || !context.hasServer();
    }

    /** A host cannot leave now, since it would go on with what it knows. */
    public static boolean holdsBack(PlanContext context, BoundHost host) {
        return knows(host) && of(context).isHeldUp();
    }

    /** Who would be cut off. */
    Optional<BoundHost> inTheWay() {
        return context.hosts().values().stream()
                .filter(host -> knows(host) && !host.here() && !excluded.containsKey(host.id()))
                .findFirst();
    }

    /** A member that would not restart for other authorities, and go on trusting the old ones. */
    private Optional<BoundHost> olderAgent() {
        return context.here(Role.ETCD).stream()
                .filter(host ->
                        host.inventory("etcd")
                                .unit("etcd")
                                .filter(it -> !it.inputsNow().keySet().containsAll(TRUSTED))
                                .isPresent())
                .findFirst();
    }

    /** Says why it cannot begin now, and where it never can. */
    public void check(PlanBuilder draft) {
        if (needed() || isBuilt() && !excluded.isEmpty()) {
            inTheWay()
                    .ifPresent(host ->
                            draft.postpone(
                                    Blocker.of(
                                                    "the host is offline and would lose access to"
                                                            + " the cluster, so the server and etcd"
                                                            + " credentials cannot be rotated now"
                                                            + (excluded.isEmpty()
                                                                    ? ""
                                                                    : " (needed because of %s)"
                                                                            .formatted(names())),
                                                    host.wayBack())
                                            .at(host.name())));
            olderAgent()
                    .ifPresent(host ->
                            draft.postpone(
                                    Blocker.of(
                                                    "the host's agent is too old to restart etcd"
                                                        + " with new CAs, so the server and etcd"
                                                        + " credentials cannot be rotated now",
                                                    "run `davit agents upgrade`")
                                            .at(host.name(), "etcd")));
            if (!context.hasServer()) {
                draft.postpone(
                        Blocker.of(
                                "cannot rotate the server and etcd credentials: no remaining"
                                        + " control-plane host is running",
                                remedyWithoutServer()));
            }
        }
        if (context.material().made()) {
            context.hosts().values().stream()
                    .filter(BoundHost::here)
                    .forEach(host -> foreign(host, draft));
        }
    }

    /** None where a server comes up in this plan: the next one goes on. */
    private String remedyWithoutServer() {
        if (!context.here(Role.CONTROL_PLANE).isEmpty()) {
            return "";
        }
        return excluded.isEmpty()
                ? "omit --rotate-credentials for now, and use it when a server is running"
                : "keep the old server in the spec, add a new one and apply; then remove the old"
                        + " server and apply again";
    }

    /** A state from before a rotation would cut hosts off by certificates that nobody trusts. */
    private void foreign(BoundHost host, PlanBuilder draft) {
        for (String slot : List.of("etcd.server", "etcd.peer", "control-plane.etcd-client")) {
            String role = slot.substring(0, slot.indexOf('.'));
            if (host.spec().roles().stream().noneMatch(it -> it.text().equals(role))) {
                continue; // whatever it says of itself
            }
            host.inventory(role)
                    .certificate(slot)
                    .map(CertificateState::issuerSha256)
                    .filter(issuer -> !issuer.isEmpty() && !context.material().isEtcdIssuer(issuer))
                    .ifPresent(_ ->
                            draft.block(
                                    Blocker.of(
                                                    "the host's certificate %s was issued by a CA that this controller does not know"
                                                            .formatted(slot),
                                                    "the controller's state is older than the last"
                                                        + " rotation of the cluster's credentials;"
                                                        + " restore a newer controller backup (see"
                                                        + " docs/backup.md)")
                                            .at(host.name(), role)));
        }
    }

    private String names() {
        return String.join(", ", excluded.values());
    }

    /** Drafts the next ones, where they are needed; the context in which hosts have the newest. */
    public PlanContext begin(PlanBuilder draft) {
        if (!begins()) {
            return context;
        }
        var next = now;
        if (needed()) {
            next = now.next(excluded);
            draft.add(
                    Step.of(
                            MAKE,
                            new RotateServerCredentials(next.version(), excluded),
                            new Reason(excluded.isEmpty() ? Why.ASKED : Why.GIVEN_UP, names()),
                            Deadlines.CONTROLLER));
        }
        var material = context.material();
        return context.with(new NextMaterial(material, material.agentToken(), next.handedOut()));
    }

    /**
     * Drafts what has to be so before hosts are given the newest.
     *
     * @param next as {@link #begin} gave it
     */
    public void handOut(PlanContext next, PlanBuilder draft, Roles roles) {
        if (!begins()) {
            return;
        }
        var ready = new ArrayList<String>();
        if (draft.has(MAKE)) {
            ready.add(MAKE);
        }
        ready.addAll(roles.etcd().takeNext(next, draft));
        ready.addAll(roles.controlPlane().takeNext(next, draft));
        draft.add(
                Step.of(
                                GIVE,
                                new MarkServerCredentialsGiven(
                                        next.material().serverCredentials().version()),
                                new Reason(
                                        Why.ORDER,
                                        "all hosts must have the new credentials before any host"
                                                + " requires them"),
                                Deadlines.CONTROLLER)
                        .after(ready));
        draft.reached(Milestone.CREDENTIALS_GIVEN, List.of(GIVE));
    }

    /**
     * Drafts the end, once all have restarted, and servers and members that leave have gone: they
     * have what was before.
     *
     * @param next as {@link #begin} gave it
     */
    public void end(PlanContext next, PlanBuilder draft, Roles roles) {
        var credentials = next.material().serverCredentials();
        var leaving =
                context.departing()
                        .filter(host -> host.here() && knows(host))
                        .map(this::lastStep)
                        .toList();
        boolean allLeave = leaving.stream().allMatch(draft::has);
        if (!credentials.changes()
                || credentials.given() < credentials.version()
                || !allLeave
                || inTheWay().isPresent()
                || olderAgent().isPresent()) {
            return;
        }
        var after = new ArrayList<>(draft.after(Milestone.ETCD_SETTLED));
        after.addAll(leaving);
        after.addAll(draft.after(Milestone.ENDPOINT_SETTLED));
        if (draft.has(GIVE)) {
            after.add(GIVE);
        }
        after.addAll(roles.controlPlane().refuseEarlier(next, draft, List.copyOf(after)));
        draft.add(
                Step.of(
                                END,
                                new MarkServerCredentialsAlone(credentials.version()),
                                new Reason(
                                        Why.ORDER,
                                        "all hosts have restarted with the new credentials"),
                                Deadlines.CONTROLLER)
                        .after(after));
    }

    /** The id of the step after which it knows nothing of them. */
    private String lastStep(BoundHost departing) {
        return context.hosts().containsKey(departing.name())
                ? LostRoles.leftStep(departing.name(), Role.CONTROL_PLANE)
                : StepIds.unbind(departing.name());
    }

    /** Why a host's file differs, for people. */
    public static String why(PlanContext context) {
        return Rotation.why(
                "server credentials rotated",
                context,
                context.material().serverCredentials().version(),
                context.material().serverCredentials().excludedHosts());
    }

    /** The content is one of those that change with them. */
    public static boolean isIn(Content content) {
        return content.refersTo(MaterialNames.SERVER_CREDENTIALS);
    }
}
