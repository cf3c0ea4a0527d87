package io.davit.controller.engine.run;

import io.davit.controller.engine.operation.Cancellation;
import io.davit.controller.engine.operation.StepRecord;
import io.davit.controller.engine.operation.StepState;
import io.davit.controller.engine.ports.Timer;
import io.davit.controller.plan.step.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Runs the stored plan of an operation once. A step starts only after its dependencies succeeded.
 *
 * <ol>
 *   <li>Each host's steps form a queue, in the plan's order. A step without a host has its own
 *       queue. Queues run concurrently.
 *   <li>If a step fails, the rest of its queue and all dependent steps are skipped.
 *   <li>After a cancellation only clean-up steps start ({@link Cancellation#stops}).
 *   <li>A step that a workflow kept from an earlier run is continued if it is running, and is not
 *       repeated if it has ended.
 * </ol>
 */
public final class GraphRun {

    /** Runs one or more steps of a queue, and passes each result to {@link #end}. */
    interface BatchRunner {
        /** Returns the number of steps that succeeded, or 0 if a step did not. */
        int run(List<Step> queue, int from) throws InterruptedException;
    }

    /** Runs one step, and returns its final record. */
    public interface StepRunner {
        StepRecord run(StepRecord step) throws InterruptedException;
    }

    private final OperationFeed feed;
    private final Cancellation cancellation;
    private final Timer timer;
    private final List<Step> plan;
    private final StepEnds ends;

    public GraphRun(OperationFeed feed, Cancellation cancellation, Timer timer) {
        this.feed = feed;
        this.cancellation = cancellation;
        this.timer = timer;
        this.plan = feed.steps().stream().map(StepRecord::step).toList();
        this.ends = new StepEnds(plan);
        feed.steps().stream()
                .filter(it -> it.state() != StepState.WAITING && it.state() != StepState.RUNNING)
                .forEach(it -> ends.end(it.step().id(), it.state().well()));
    }

    StepEnds ends() {
        return ends;
    }

    /** Runs the steps without batching, and returns when all have ended or are skipped. */
    public void runEach(StepRunner runner) throws InterruptedException {
        run((queue, from) -> end(runner.run(feed.step(queue.get(from).id()))) ? 1 : 0);
    }

    /** Returns when all steps have ended or are skipped. */
    void run(BatchRunner runner) throws InterruptedException {
        var queues = HostQueues.of(plan.stream().filter(it -> !ends.ended(it.id())).toList());
        var running = new ArrayList<Future<?>>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            try {
                queues.values()
                        .forEach(steps ->
                                running.add(
                                        threads.submit(() -> {
                                            runQueue(steps, runner);
                                            return null;
                                        })));
                for (Future<?> queue : running) {
                    queue.get();
                }
            } catch (ExecutionException e) {
                threads.shutdownNow();
                throw new IllegalStateException("cannot run the plan: " + e.getCause(), e);
            } catch (InterruptedException e) {
                threads.shutdownNow();
                throw e;
            }
        }
    }

    private void runQueue(List<Step> steps, BatchRunner runner) throws InterruptedException {
        int next = 0;
        try {
            while (next < steps.size()) {
                Step step = steps.get(next);
                var broken = ends.awaitDependencies(step);
                if (cancellation.stops(step) && feed.step(step.id()).state() != StepState.RUNNING) {
                    skip(steps.subList(next, steps.size()), "cancelled");
                    return;
                }
                if (broken.isPresent()) {
                    skip(steps.subList(next, steps.size()), broken.get() + " did not succeed");
                    return;
                }
                int count = runner.run(steps, next);
                if (count == 0) {
                    skip(
                            steps.subList(next, steps.size()).stream()
                                    .filter(s -> !ends.ended(s.id()))
                                    .toList(),
                            "an earlier step on this host did not succeed");
                    return;
                }
                next += count;
            }
        } finally {
            steps.forEach(step -> ends.end(step.id(), false)); // The first result counts.
        }
    }

    private void skip(List<Step> steps, String why) {
        steps.forEach(step -> end(feed.step(step.id()).skipped(why, timer.now())));
    }

    /** Stores a step's result, releases the steps that wait for it, and returns its success. */
    boolean end(StepRecord step) {
        feed.moved(step);
        ends.end(step.step().id(), step.state().well());
        return step.state().well();
    }
}
