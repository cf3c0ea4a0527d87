package io.davit.controller.engine.run;

import io.davit.controller.plan.step.Step;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;

/** How the steps of a run have ended, for those that wait for them. */
final class StepEnds {

    private final Map<String, Boolean> ends = new ConcurrentHashMap<>();

    /** One for each step: whoever waits is woken by that step alone. */
    private final Map<String, CountDownLatch> open = new HashMap<>();

    StepEnds(List<Step> steps) {
        steps.forEach(step -> open.put(step.id(), new CountDownLatch(1)));
    }

    /** The first end counts. */
    void end(String stepId, boolean well) {
        ends.putIfAbsent(stepId, well);
        latch(stepId).countDown();
    }

    boolean ended(String stepId) {
        return ends.containsKey(stepId);
    }

    boolean well(String stepId) {
        return ends.getOrDefault(stepId, false);
    }

    /** All that it depends on ended well, or is in the same batch before it. */
    boolean ready(Step step, List<Step> batch) {
        return step.dependsOn().stream()
                .allMatch(id -> well(id) || batch.stream().anyMatch(b -> b.id().equals(id)));
    }

    /**
     * Waits until all that the step depends on has ended. Each of those has a deadline of its own,
     * and every queue ends all its steps, so this ends too.
     *
     * @return the one that did not end well
     */
    Optional<String> awaitDependencies(Step step) throws InterruptedException {
        for (String id : step.dependsOn()) {
            latch(id).await();
            if (!well(id)) {
                return Optional.of(id);
            }
        }
        return Optional.empty();
    }

    /** Waits until these have ended, well or not. */
    void await(List<String> stepIds) throws InterruptedException {
        for (String id : stepIds) {
            latch(id).await();
        }
    }

    private CountDownLatch latch(String id) {
        return Optional.ofNullable(open.get(id))
                .orElseThrow(() ->
                        new IllegalStateException(
                                "cannot wait for " + id + ": it is not in the plan"));
    }
}
