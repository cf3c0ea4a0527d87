package io.davit.controller.server.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.davit.cli.client.Connection;
import io.davit.cli.client.Credential;
import io.davit.common.JoinToken;
import io.davit.proto.operator.v1.CreateTokenRequest;
import io.davit.proto.operator.v1.HostRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A machine whose identity is lost gets another one and stays the host that it was. */
class ReturningHostTest {

    @TempDir private Path directory;

    private ControllerRig rig;
    private Credential anna;
    private TestAgent lost;
    private String id;

    @BeforeEach
    void start() throws Exception {
        rig = ControllerRig.start(directory);
        anna = rig.newAdmin("anna");
        lost = new TestAgent();
        lost.enrol(
                rig.serving().enrolmentPort(),
                rig.newToken(anna, CreateTokenRequest.getDefaultInstance()));
        id = lost.identity().getHostId();
    }

    @AfterEach
    void stop() {
        lost.close();
        rig.close();
    }

    private JoinToken tokenForIt() {
        return rig.newToken(
                anna, CreateTokenRequest.newBuilder().setHost(id.substring(0, 12)).build());
    }

    private Status refusal(TestAgent agent, JoinToken token) {
        return catchThrowableOfType(
                        StatusRuntimeException.class,
                        () -> agent.enrol(rig.serving().enrolmentPort(), token))
                .getStatus();
    }

    @Test
    void itKeepsItsIdAndWhatItHadBeforeIsRefused() throws Exception {
        var token = tokenForIt();
        try (var back = new TestAgent()) {
            back.enrol(rig.serving().enrolmentPort(), token);
            assertThat(back.identity().getHostId()).isEqualTo(id);
            back.enrol(rig.serving().enrolmentPort(), token); // a lost reply
            back.connect(rig.serving().agentsPort());
            assertThat(back.next().hasWelcome()).isTrue();

            lost.connect(rig.serving().agentsPort());
            assertThat(lost.end().getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
            try (var another = new TestAgent()) {
                assertThat(refusal(another, token).getDescription())
                        .contains("has reached its limit");
            }
        }
    }

    @Test
    void nobodyTakesThePlaceOfAHostThatIsHere() throws Exception {
        var token = tokenForIt();
        lost.connect(rig.serving().agentsPort());
        assertThat(lost.next().hasWelcome()).isTrue();
        try (var thief = new TestAgent()) {
            assertThat(refusal(thief, token).getCode()).isEqualTo(Status.Code.ALREADY_EXISTS);
            lost.close();
            Awaitility.await()
                    .until(() -> thief.enrol(rig.serving().enrolmentPort(), token).hasEnrolled());
        }
    }

    @Test
    void anotherMachineIsNotTheHost() {
        try (var other = new TestAgent().onMachine("1".repeat(32))) {
            assertThat(refusal(other, tokenForIt()).getDescription())
                    .contains("is not the original host", "--replace");
        }
    }

    @Test
    void whoWasRemovedDoesNotComeBackSo() {
        var token = tokenForIt();
        try (var connection = Connection.open(anna)) {
            connection.ask(c -> c.hosts().remove(HostRequest.newBuilder().setHostId(id).build()));
        }
        try (var back = new TestAgent()) {
            assertThat(refusal(back, token).getDescription()).contains("has been removed");
        }
        assertThat(catchThrowableOfType(io.davit.cli.client.CliException.class, this::tokenForIt))
                .hasMessageContaining("was removed");
    }
}
