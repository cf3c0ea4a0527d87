package io.davit.agent.step.engine;

import static io.davit.agent.step.engine.EngineHarness.prepare;
import static io.davit.agent.step.engine.EngineHarness.step;
import static io.davit.agent.step.engine.EngineHarness.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.Keys;
import io.davit.common.RestartInputs;
import io.davit.proto.agent.v1.DesiredState;
import io.davit.proto.agent.v1.EnsureService;
import io.davit.proto.agent.v1.Outcome;
import io.davit.proto.agent.v1.Step;
import io.davit.proto.agent.v1.UnitState;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** k3s renews the certificates that it has made for itself at a start, and only then. */
final class EndingCertificatesTest {

    private static final String KUBELET = "/var/lib/rancher/k3s/agent/client-kubelet.crt";
    private static final String CONFIG =
            """
            server: "https://198.18.0.30:6443"
            token-file: "/etc/rancher/k3s/token"
            node-name: "w1"
            node-ip: "198.18.0.21"
            """;

    @TempDir Path directory;
    private EngineHarness harness;

    @BeforeEach
    void bringUp() throws Exception {
        harness = new EngineHarness(directory);
        byte[] program = "k3s".getBytes(StandardCharsets.UTF_8);
        assertThat(
                        harness.run(
                                prepare("worker"),
                                harness.artifact("worker", "k3s", "v1.34.1+k3s1", program, "k3s"),
                                write("worker", "worker.config", CONFIG, ""),
                                write(
                                        "worker",
                                        "worker.token",
                                        "K10" + "a".repeat(64) + "::node:" + "b".repeat(64) + "\n",
                                        ""),
                                service()))
                .allMatch(Outcome::hasChanged);
    }

    @AfterEach
    void close() {
        harness.close();
    }

    private static Step service(String... because) {
        return step("worker", "service")
                .setEnsureService(
                        EnsureService.newBuilder()
                                .setUnit("k3s-agent")
                                .setDesired(DesiredState.DESIRED_STATE_RUNNING)
                                .addAllRestartBecause(List.of(because)))
                .build();
    }

    private void certificateWith(Duration left) throws Exception {
        var key = Keys.newP256(new SecureRandom()).getPublic();
        harness.host.write(KUBELET, harness.ca.sign(key, harness.ca.profile("w1"), left));
    }

    private UnitState unit() {
        return harness.engine().observe().getRolesList().stream()
                .flatMap(role -> role.getUnitsList().stream())
                .filter(unit -> unit.getUnit().equals("k3s-agent"))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void whileTheyAreGoodNothingAsksForARestart() throws Exception {
        certificateWith(Duration.ofDays(100));

        assertThat(unit().getInputsNowMap()).isEqualTo(unit().getStartedWithMap());
        assertThat(harness.one(service()).hasUnchanged()).isTrue();
    }

    @Test
    void onceTheyEndSoonOneRestartThatWasPlannedRenewsThem() throws Exception {
        certificateWith(Duration.ofDays(50));
        harness.host
                .systemd()
                .startedAt("k3s-agent", harness.host.clock().now().minus(Duration.ofHours(1)));
        assertThat(unit().getInputsNowMap()).containsKey(RestartInputs.ENDING_CERTIFICATES);
        assertThat(harness.one(service()).getFailed().getStale()).isTrue();

        assertThat(harness.one(service(RestartInputs.ENDING_CERTIFICATES)).getChanged().getWhat())
                .isEqualTo("restarted k3s-agent");
        certificateWith(Duration.ofDays(365));

        assertThat(unit().getInputsNowMap()).isEqualTo(unit().getStartedWithMap());
        assertThat(harness.one(service()).hasUnchanged()).isTrue();
    }
}
