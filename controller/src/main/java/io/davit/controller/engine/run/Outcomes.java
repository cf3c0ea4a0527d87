package io.davit.controller.engine.run;

import io.davit.controller.engine.operation.StepRecord;
import io.davit.controller.engine.operation.StepState;
import io.davit.controller.fleet.session.StepOutcome;
import java.time.Instant;
import java.util.List;

/** Turns an outcome into a step's state. */
final class Outcomes {

    private Outcomes() {}

    static StepRecord apply(StepRecord step, StepOutcome outcome, Instant now) {
        return switch (outcome) {
            case StepOutcome.Unchanged _ ->
                    step.ended(StepState.UNCHANGED, "no change needed", "", List.of(), now);
            case StepOutcome.Changed changed ->
                    step.ended(StepState.CHANGED, changed.what(), "", List.of(), now);
            case StepOutcome.Retry retry ->
                    step.ended(StepState.RETRYING, retry.why(), "", List.of(), now);
            case StepOutcome.Blocked blocked ->
                    step.ended(StepState.BLOCKED, blocked.why(), blocked.remedy(), List.of(), now);
            case StepOutcome.Stale stale ->
                    step.ended(StepState.RETRYING, stale.why(), "", List.of(), now);
            case StepOutcome.Failed failed ->
                    step.ended(
                            StepState.FAILED,
                            failed.why(),
                            "fix the cause, then apply again or resume the operation",
                            failed.logLines(),
                            now);
            case StepOutcome.Unknown unknown ->
                    step.ended(StepState.UNKNOWN, unknown.why(), "", List.of(), now);
        };
    }
}
