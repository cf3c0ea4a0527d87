package io.davit.controller.server.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import io.davit.cli.client.Connection;
import io.davit.cli.client.Credential;
import io.davit.common.HostId;
import io.davit.common.JavaTls;
import io.davit.common.Pem;
import io.davit.controller.Specs;
import io.davit.controller.cluster.accepted.StoredOperations;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.security.access.AccessLevel;
import io.davit.proto.operator.v1.CreateTokenRequest;
import io.davit.proto.operator.v1.RemoveClusterRequest;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Scrapes a real controller after it has removed a cluster. */
class ActivityMetricsTest {

    @TempDir private Path directory;
    private ControllerRig rig;
    private Credential admin;

    @BeforeEach
    void removeACluster() throws Exception {
        rig = ControllerRig.start(directory, base -> EngineWiring.make(base, () -> {}));
        admin = rig.newAdmin("anna");
        try (var agent = new TestAgent();
                var connection = Connection.open(admin)) {
            agent.enrol(
                    rig.serving().enrolmentPort(),
                    rig.newToken(
                            admin, CreateTokenRequest.newBuilder().setAutoApprove(true).build()));
            rig.accept(Specs.SMALL, Map.of("w1", new HostId(agent.identity().getHostId())));
            var operations =
                    new StoredOperations(rig.foundation().changes(), rig.foundation().store());
            operations.save(
                    operations
                            .find("op-small")
                            .orElseThrow()
                            .ended(OperationState.CANCELLED, List.of(), List.of(), Instant.now()));
            var remove =
                    RemoveClusterRequest.newBuilder()
                            .setCluster("small")
                            .setKeepData(true)
                            .addUnreachable("w1");
            remove.addRemovals(agent.identity().getHostId());
            assertThat(connection.ask(c -> c.clusters().remove(remove.build())).hasNeedsApproval())
                    .isFalse();
        }
        await().untilAsserted(() -> assertThat(scrape()).contains("EndCluster"));
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    private String scrape() throws Exception {
        String token = Files.readString(directory.resolve("monitoring.token")).strip();
        var page = URI.create("https://127.0.0.1:" + rig.serving().monitoringPort() + "/metrics");
        var request = HttpRequest.newBuilder(page).header("Authorization", "Bearer " + token);
        var tls = JavaTls.client(Pem.certificates(admin.caBundlePem()));
        try (var client = HttpClient.newBuilder().sslContext(tls).build()) {
            return client.send(request.build(), BodyHandlers.ofString()).body();
        }
    }

    @Test
    void reportsCallsPlansStepsAndCommits() throws Exception {
        rig.setLevel("anna", AccessLevel.VIEWER, true);
        assertThatThrownBy(() -> rig.newToken(admin, CreateTokenRequest.getDefaultInstance()))
                .hasMessageContaining("access level");
        String calls =
                "davit_grpc_call_duration_seconds_count{method=\"Create\",service=\"davit.operator.v1.Tokens\",status=\"%s\"}"
                    + " 1\n";
        await().untilAsserted(() ->
                assertThat(scrape())
                        .contains(calls.formatted("OK"), calls.formatted("PERMISSION_DENIED")));
        assertThat(scrape())
                .contains("# TYPE davit_grpc_call_duration_seconds histogram")
                .contains("davit_plan_duration_seconds_count{phase=\"observe\"}")
                .contains("davit_plan_duration_seconds_count{phase=\"compute\"}")
                .contains(
                        "davit_step_duration_seconds_count{kind=\"EndBinding\",result=\"changed\"}"
                                + " 1\n")
                .contains("davit_state_commit_duration_seconds_bucket{result=\"ok\",le=\"0.005\"}")
                .doesNotContain("result=\"running\"", "grpc_server_");
    }

    @Test
    void passesPromtool() throws Exception {
        Path page = Files.writeString(directory.resolve("page.txt"), scrape());
        Process promtool;
        try {
            promtool =
                    new ProcessBuilder("promtool", "check", "metrics")
                            .redirectInput(page.toFile())
                            .redirectErrorStream(true)
                            .start();
        } catch (IOException e) {
            promtool = abort("promtool is not on the PATH");
        }
        assertThat(new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .isEmpty();
        assertThat(promtool.waitFor()).isZero();
    }
}
