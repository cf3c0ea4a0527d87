package io.davit.controller.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.Releases;
import io.davit.controller.Bench;
import io.davit.controller.Specs;
import io.davit.controller.model.spec.ValidSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Plans for a cluster whose K3s configuration an earlier release wrote. */
class EarlierConfigurationTest {

    private static final int ALL_STEPS = 10_000;
    private static final Map<String, String> ROLES = Map.of("s1", "control-plane", "w1", "worker");

    private static String fixture(String release, String name) throws IOException {
        return Files.readString(Releases.file(release, "lab/" + name));
    }

    private static Bench runningWithFilesOf(String release) throws IOException {
        var bench = new Bench(Specs.read(fixture(release, "cluster.yaml")), 1);
        assertThat(bench.run(bench.plan(), ALL_STEPS)).isEmpty();
        for (var host : ROLES.entrySet()) {
            var id = bench.id(host.getKey());
            String config = fixture(release, host.getKey() + "-config.yaml");
            bench.fleet.powerOff(id);
            bench.fleet.overwrite(id, host.getValue(), host.getValue() + ".config", config);
            bench.fleet.powerOn(id);
        }
        return bench;
    }

    @ParameterizedTest
    @MethodSource(Releases.ALL)
    void theSameSpecChangesNothing(String release) throws IOException {
        assertThat(runningWithFilesOf(release).plan().steps()).isEmpty();
    }

    @ParameterizedTest
    @MethodSource(Releases.ALL)
    void theNextChangeWritesTodaysForm(String release) throws IOException {
        var bench = runningWithFilesOf(release);
        var changed = Specs.read(fixture(release, "cluster.yaml").replace("=100", "=90"));
        bench.accept(new ValidSpec(changed.cluster(), 2));
        bench.allowDowntime = true;

        assertThat(bench.run(bench.plan(), ALL_STEPS)).isEmpty();

        ROLES.forEach((host, role) ->
                assertThat(bench.fleet.content(bench.id(host), role, role + ".config"))
                        .contains("max-pods=90", "flannel-iface"));
    }
}
