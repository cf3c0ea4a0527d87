package io.davit.controller.engine.operation;

import io.davit.controller.fleet.session.StepOutcome;
import io.davit.controller.plan.step.AgentWork.RunAction;
import io.davit.controller.plan.step.ControllerWork.AwaitTurn;
import io.davit.controller.plan.step.Step;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/** Asks that no further step starts, and that none waits on: for good, or for a while. */
public final class Cancellation {

    /** By which a server gets clients, and a node Pods, that were taken from them. */
    private static final Set<String> GIVING_BACK = Set.of("lb-ready", "node-uncordon");

    private volatile boolean asked;

    /** Whose wish a pause is; empty where it is none. */
    private volatile Optional<String> pausedBy = Optional.empty();

    private volatile boolean outsideWindow;

    /** A person wants this run now, whatever the maintenance window says. */
    public Cancellation outsideWindow() {
        outsideWindow = true;
        return this;
    }

    public boolean heedsWindow() {
        return !outsideWindow;
    }

    /** For good, also where it was for a while before. */
    public synchronized void ask() {
        pausedBy = Optional.empty();
        asked = true;
    }

    /** Until somebody resumes the operation. */
    public synchronized void pause(String by) {
        if (!asked) {
            pausedBy = Optional.of(by);
            asked = true;
        }
    }

    /** Who wants it for a while only. */
    public Optional<String> pausedBy() {
        return pausedBy;
    }

    public boolean asked() {
        return asked;
    }

    /** It is not begun any more. What was taken out for a while is given back all the same. */
    public boolean stops(Step step) {
        return asked && !givesBack(step);
    }

    public static boolean givesBack(Step step) {
        return step.work() instanceof AwaitTurn
                || step.work() instanceof RunAction action && GIVING_BACK.contains(action.action());
    }

    /** Of a step that ends for it, in the words of the agents. */
    public static StepOutcome outcome(String where) {
        return new StepOutcome.Retry(Duration.ZERO, "cancelled: " + where);
    }
}
