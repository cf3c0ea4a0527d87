package io.davit.cli.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.proto.operator.v1.Operation;
import io.davit.proto.operator.v1.OperationState;
import org.junit.jupiter.api.Test;

class ResultTextTest {

    private final Operation.Builder operation =
            Operation.newBuilder()
                    .setId("op1")
                    .setCluster("ha")
                    .setState(OperationState.OPERATION_STATE_DONE);

    private String text() {
        return ResultText.of(operation.build(), false)
                + "\n"
                + ResultText.nextCommand(operation.build()).orElse("");
    }

    @Test
    void aNewClusterLeadsToItsKubeconfig() {
        operation.getEndedAtBuilder().setSeconds(42);
        assertThat(text())
                .isEqualTo("Done after 42 s: cluster ha matches the spec.\nNext: davit status ha");

        operation.addStepsBuilder().getStepBuilder().setKind("MarkFirstServerStarted");
        assertThat(text()).endsWith("Next: davit kubeconfig ha");
    }

    @Test
    void aRemovedClusterHasNoNextCommand() {
        operation.addStepsBuilder().getStepBuilder().setKind("EndCluster");

        assertThat(text()).isEqualTo("Done: cluster ha was removed.\n");
    }

    @Test
    void aFailureEndsWithItsCausesAndWhy() {
        operation
                .setState(OperationState.OPERATION_STATE_FAILED)
                .addCausesBuilder()
                .setHost("w1")
                .setCause("disk full");

        assertThat(text()).isEqualTo("Failed:\n  w1: disk full\nNext: davit why op1");
    }

    @Test
    void stepsThatNeedApprovalAreNamed() {
        operation
                .setState(OperationState.OPERATION_STATE_NEEDS_APPROVAL)
                .addOutsideEnvelopeBuilder()
                .setHost("s1")
                .setTitle("restart k3s");

        assertThat(text())
                .endsWith(
                        "Steps that need approval: s1: restart k3s\n"
                                + "Next: davit operations approve op1");
    }
}
