package io.davit.controller.engine.operation;

import io.davit.common.HostId;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.step.Action;
import io.davit.controller.plan.step.AgentWork;
import io.davit.controller.plan.step.Bindings;
import io.davit.controller.plan.step.ControllerWork;
import io.davit.controller.plan.step.Effect;
import io.davit.controller.plan.step.Plan;
import io.davit.controller.plan.step.Step;
import io.davit.controller.plan.step.Trait;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What a person approved: a plan made on the way may do a part of it, and nothing else.
 *
 * @param generation of the spec
 * @param bindings name → HostId of all hosts
 * @param effects "HOST ROLE EFFECT"; an approved effect includes {@link Effect#NONE} on that host
 *     and role
 * @param destructiveIds every id that a destructive step names
 */
public record Envelope(
        long generation,
        Map<String, HostId> bindings,
        Set<String> effects,
        Set<String> destructiveIds) {

    public Envelope {
        bindings = Collections.unmodifiableSortedMap(new TreeMap<>(bindings));
        effects = Collections.unmodifiableSortedSet(new TreeSet<>(effects));
        destructiveIds = Collections.unmodifiableSortedSet(new TreeSet<>(destructiveIds));
    }

    /** What approving this plan means; {@code bindings} include the plan's new ones. */
    public static Envelope of(Plan plan, Bindings bindings) {
        return new Envelope(plan.generation(), bindings.byName(), Set.of(), Set.of())
                .with(plan.steps());
    }

    /** This, and what these steps do. */
    public Envelope with(List<Step> approved) {
        var more = new TreeSet<>(effects);
        var ids = new TreeSet<>(destructiveIds);
        for (Step step : approved) {
            more.add(effect(step, step.effect()));
            more.add(effect(step, Effect.NONE));
            ids.addAll(destructiveIds(step));
        }
        return new Envelope(generation, bindings, more, ids);
    }

    /**
     * Of the next version of an upgrade that was approved as a whole: what its own plan does, but
     * for what would end or be destroyed.
     */
    public Envelope next(Plan plan) {
        return new Envelope(plan.generation(), bindings, effects, destructiveIds)
                .with(
                        plan.steps().stream()
                                .filter(step -> step.effect() != Effect.STOP)
                                .filter(step -> step.effect() != Effect.DESTROY)
                                .filter(step -> destructiveIds(step).isEmpty())
                                .toList());
    }

    /** The steps of a plan that go beyond this; all of them if spec or bindings are others. */
    public List<Step> outside(Plan plan, Bindings now) {
        if (plan.generation() != generation || !follows(now)) {
            return plan.steps();
        }
        return plan.steps().stream().filter(step -> !holds(step)).toList();
    }

    /** The bindings are those that were approved, but for hosts that were to leave and have. */
    private boolean follows(Bindings now) {
        return bindings.entrySet().stream()
                        .allMatch(approved ->
                                now.host(approved.getKey())
                                        .map(approved.getValue()::equals)
                                        .orElse(
                                                destructiveIds.contains(
                                                        approved.getValue().value())))
                && bindings.keySet().containsAll(now.byName().keySet());
    }

    private boolean holds(Step step) {
        return (effects.contains(effect(step, step.effect()))
                        || step.work().has(Trait.READ_ONLY)
                        || isImpliedBySpec(step)
                        || startsInstead(step)
                        || letsIn(step))
                && destructiveIds.containsAll(destructiveIds(step));
    }

    /** What was to restart has died before its turn: to start it is the second half of that. */
    private boolean startsInstead(Step step) {
        return step.effect() == Effect.START && effects.contains(effect(step, Effect.RESTART));
    }

    /**
     * A worker that is to start has to be let in, and while no server answers nobody can tell
     * whether it would be.
     */
    private boolean letsIn(Step step) {
        return step.runs(Action.NODE_FORGET_PASSWORD)
                && effects.contains(
                        effect(step.about(step.host(), Role.WORKER.text()), Effect.START));
    }

    private boolean isImpliedBySpec(Step step) {
        return step.work().has(Trait.IMPLIED_BY_SPEC)
                && step.effect() == Effect.NONE
                && (step.host().isEmpty() || bindings.containsKey(step.host()));
    }

    private static String effect(Step step, Effect effect) {
        return step.host() + " " + step.role() + " " + effect.text();
    }

    private static List<String> destructiveIds(Step step) {
        return switch (step.work()) {
            case AgentWork.RemoveRole remove -> List.of(remove.host().id());
            case AgentWork.EnsureAddon addon -> addon.deletes();
            case ControllerWork.EndBinding end -> List.of(end.hostId().id());
            case ControllerWork.RotateAgentToken rotate ->
                    rotate.excludedHosts().keySet().stream().map(HostId::value).toList();
            case ControllerWork.RotateServerCredentials rotate ->
                    rotate.excludedHosts().keySet().stream().map(HostId::value).toList();
            case AgentWork.RunAction action when step.effect() == Effect.DESTROY ->
                    List.of(action.args().getOrDefault("uid", ""));
            default -> List.of();
        };
    }
}
