package io.davit.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.davit.controller.server.startup.ControllerRig;
import io.davit.proto.operator.v1.ListHostsRequest;
import io.davit.proto.operator.v1.RemoveOperatorRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A credential is renewed while it is used. */
class CredentialTest {

    @TempDir private Path directory;

    private ControllerRig rig;

    @BeforeEach
    void start() throws IOException {
        rig = ControllerRig.start(directory.resolve("controller"));
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    private Path folder() {
        return directory.resolve("credential");
    }

    private static Clock daysAgo(int days) {
        return Clock.offset(Clock.systemUTC(), Duration.ofDays(-days));
    }

    private void use(Clock clock) {
        try (var connection = Connection.usual(folder(), clock)) {
            connection.ask(c -> c.hosts().list(ListHostsRequest.getDefaultInstance()));
        }
    }

    @Test
    void itIsRenewedInUseAndItsCopiesGoOn() throws IOException {
        rig.advance(Duration.ofDays(-200));
        var copied = rig.newAdmin("anna");
        copied.write(folder());
        use(daysAgo(100));
        assertThat(Credential.read(folder())).as("not due yet").isEqualTo(copied);

        rig.advance(Duration.ofDays(200));
        use(Clock.systemUTC());
        var next = Credential.read(folder());
        assertThat(next).isNotEqualTo(copied);
        assertThat(next.privateKeyPem()).isEqualTo(copied.privateKeyPem());

        copied.write(folder());
        use(Clock.systemUTC());
        assertThat(Credential.read(folder())).as("once a day").isEqualTo(copied);
        next.write(folder());
        use(Clock.systemUTC());
    }

    @Test
    void aRemovedOperatorRenewsNothing() throws IOException {
        rig.advance(Duration.ofDays(-200));
        var anna = rig.newAdmin("anna");
        anna.write(folder());
        rig.advance(Duration.ofDays(200));
        try (var root = Connection.local(rig.socket())) {
            root.ask(c ->
                    c.onThisHost()
                            .removeOperator(
                                    RemoveOperatorRequest.newBuilder().setName("anna").build()));
        }
        assertThatThrownBy(() -> use(Clock.systemUTC())).hasMessageContaining("does not exist");
        assertThat(Credential.read(folder())).isEqualTo(anna);
    }
}
