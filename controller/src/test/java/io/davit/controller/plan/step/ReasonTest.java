package io.davit.controller.plan.step;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.controller.plan.step.Reason.Why;
import org.junit.jupiter.api.Test;

class ReasonTest {

    @Test
    void anOrderingStepShowsOnlyItsNote() {
        assertThat(new Reason(Why.ORDER, "s1 has restarted")).hasToString("s1 has restarted");
        assertThat(new Reason(Why.ORDER, "")).hasToString("required by the order of steps");
    }

    @Test
    void otherStepsShowTheCauseBeforeTheNote() {
        assertThat(new Reason(Why.DIFFERS, "content"))
                .hasToString("differs from the spec: content");
    }
}
