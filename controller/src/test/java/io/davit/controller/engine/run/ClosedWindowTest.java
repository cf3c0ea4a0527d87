package io.davit.controller.engine.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.controller.engine.operation.Envelope;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Blocker;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ClosedWindowTest {

    private static OperationRecord paused(String cause) {
        var envelope = new Envelope(1, Map.of(), Set.of(), Set.of());
        return OperationRecord.start(
                        "op-1", "small", 1, envelope, Approval.of(false), "anna", Instant.EPOCH)
                .ended(
                        OperationState.PAUSED,
                        List.of(Blocker.of(cause, "")),
                        List.of(),
                        Instant.EPOCH);
    }

    @Test
    void recognizesAPauseStoredByAnEarlierRelease() {
        assertThat(ClosedWindow.holds(paused("paused by the file (upgrade.window)"))).isTrue();
    }

    @Test
    void ignoresAPauseByAnOperator() {
        assertThat(ClosedWindow.holds(paused("paused by anna"))).isFalse();
    }
}
