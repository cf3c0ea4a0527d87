package io.davit.controller.plan.role.reboot;

import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.role.BackendDrain;
import io.davit.controller.plan.rollout.NodeTurn;
import io.davit.controller.plan.rollout.Soak;
import io.davit.controller.plan.step.AgentWork;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.ControllerWork;
import io.davit.controller.plan.step.ControllerWork.AwaitTurn;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.Effect;
import io.davit.controller.plan.step.ProbeCall;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import io.davit.controller.plan.step.Step;
import java.util.ArrayList;
import java.util.List;

/**
 * One host's reboot.
 *
 * <ol>
 *   <li>The guard is asked: others serve what this host serves.
 *   <li>Its node is cordoned, unless somebody has, and drained: a reboot ends Pods, which a restart
 *       of k3s does not. Load balancers bring no new clients to a server.
 *   <li>It boots, and everything that it runs gets well ({@link Recovery}).
 *   <li>Clients and Pods may come again, however that ended: a host that stays away gets none
 *       anyway. A node that somebody else cordoned stays so.
 * </ol>
 */
final class HostReboot {

    private final PlanContext context;
    private final PlanBuilder draft;
    private final BoundHost host;
    private final String bootId;

    HostReboot(PlanContext context, PlanBuilder draft, BoundHost host, String bootId) {
        this.context = context;
        this.draft = draft;
        this.host = host;
        this.bootId = bootId;
    }

    BoundHost host() {
        return host;
    }

    private String id(String what) {
        return host.name() + "/" + what;
    }

    /** It runs in the very boot that is to end. */
    boolean isOwed() {
        return host.here()
                && host.observed()
                        .observation()
                        .filter(it -> it.facts().bootId().equals(bootId))
                        .isPresent();
    }

    /** Drafts what is left of a reboot that has begun; false if nothing is. */
    boolean finish() {
        var recovery = new Recovery(context, draft, host);
        if (!host.here()) {
            draft.away(host.name());
            awaitBoot();
        } else if (recovery.isWell() && !context.isCordonedByUs(host)) {
            return false;
        }
        String well = recovery.await(bootId);
        new BackendDrain(context, draft, host.name()).endLeftovers(List.of(well));
        new NodeTurn(context, draft, host).giveBack(List.of(well));
        return true;
    }

    /** Drafts all of it; the ids of the steps by which it is well again. */
    List<String> begin(List<String> before) {
        draft.add(
                Step.of(
                                id("host/may-reboot"),
                                new ControllerWork.MayReboot(host.id(), context.allowDowntime()),
                                new Reason(
                                        Why.ORDER,
                                        "other hosts must be able to take over its roles"),
                                Deadlines.CONTROLLER)
                        .about(host.name(), "host")
                        .after(before));
        var node = new NodeTurn(context, draft, host);
        node.drainForReboot();
        var clients = new BackendDrain(context, draft, host.name());
        boolean balanced = host.has(Role.CONTROL_PLANE) && clients.applies();
        if (balanced) {
            draft.add(
                    Step.of(
                                    id("host/drained"),
                                    new AwaitTurn(clients.begin(draft.lastOf(host.name()))),
                                    new Reason(
                                            Why.ORDER,
                                            "the server must not receive new connections"),
                                    Deadlines.CONTROLLER)
                            .about(host.name(), "host"));
        }
        draft.add(
                Step.of(
                                id("host/reboot"),
                                new AgentWork.Reboot(bootId, context.allowDowntime()),
                                new Reason(Why.ASKED, because()),
                                Deadlines.REBOOT)
                        .on(host, "host")
                        .with(Effect.RESTART));
        awaitBoot();
        var well = new ArrayList<String>();
        String last = new Recovery(context, draft, host).await(bootId);
        well.add(last);
        if (balanced) {
            well.addAll(clients.end(List.of(last)));
        }
        node.giveBack(List.of(last)).ifPresent(well::add);
        well.addAll(soak());
        return well;
    }

    private String because() {
        return host.observed()
                .observation()
                .map(it -> String.join(", ", it.facts().rebootBecause()))
                .orElse("");
    }

    private void awaitBoot() {
        draft.add(
                Step.of(
                                id("host/await-boot"),
                                new ControllerWork.AwaitBoot(host.id(), bootId, Deadlines.BOOT),
                                new Reason(Why.NOT_READY, "the host is rebooting"),
                                Deadlines.BOOT)
                        .about(host.name(), "host"));
    }

    /** Drafts that its last role stays well for as long as the spec wants; the ids of the steps. */
    List<String> soak() {
        var role = host.ownRoles().getLast();
        String probe =
                switch (role) {
                    case ETCD -> "health";
                    case LOAD_BALANCER -> "haproxy-serving";
                    case CONTROL_PLANE -> "readyz";
                    case WORKER -> "kubelet";
                };
        return Soak.draft(context, draft, host, role.text(), ProbeCall.of(probe));
    }
}
