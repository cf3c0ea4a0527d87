package io.davit.controller.server.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.davit.cli.client.Connection;
import io.davit.cli.client.Credential;
import io.davit.controller.cluster.accepted.StoredOperations;
import io.davit.controller.engine.operation.Envelope;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.plan.step.AgentWork;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.security.access.AccessLevel;
import io.davit.controller.security.audit.AuditTrail;
import io.davit.proto.operator.v1.OperationRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** To go on with the end of a cluster is to end it: a maintainer may not. */
class TakeDownRightsTest {

    private static final OperationRequest END =
            OperationRequest.newBuilder().setOperationId("op-end").build();

    @TempDir Path directory;

    private ControllerRig rig;
    private Credential anna;

    @BeforeEach
    void start() throws IOException {
        rig = ControllerRig.start(directory, base -> EngineWiring.make(base, () -> {}));
        anna = rig.newAdmin("anna");
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    private void store(OperationState state) {
        var base = rig.foundation();
        new StoredOperations(base.changes(), base.store())
                .save(
                        OperationRecord.start(
                                        "op-end",
                                        "small",
                                        1,
                                        new Envelope(1, Map.of(), Set.of(), Set.of()),
                                        new Approval(
                                                new Intent.TakeDown(AgentWork.Disposal.DESTROY),
                                                true,
                                                false,
                                                Set.of()),
                                        "anna",
                                        Instant.now())
                                .ended(state, List.of(), List.of(), Instant.now()));
    }

    private <A> A ask(Function<Connection, A> question) {
        try (Connection connection = Connection.open(anna)) {
            return connection.ask(question);
        }
    }

    private long decisions() {
        return new AuditTrail(rig.foundation().records())
                .newest(100).stream()
                        .filter(row -> row.method().startsWith("davit.operator.v1.Operations/"))
                        .count();
    }

    @Test
    void aMaintainerNeitherApprovesNorResumesIt() {
        rig.setLevel("anna", AccessLevel.MAINTAINER, true);

        store(OperationState.NEEDS_APPROVAL);
        assertThatThrownBy(() -> ask(c -> c.operations().approve(END)))
                .hasMessageContaining("removes a cluster, which requires the access level admin");
        store(OperationState.NEEDS_ATTENTION);
        assertThatThrownBy(() -> ask(c -> c.operations().resume(END)))
                .hasMessageContaining("removes a cluster, which requires the access level admin");
        assertThat(decisions()).isZero();
    }

    @Test
    void anAdminDoes() {
        store(OperationState.NEEDS_ATTENTION);

        assertThatThrownBy(() -> ask(c -> c.operations().resume(END)))
                .as("there is no such cluster to go on with")
                .hasMessageNotContaining("access level");
        assertThat(decisions()).isOne();
    }
}
