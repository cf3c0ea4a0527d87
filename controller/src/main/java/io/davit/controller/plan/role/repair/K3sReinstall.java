package io.davit.controller.plan.role.repair;

import io.davit.controller.model.observed.RoleInventory;
import io.davit.controller.model.observed.RoleInventory.UnitState;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.context.RolePlanner;
import io.davit.controller.plan.host.HostWork;
import io.davit.controller.plan.host.SetAside;
import io.davit.controller.plan.membership.Nodes;
import io.davit.controller.plan.role.BackendDrain;
import io.davit.controller.plan.step.Action;
import io.davit.controller.plan.step.AgentWork;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.ControllerWork;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.Effect;
import io.davit.controller.plan.step.Milestone;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.RoleRepair;
import io.davit.controller.plan.step.Step;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Sets the state of a K3s server or worker aside, and installs and starts K3s again. */
final class K3sReinstall {

    private final PlanContext context;
    private final PlanBuilder draft;
    private final BoundHost host;
    private final RoleRepair.Reinstall repair;
    private final Role role;

    K3sReinstall(
            PlanContext context, PlanBuilder draft, BoundHost host, RoleRepair.Reinstall repair) {
        this.context = context;
        this.draft = draft;
        this.host = host;
        this.repair = repair;
        this.role = repair.role();
    }

    void plan(RolePlanner planner) {
        boolean pending = !SetAside.isDone(host, role, repair.setAside());
        var cluster = (pending ? afterSetAside() : context).only(Set.of(host.name()));
        var install = new PlanBuilder();
        if (draft.reaches(Milestone.MEMBERS_JOINED)) {
            install.reached(Milestone.MEMBERS_JOINED, List.of());
        }
        planner.plan(cluster, install);
        Nodes.label(cluster, install);
        install.blockers().forEach(draft::block);

        var clients = new BackendDrain(context, draft, host.name());
        boolean drains =
                pending && servesApi() && clients.applies() && clients.leftovers().isEmpty();
        // A worker's files do not depend on its state, so it stops only when it can reach the API.
        if (pending && role == Role.CONTROL_PLANE) {
            protectApi(drains, clients);
            setAside();
        }
        for (Step step : install.steps()) {
            if (step.is(AgentWork.EnsureService.class) && step.effect() == Effect.START) {
                if (pending && role == Role.WORKER) {
                    setAside();
                }
                if (install.steps().stream()
                        .noneMatch(it -> it.runs(Action.NODE_FORGET_PASSWORD))) {
                    forgetPassword();
                }
            }
            draft.add(step);
        }
        if (drains) {
            clients.end(draft.lastOf(host.name()));
        }
    }

    private boolean servesApi() {
        return role == Role.CONTROL_PLANE && repair.serving();
    }

    private Optional<BoundHost> otherReadyServer() {
        return context.here(Role.CONTROL_PLANE).stream()
                .filter(server -> !server.name().equals(host.name()))
                .filter(server -> server.k3s().filter(UnitState::active).isPresent())
                .findFirst();
    }

    private void protectApi(boolean drains, BackendDrain clients) {
        if (servesApi() && otherReadyServer().isEmpty() && !context.allowDowntime()) {
            draft.block(
                    Blocker.of(
                                    "cannot reinstall K3s: no other server is ready, so the"
                                            + " Kubernetes API would be unavailable",
                                    "accept the downtime with --allow-downtime")
                            .at(host.name(), role.text()));
        }
        var work = new HostWork(context, draft, host, role.text());
        work.controller(
                "may-restart",
                new ControllerWork.MayRestart(host.id(), context.allowDowntime()),
                new Reason(
                        Reason.Why.ORDER, "the last ready server stops only with --allow-downtime"),
                List.of());
        if (drains) {
            work.controller(
                    "drained",
                    new ControllerWork.AwaitTurn(clients.begin(draft.lastOf(host.name()))),
                    new Reason(Reason.Why.ORDER, "the server must not receive new connections"),
                    List.of());
        }
    }

    private void setAside() {
        draft.add(
                SetAside.step(host, role, repair.setAside())
                        .withDowntime(
                                servesApi() && otherReadyServer().isEmpty()
                                        ? "the Kubernetes API is unavailable, and the node's"
                                                + " containers are killed and start again"
                                        : "the node's containers are killed and start again"));
        draft.warn(
                "%s: the state of K3s, including its container images, is moved to %s; volumes stay in place, and images are pulled again"
                        .formatted(host.name(), SetAside.path(role, repair.setAside())));
    }

    /**
     * K3s rejects a node whose password differs from the stored one, and stores the next password
     * if it has none. The server's planner handles the case in which no other server is ready.
     */
    private void forgetPassword() {
        otherReadyServer()
                .ifPresent(server ->
                        draft.add(
                                Step.of(
                                                host.name() + "/node/forget-password",
                                                new AgentWork.RunAction(
                                                        Action.NODE_FORGET_PASSWORD,
                                                        Map.of("name", host.name(), "uid", "")),
                                                new Reason(
                                                        Reason.Why.ORDER,
                                                        "K3s must accept the host's node password"),
                                                Deadlines.ACTION)
                                        .on(host.name(), server.id(), Role.CONTROL_PLANE.text())));
    }

    /** Returns the cluster as the agent will report it after the state has been set aside. */
    private PlanContext afterSetAside() {
        var hosts = new TreeMap<>(context.hosts());
        hosts.put(
                host.name(),
                new BoundHost(host.spec(), host.observed().with(role.text(), this::emptied)));
        var cluster = context.with(hosts, context.losing());
        return role == Role.CONTROL_PLANE && otherReadyServer().isEmpty()
                ? cluster.withoutApi()
                : cluster;
    }

    /** A server's CAs and service account key are part of its state. */
    private RoleInventory emptied(RoleInventory before) {
        var slots = new TreeMap<>(before.slots());
        slots.keySet().removeIf(slot -> slot.endsWith("-ca-cert") || slot.endsWith("-key"));
        var units = new TreeMap<>(before.units());
        units.replaceAll((_, unit) ->
                new UnitState(
                        unit.loadState(),
                        "inactive",
                        "dead",
                        false,
                        Map.of(),
                        unit.inputsNow(),
                        unit.parameters(),
                        "",
                        0,
                        unit.unitFileCurrent()));
        return new RoleInventory(
                before.role(),
                slots,
                units,
                before.artifacts(),
                before.packages(),
                before.certificates(),
                before.prepared() && role == Role.WORKER,
                before.unprepared(),
                before.obstacles(),
                before.installed(),
                before.dataDirectories(),
                before.loadBalancer());
    }
}
