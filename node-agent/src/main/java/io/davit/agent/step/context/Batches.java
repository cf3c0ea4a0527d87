package io.davit.agent.step.context;

import io.davit.common.Names;
import io.davit.proto.agent.v1.ExecuteBatch;
import io.davit.proto.agent.v1.Step;
import java.util.HashSet;
import java.util.Optional;
import java.util.regex.Pattern;

/** What a batch must look like before any of it is accepted. */
final class Batches {

    private static final Pattern OPERATION = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");
    private static final Pattern STEP = Pattern.compile("[\\x21-\\x7e]{1,128}");
    private static final Pattern EPOCH_ID = Pattern.compile("|[0-9a-f]{32}");
    private static final int MOST_STEPS = 1_000;

    private Batches() {}

    /** Why it is malformed; empty if it is not. */
    static Optional<String> problem(ExecuteBatch batch) {
        if (!OPERATION.matcher(batch.getOperationId()).matches()) {
            return wrong("operation id", batch.getOperationId(), OPERATION);
        }
        if (!EPOCH_ID.matcher(batch.getEpochId()).matches()) {
            return wrong("epoch id", batch.getEpochId(), EPOCH_ID);
        }
        if (batch.getStepsCount() == 0 || batch.getStepsCount() > MOST_STEPS) {
            return Optional.of(
                    "the batch has %d steps; expected 1 to %d"
                            .formatted(batch.getStepsCount(), MOST_STEPS));
        }
        var ids = new HashSet<String>();
        for (Step step : batch.getStepsList()) {
            String id = Names.printable(step.getStepId());
            if (!STEP.matcher(step.getStepId()).matches()) {
                return wrong("step id", step.getStepId(), STEP);
            }
            if (!ids.add(step.getStepId())) {
                return Optional.of("step " + id + " appears twice");
            }
            if (step.getAttempt() < 1) {
                return Optional.of("step " + id + ": the attempt number must be at least 1");
            }
            if (step.getKindCase() == Step.KindCase.KIND_NOT_SET) {
                return Optional.of("step " + id + " is of a kind that this agent does not know");
            }
        }
        return Optional.empty();
    }

    private static Optional<String> wrong(String what, String is, Pattern form) {
        return Optional.of(
                "%s \"%s\" does not match %s".formatted(what, Names.printable(is), form));
    }
}
