package io.davit.controller.plan.role.reboot;

import io.davit.common.NodeState;
import io.davit.controller.model.observed.RoleInventory.UnitState;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.host.HostWork;
import io.davit.controller.plan.role.Observers;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.ControllerWork.AwaitProbe;
import io.davit.controller.plan.step.ControllerWork.AwaitVirtualIp;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.ProbeCall;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import io.davit.controller.plan.step.Step;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** That everything is well again which a host runs, once it has booted. */
final class Recovery {

    private static final Reason BOOTED = new Reason(Why.NOT_READY, "the host has just rebooted");

    private final PlanContext context;
    private final PlanBuilder draft;
    private final BoundHost host;

    Recovery(PlanContext context, PlanBuilder draft, BoundHost host) {
        this.context = context;
        this.draft = draft;
        this.host = host;
    }

    /** All of it is, as far as the host and its node say. */
    boolean isWell() {
        return host.ownRoles().stream().allMatch(this::isWell);
    }

    private boolean isWell(Role role) {
        return runs(role) && (role == Role.ETCD || role == Role.LOAD_BALANCER || isNodeReady());
    }

    /** What others need of it in this role: of a worker that is its node. */
    boolean serves(Role role) {
        return role == Role.WORKER ? isWell(role) : runs(role);
    }

    private boolean runs(Role role) {
        return switch (role) {
            case ETCD -> runs(role, "etcd");
            case LOAD_BALANCER ->
                    runs(role, "haproxy")
                            && (context.spec().endpoint().virtualIp().isEmpty()
                                    || runs(role, "keepalived"));
            case CONTROL_PLANE -> runs(role, "k3s");
            case WORKER -> host.k3s().filter(UnitState::running).isPresent();
        };
    }

    private boolean runs(Role role, String unit) {
        return host.inventory(role.text()).unit(unit).filter(UnitState::active).isPresent();
    }

    private boolean isNodeReady() {
        return withoutCni()
                || context.node(host.name())
                        .map(NodeState::ready)
                        .filter("True"::equals)
                        .isPresent();
    }

    /** Then no node gets ready, and it is enough that it is registered. */
    private boolean withoutCni() {
        return context.spec().leavesCniToUser();
    }

    /**
     * Drafts the waits for each role; the id of the last one.
     *
     * @param ended id of the boot before: a node is called Ready all through a quick one
     */
    String await(String ended) {
        var booted = new ProbeCall("node-booted", Map.of("name", host.name(), "before", ended));
        for (Role role : host.ownRoles()) {
            switch (role) {
                case ETCD -> await(role, Deadlines.HEALTHY, ProbeCall.of("health"));
                case LOAD_BALANCER -> balancer();
                case CONTROL_PLANE ->
                        await(
                                role,
                                Deadlines.NODE_READY,
                                ProbeCall.of("readyz"),
                                booted,
                                context.nodeIsUp(host));
                case WORKER -> {
                    await(role, Deadlines.HEALTHY, ProbeCall.of("kubelet"));
                    askServers("await-booted", booted);
                    askServers("await-node", context.nodeIsUp(host));
                }
            }
        }
        return draft.lastOf(host.name()).getFirst();
    }

    private void askServers(String what, ProbeCall probe) {
        var servers =
                Observers.of(
                        context,
                        draft,
                        Role.CONTROL_PLANE,
                        "whether the rebooted node becomes Ready");
        work(Role.WORKER)
                .controller(
                        what,
                        new AwaitProbe(
                                servers, Role.CONTROL_PLANE.text(), probe, Deadlines.NODE_READY),
                        BOOTED,
                        List.of());
    }

    private HostWork work(Role role) {
        return new HostWork(context, draft, host, role.text());
    }

    private void await(Role role, Duration deadline, ProbeCall... probes) {
        work(role).await("await", List.of(probes), deadline, BOOTED, List.of());
    }

    private void balancer() {
        var virtualIp = context.spec().endpoint().virtualIp();
        await(
                Role.LOAD_BALANCER,
                Deadlines.HEALTHY,
                Stream.of("haproxy-serving", "keepalived-serving")
                        .limit(virtualIp.isPresent() ? 2 : 1)
                        .map(ProbeCall::of)
                        .toArray(ProbeCall[]::new));
        virtualIp.ifPresent(address ->
                draft.add(
                        Step.of(
                                        work(Role.LOAD_BALANCER).stepId("virtual-ip"),
                                        new AwaitVirtualIp(address, Deadlines.VIRTUAL_IP),
                                        BOOTED,
                                        Deadlines.VIRTUAL_IP)
                                .about(host.name(), Role.LOAD_BALANCER.text())));
    }
}
