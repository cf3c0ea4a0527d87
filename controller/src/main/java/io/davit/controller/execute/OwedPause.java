package io.davit.controller.execute;

import io.davit.controller.plan.ControllerWork.Pause;
import io.davit.controller.plan.Plan;
import io.davit.controller.plan.Step;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A pause that an operation has not come to yet outlasts a new plan. The planner drafts none once
 * the last host of the stage has restarted: hosts do not tell whether anybody has looked.
 */
final class OwedPause {

    private OwedPause() {}

    /**
     * The plan with that pause, before all that waited for it.
     *
     * @param before the steps of the operation's last plan
     */
    static Plan keep(Plan plan, List<StepRecord> before) {
        var owed =
                before.stream()
                        .filter(it -> it.step().work() instanceof Pause && !it.state().well())
                        .map(StepRecord::step)
                        .findFirst();
        if (owed.isEmpty() || plan.steps().stream().anyMatch(it -> it.work() instanceof Pause)) {
            return plan;
        }
        Step pause = owed.get();
        var waiting =
                before.stream()
                        .map(StepRecord::step)
                        .filter(it -> it.dependsOn().contains(pause.id()))
                        .map(Step::id)
                        .collect(Collectors.toSet());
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
