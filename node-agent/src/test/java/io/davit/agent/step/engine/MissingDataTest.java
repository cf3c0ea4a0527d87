package io.davit.agent.step.engine;

import static io.davit.agent.step.engine.EngineHarness.prepare;
import static io.davit.agent.step.engine.EngineHarness.step;
import static io.davit.agent.step.engine.EngineHarness.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.davit.agent.profile.DataGuard;
import io.davit.common.Releases;
import io.davit.proto.agent.v1.DesiredState;
import io.davit.proto.agent.v1.EnsureService;
import io.davit.proto.agent.v1.Obstacle;
import io.davit.proto.agent.v1.ObstacleKind;
import io.davit.proto.agent.v1.Outcome;
import io.davit.proto.agent.v1.Step;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MissingDataTest {

    private static final Step START = service(DesiredState.DESIRED_STATE_RUNNING);

    @TempDir private Path directory;

    @Test
    void theFirstStartCreatesTheDirectoryThatTheUnitChecks() throws Exception {
        try (var harness = worker()) {
            assertThat(harness.host.exists(DataGuard.K3S_MARKER)).isTrue();
            assertThat(obstacles(harness)).isEmpty();
        }
    }

    @Test
    void missingDataIsReportedAndK3sIsNotStarted() throws Exception {
        try (var harness = worker()) {
            harness.host.systemd().stop("k3s-agent");
            harness.host.files().delete(DataGuard.K3S_MARKER);

            assertThat(obstacles(harness)).containsExactly(ObstacleKind.OBSTACLE_KIND_DATA_MISSING);
            assertThat(harness.one(START).getFailed().getWhy())
                    .contains("data directory is missing");
            assertThat(harness.host.exists(DataGuard.K3S_MARKER)).isFalse();
        }
    }

    @Test
    void k3sStartsWithoutDataAfterDavitStoppedIt() throws Exception {
        try (var harness = worker()) {
            harness.one(service(DesiredState.DESIRED_STATE_STOPPED));
            harness.host.files().delete(DataGuard.K3S_MARKER);

            assertThat(obstacles(harness)).isEmpty();
            assertThat(harness.one(START)).matches(Outcome::hasChanged);
            assertThat(harness.host.exists(DataGuard.K3S_MARKER)).isTrue();
        }
    }

    private EngineHarness worker() throws Exception {
        var harness = new EngineHarness(directory);
        byte[] program = "k3s".getBytes(StandardCharsets.UTF_8);
        String config = Files.readString(Releases.file("147a85a3", "lab/w1-config.yaml"));
        String token = "K10" + "a".repeat(64) + "::node:" + "b".repeat(64) + "\n";
        assertThat(
                        harness.run(
                                prepare("worker"),
                                harness.artifact("worker", "k3s", "v1.34.1+k3s1", program, "k3s"),
                                write("worker", "worker.config", config, ""),
                                write("worker", "worker.token", token, ""),
                                START))
                .allMatch(Outcome::hasChanged);
        return harness;
    }

    private static Step service(DesiredState desired) {
        return step("worker", "service")
                .setEnsureService(
                        EnsureService.newBuilder().setUnit("k3s-agent").setDesired(desired))
                .build();
    }

    private static List<ObstacleKind> obstacles(EngineHarness harness) throws Exception {
        return harness.engine().observe().getRolesList().stream()
                .filter(role -> role.getRole().equals("worker"))
                .flatMap(role -> role.getObstaclesList().stream())
                .map(Obstacle::getKind)
                .toList();
    }
}
