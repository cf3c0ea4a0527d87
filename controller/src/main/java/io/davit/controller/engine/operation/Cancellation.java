package io.davit.controller.engine.operation;

import io.davit.controller.fleet.session.StepOutcome;
import io.davit.controller.plan.step.Step;
import io.davit.controller.plan.step.Trait;
import java.time.Duration;
import java.util.Optional;

/** Asks that no further step starts, and that none waits on: for good, or for a while. */
public final class Cancellation {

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
        return step.work().has(Trait.RESTORES_SERVICE);
    }

    /** Of a step that ends for it, in the words of the agents. */
    public static StepOutcome outcome(String where) {
        return new StepOutcome.Retry(Duration.ZERO, "cancelled: " + where);
    }
}
