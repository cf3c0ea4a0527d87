package io.davit.controller.engine.run;

import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.operation.OperationStore;
import io.davit.controller.engine.operation.StepRecord;
import io.davit.controller.model.spec.ClusterSpec;
import io.davit.controller.plan.rollout.UpgradePause;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.ControllerWork.Pause;
import io.davit.controller.plan.step.Plan;
import io.davit.controller.plan.step.Step;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A pause that nobody has come to yet outlasts a new plan, and a new apply. The planner drafts none
 * once the last host of the stage has restarted: hosts do not tell whether anybody has looked.
 */
final class OwedPause {

    private OwedPause() {}

    /**
     * An operation's next plan with the pause that it owes.
     *
     * @param before the steps of its last plan
     */
    static Plan keep(
            Plan plan, ClusterSpec spec, OperationRecord operation, List<StepRecord> before) {
        var owed = owed(before);
        var kept = owed.map(it -> insert(it, plan, before)).orElse(plan);
        if (operation.next().isEmpty() || pauses(kept)) {
            return kept;
        }
        var steps = new ArrayList<>(plan.steps());
        owed.filter(it -> waiting(it, before).isEmpty())
                .map(it -> it.after(steps.stream().map(Step::id).toList()))
                .or(() -> UpgradePause.beforeNextVersion(spec, steps))
                .ifPresent(steps::add);
        return plan.withSteps(steps);
    }

    /** The first plan of an apply with the pause that the upgrade before it did not come to. */
    static Plan inherit(Plan plan, ClusterSpec spec, Approval approval, OperationStore store) {
        var wanted = spec.upgrade().pauseAfter().map(Pause::new);
        if (wanted.isEmpty()
                || approval.restoresSnapshot()
                || plan.steps().stream().noneMatch(OwedPause::upgrades)) {
            return plan;
        }
        var before =
                store.list(spec.name(), Integer.MAX_VALUE).stream()
                        .map(it -> store.steps(it.id()))
                        .filter(steps ->
                                steps.stream().map(StepRecord::step).anyMatch(OwedPause::upgrades))
                        .findFirst()
                        .orElse(List.of());
        var kept =
                owed(before)
                        .filter(it -> it.work().equals(wanted.get()))
                        .map(it ->
                                !waiting(it, before).isEmpty()
                                        ? insert(it, plan, before)
                                        : isNext(plan, before) ? beginWith(it, plan) : plan)
                        .orElse(plan);
        return kept.steps().size() == plan.steps().size()
                ? plan
                : kept.with(
                        List.of(),
                        List.of(),
                        List.of(
                                "the previous operation stopped before its planned pause, so this"
                                        + " operation will "
                                        + wanted.get().what()));
    }

    /** It brings none of the versions that these steps did. */
    private static boolean isNext(Plan plan, List<StepRecord> before) {
        var brought =
                before.stream()
                        .map(StepRecord::step)
                        .filter(OwedPause::upgrades)
                        .map(Step::work)
                        .collect(Collectors.toSet());
        return plan.steps().stream().map(Step::work).noneMatch(brought::contains);
    }

    /** It stood at the end of the version before. */
    private static Plan beginWith(Step owed, Plan plan) {
        var pause = Step.of(owed.id() + "-before", owed.work(), owed.reason(), owed.deadline());
        var steps = new ArrayList<>(List.of(pause));
        plan.steps()
                .forEach(it ->
                        steps.add(it.dependsOn().isEmpty() ? it.after(List.of(pause.id())) : it));
        return plan.withSteps(steps);
    }

    private static boolean upgrades(Step step) {
        return step.versionChange() > 0;
    }

    private static boolean pauses(Plan plan) {
        return plan.steps().stream().anyMatch(it -> it.work() instanceof Pause);
    }

    private static Optional<Step> owed(List<StepRecord> before) {
        return before.stream()
                .filter(it -> it.step().work() instanceof Pause && !it.state().well())
                .map(StepRecord::step)
                .findFirst();
    }

    private static Set<String> waiting(Step pause, List<StepRecord> before) {
        return before.stream()
                .map(StepRecord::step)
                .filter(it -> it.dependsOn().contains(pause.id()))
                .map(Step::id)
                .collect(Collectors.toSet());
    }

    /** Before all that waited for it, unless the plan has a pause of its own. */
    private static Plan insert(Step pause, Plan plan, List<StepRecord> before) {
        if (pauses(plan)) {
            return plan;
        }
        var waiting = waiting(pause, before);
        var steps = new LinkedHashMap<String, Step>();
        for (Step step : plan.steps()) {
            var after = new ArrayList<>(step.dependsOn());
            if (waiting.contains(step.id())) {
                steps.putIfAbsent(
                        pause.id(),
                        pause.after(
                                pause.dependsOn().stream().filter(steps::containsKey).toList()));
                after.add(pause.id());
            }
            steps.put(step.id(), step.after(after));
        }
        return plan.withSteps(List.copyOf(steps.values()));
    }
}
