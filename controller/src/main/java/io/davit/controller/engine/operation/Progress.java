package io.davit.controller.engine.operation;

import io.davit.controller.plan.step.ControllerWork.AwaitTurn;
import io.davit.controller.plan.step.Effect;
import io.davit.controller.plan.step.Step;
import java.util.ArrayList;
import java.util.List;

/** How far an operation is, for somebody who does not watch it. */
public final class Progress {

    private static final int NAMED = 3;

    private Progress() {}

    /**
     * In one line, "2 restarts to go, next: w2; now w1/worker/soak: …"; empty where nothing is to
     * be said.
     */
    public static String of(List<StepRecord> steps) {
        var parts = new ArrayList<String>();
        var toGo =
                steps.stream()
                        .filter(it -> it.state() == StepState.WAITING)
                        .map(StepRecord::step)
                        .filter(it -> it.effect() == Effect.RESTART)
                        .map(Step::host)
                        .toList();
        if (!toGo.isEmpty()) {
            parts.add(
                    "%d restart%s remaining, next: %s"
                            .formatted(toGo.size(), toGo.size() == 1 ? "" : "s", toGo.getFirst()));
        }
        // a turn that is waited for runs from the beginning
        var running =
                steps.stream()
                        .filter(it ->
                                it.state() == StepState.RUNNING
                                        && !(it.step().work() instanceof AwaitTurn))
                        .toList();
        running.stream()
                .limit(NAMED)
                .forEach(it ->
                        parts.add(
                                "now %s: %s"
                                        .formatted(
                                                it.step().id(),
                                                it.detail().isEmpty()
                                                        ? it.step().reason()
                                                        : it.detail())));
        if (running.size() > NAMED) {
            parts.add("and %d more".formatted(running.size() - NAMED));
        }
        return String.join("; ", parts);
    }
}
