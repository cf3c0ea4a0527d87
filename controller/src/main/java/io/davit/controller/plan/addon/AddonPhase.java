package io.davit.controller.plan.addon;

import io.davit.controller.model.observed.AddonState;
import io.davit.controller.model.observed.AgentFeature;
import io.davit.controller.model.observed.RoleInventory.UnitState;
import io.davit.controller.model.spec.Addon;
import io.davit.controller.model.spec.JsonText;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.context.PlanInput;
import io.davit.controller.plan.material.Material;
import io.davit.controller.plan.step.AgentWork.AddonGoal;
import io.davit.controller.plan.step.AgentWork.EnsureAddon;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.ControllerWork;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.Effect;
import io.davit.controller.plan.step.FirstServer;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.plan.step.Milestone;
import io.davit.controller.plan.step.ProbeCall;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import io.davit.controller.plan.step.Step;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Plans one step for each add-on that differs from the spec or is unhealthy. */
public record AddonPhase(PlanInput input, PlanContext cluster, PlanBuilder plan) {
    private static final String ROLE = Role.CONTROL_PLANE.text();

    /** Updates a working Pod network first, because nodes may need the change to become Ready. */
    public void updateNetwork() {
        if (!cluster.awaitsNetwork()) {
            server().ifPresent(server ->
                    addons(true).forEach(it -> plan(it, server, new ArrayList<>())));
        }
    }

    /** Installs a new Pod network, waits for the nodes, and plans the other add-ons in order. */
    public void reconcile() {
        server().ifPresent(server -> {
            var after = new ArrayList<>(plan.after(Milestone.ENDPOINT_SETTLED));
            after.addAll(plan.after(Milestone.WORKERS_SETTLED));
            after.addAll(plan.lastOf(server.name()));
            if (cluster.awaitsNetwork()) {
                for (Addon network : addons(true)) {
                    plan(network, server, after);
                    after.addAll(awaitNodes(after));
                }
            }
            addons(true).stream()
                    .map(AddonPhase::stepId)
                    .filter(id -> plan.has(id) && !after.contains(id))
                    .forEach(after::add);
            // A later add-on may need an earlier one, also in order to be deleted.
            addons(false).reversed().stream()
                    .filter(AddonPhase::isRemoved)
                    .forEach(it -> plan(it, server, after));
            addons(false).stream()
                    .filter(it -> !isRemoved(it))
                    .forEach(it -> plan(it, server, after));
        });
    }

    private static String stepId(Addon addon) {
        return "cluster/addon/" + addon.name();
    }

    private static boolean isRemoved(Addon addon) {
        return addon.source() instanceof Addon.Removed;
    }

    private List<Addon> addons(boolean network) {
        return cluster.spec().addons().stream().filter(it -> it.network() == network).toList();
    }

    /** Returns the server that applies the add-ons, or empty if this plan has none to apply. */
    private Optional<BoundHost> server() {
        var intent = input.approval().intent();
        if (cluster.spec().addons().isEmpty()
                || !(intent instanceof Intent.Apply || intent instanceof Intent.Heal)) {
            return Optional.empty();
        }
        var servers = cluster.here(Role.CONTROL_PLANE);
        var capable =
                servers.stream()
                        .filter(it -> it.observed().supports(AgentFeature.ADDONS))
                        .min(
                                Comparator.comparing(
                                        it -> it.k3s().filter(UnitState::active).isEmpty()));
        if (capable.isEmpty()) {
            servers.forEach(it ->
                    plan.block(
                            Blocker.of(
                                            "the host's agent is too old to install add-ons",
                                            "run `davit agents upgrade` first")
                                    .at(it.name())));
        }
        return capable;
    }

    private List<String> awaitNodes(List<String> after) {
        int first = plan.size();
        var servers = cluster.here(Role.CONTROL_PLANE).stream().map(BoundHost::id).toList();
        for (BoundHost host : cluster.touched()) {
            if (host.isNode() && host.here()) {
                var ready = new ProbeCall("node-ready", Map.of("name", host.name()));
                plan.add(
                        Step.of(
                                        "cluster/await-node/" + host.name(),
                                        new ControllerWork.AwaitProbe(
                                                servers, ROLE, ready, Deadlines.NODE_READY),
                                        new Reason(
                                                Why.NOT_READY, "the Pod network must be running"),
                                        Deadlines.NODE_READY)
                                .after(after));
            }
        }
        return plan.idsSince(first);
    }

    /** Appends a changing step to {@code after}, so that the next add-on waits for it. */
    private void plan(Addon addon, BoundHost server, List<String> after) {
        var objects = AddonObjects.of(addon, cluster.spec());
        boolean built = cluster.record().firstServer() instanceof FirstServer.Started;
        var known = Optional.ofNullable(input.observed().addons().get(addon.name()));
        var state = known.orElse(AddonState.ABSENT);
        var kept = objects.ids(addon.namespace());
        var deletes = state.objects().stream().filter(it -> !kept.contains(it)).toList();
        var work =
                new EnsureAddon(
                        addon.name(),
                        isRemoved(addon) ? AddonGoal.REMOVE : AddonGoal.APPLY,
                        addon.namespace(),
                        JsonText.compact(objects.objects()),
                        objects.secretValues(),
                        addon.once(),
                        deletes);
        var reason =
                built && known.isEmpty()
                        ? Optional.of(
                                new Reason(Why.ORDER, "no server reported the state of the add-on"))
                        : difference(work, state, server);
        // Pods on a host that is offline or leaving cannot become ready.
        boolean allOnline =
                cluster.leaving().isEmpty()
                        && cluster.hosts().values().stream().allMatch(BoundHost::here);
        if (reason.isEmpty() && !state.unhealthy().isEmpty() && allOnline) {
            work = EnsureAddon.await(addon.name());
            reason = Optional.of(new Reason(Why.NOT_READY, String.join("; ", state.unhealthy())));
        }
        if (reason.isPresent()) {
            plan.add(
                    Step.of(stepId(addon), work, reason.get(), addon.timeout())
                            .on("", server.id(), ROLE)
                            .with(work.deletes().isEmpty() ? Effect.NONE : Effect.DESTROY)
                            .withDowntime(
                                    work.deletes().stream()
                                                            .anyMatch(it ->
                                                                    it.startsWith("HelmChart."))
                                                    && !state.release().isEmpty()
                                            ? "uninstalls " + state.release()
                                            : "")
                            .after(after));
            if (work.goal() != AddonGoal.AWAIT) {
                after.add(stepId(addon));
            }
        }
    }

    private Optional<Reason> difference(EnsureAddon work, AddonState state, BoundHost server) {
        if (work.goal() == AddonGoal.REMOVE) {
            return Optional.of(new Reason(Why.LEFT_SPEC, "remove: true"))
                    .filter(_ -> state.exists());
        }
        if (!state.exists()) {
            return Optional.of(new Reason(Why.ABSENT, ""));
        }
        if (work.once() && state.handedOver()) {
            return Optional.empty();
        }
        if (state.digest().isEmpty()) {
            return Optional.of(
                    new Reason(
                            Why.DIFFERS,
                            Stream.concat(
                                            Stream.of("the last apply did not finish"),
                                            state.unhealthy().stream())
                                    .collect(Collectors.joining("; "))));
        }
        var digest =
                cluster.material()
                        .digests(server.id(), "addon", false, work.identity())
                        .map(Material.SlotDigests::digest);
        if (!digest.equals(Optional.of(state.digest())) || work.once() != state.handedOver()) {
            return Optional.of(new Reason(Why.DIFFERS, "the add-on or one of its secrets changed"));
        }
        return Optional.of(new Reason(Why.DIFFERS, String.join(", ", state.drift())))
                .filter(_ -> !state.drift().isEmpty());
    }
}
