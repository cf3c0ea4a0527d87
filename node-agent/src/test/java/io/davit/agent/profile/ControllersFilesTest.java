package io.davit.agent.profile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * What the controller writes is what this agent accepts: its golden files, judged by their slots.
 */
final class ControllersFilesTest {

    private static final Path GOLDEN =
            Path.of("../controller/src/test/resources/io/davit/controller/plan/role");

    /** The slots that each of them is written to. */
    private static final Map<String, List<String>> SLOTS =
            Map.ofEntries(
                    Map.entry("e1-haproxy.cfg", List.of("load-balancer.haproxy-config")),
                    Map.entry("e1-keepalived.conf", List.of("load-balancer.keepalived-config")),
                    Map.entry("e2-etcd.yaml", List.of("etcd.config")),
                    Map.entry("e2-etcd-afterwards.yaml", List.of("etcd.config")),
                    Map.entry("e2-etcd-3.6.yaml", List.of("etcd.config")),
                    Map.entry(
                            "registries.yaml",
                            List.of("control-plane.registries", "worker.registries")),
                    Map.entry(
                            "registries-none.yaml",
                            List.of("control-plane.registries", "worker.registries")),
                    Map.entry("s1-config.yaml", List.of("control-plane.config")),
                    Map.entry(
                            "s1-labels-and-taints.yaml",
                            List.of("control-plane.labels-and-taints")),
                    Map.entry("w1-config.yaml", List.of("worker.config")),
                    Map.entry("w1-labels-and-taints.yaml", List.of("worker.labels-and-taints")));

    private static Slot slot(String name) {
        String role = name.substring(0, name.indexOf('.'));
        return Catalogue.compiledIn().profile(role).orElseThrow().slot(name).orElseThrow();
    }

    @Test
    void everyGoldenFileOfTheControllerIsAcceptedByItsSlots() throws IOException {
        try (var files = Files.list(GOLDEN)) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .as("golden files, each with its slots")
                    .containsExactlyInAnyOrderElementsOf(SLOTS.keySet());
        }
        for (var golden : SLOTS.entrySet()) {
            byte[] content = Files.readAllBytes(GOLDEN.resolve(golden.getKey()));
            for (String name : golden.getValue()) {
                assertThatCode(() -> slot(name).validator().validate(content))
                        .as("%s in %s", golden.getKey(), name)
                        .doesNotThrowAnyException();
            }
        }
    }
}
