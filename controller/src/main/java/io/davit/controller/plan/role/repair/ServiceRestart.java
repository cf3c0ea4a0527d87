package io.davit.controller.plan.role.repair;

import io.davit.controller.model.observed.RoleInventory.UnitState;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.context.RolePlanner;
import io.davit.controller.plan.host.HostWork;
import io.davit.controller.plan.step.AgentWork;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.Effect;
import io.davit.controller.plan.step.ProbeCall;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.RoleRepair;
import io.davit.controller.plan.step.Step;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Stops a role's services once, so that the role's planner starts them again. */
final class ServiceRestart {

    private final PlanContext context;
    private final PlanBuilder draft;
    private final BoundHost host;
    private final RoleRepair.Restart restart;
    private final String role;

    ServiceRestart(
            PlanContext context, PlanBuilder draft, BoundHost host, RoleRepair.Restart restart) {
        this.context = context;
        this.draft = draft;
        this.host = host;
        this.restart = restart;
        this.role = restart.role().text();
    }

    /** Adds the steps that stop the services, and returns the cluster as it is afterwards. */
    PlanContext stop() {
        var observed = host.observed();
        for (String unit : unitsToStop()) {
            draft.add(
                    Step.of(
                                    host.name() + "/" + role + "/stop." + unit,
                                    AgentWork.EnsureService.stopped(unit),
                                    new Reason(Reason.Why.ASKED, "repair"),
                                    Deadlines.SERVICE)
                            .on(host, role)
                            .with(Effect.STOP)
                            .withDowntime(downtime()));
            observed = observed.withStopped(role, unit);
        }
        var hosts = new TreeMap<>(context.hosts());
        hosts.put(host.name(), new BoundHost(host.spec(), observed));
        return context.with(hosts, context.losing());
    }

    /** keepalived stops first, so that the virtual IP moves before HAProxy closes connections. */
    private List<String> unitsToStop() {
        return Stream.of("etcd", "keepalived", "haproxy")
                .filter(unit -> host.inventory(role).unit(unit).filter(this::mustStop).isPresent())
                .toList();
    }

    /** A crash-looping unit has a new invocation ID every few seconds. */
    private boolean mustStop(UnitState unit) {
        return unit.running()
                && (restart.invocations().contains(unit.invocationId())
                        || (!unit.active() && unit.restarts() > 0));
    }

    private String downtime() {
        if (!restart.serving()) {
            return "";
        }
        return isOnlyOneServing()
                ? "the Kubernetes API is unavailable while the only load balancer restarts"
                : "clients of this load balancer must reconnect";
    }

    private boolean isOnlyOneServing() {
        return context.here(restart.role()).stream()
                .filter(other -> !other.name().equals(host.name()))
                .noneMatch(other ->
                        other.inventory(role)
                                .unit("haproxy")
                                .filter(UnitState::active)
                                .isPresent());
    }

    void restartLoadBalancer(RolePlanner planner) {
        if (!unitsToStop().isEmpty()
                && restart.serving()
                && isOnlyOneServing()
                && !context.allowDowntime()) {
            draft.block(
                    Blocker.of(
                                    "cannot restart the load balancer: no other load balancer is"
                                            + " ready",
                                    "accept the downtime with --allow-downtime")
                            .at(host.name(), role));
        }
        int before = draft.size();
        var all = new PlanBuilder();
        planner.plan(stop(), all);
        all.blockers().stream().filter(it -> it.host().equals(host.name())).forEach(draft::block);
        for (Step step : all.steps()) {
            if (step.host().equals(host.name())
                    || (step.host().isEmpty() && draft.size() > before)) {
                draft.add(step.after(step.dependsOn().stream().filter(draft::has).toList()));
            }
        }
        if (draft.size() > before) {
            awaitBackends();
        }
    }

    private void awaitBackends() {
        var probes =
                context.here(Role.CONTROL_PLANE).stream()
                        .filter(server -> server.k3s().filter(UnitState::active).isPresent())
                        .map(server ->
                                new ProbeCall("lb-backend-up", Map.of("server", server.name())))
                        .toList();
        if (!probes.isEmpty()) {
            new HostWork(context, draft, host, role)
                    .await(
                            "await-backends",
                            probes,
                            Deadlines.HEALTHY,
                            new Reason(
                                    Reason.Why.NOT_READY,
                                    "the servers must pass HAProxy's health check"),
                            List.of());
        }
    }
}
