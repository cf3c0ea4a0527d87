package io.davit.agent.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.agent.profile.Catalogue;
import io.davit.agent.system.FakeHost;
import io.davit.proto.agent.v1.ProbeCall;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MissingFileTest {

    @TempDir private Path root;

    @ParameterizedTest
    @CsvSource({
        "/etc/k3s/psa.yaml, true",
        "/etc/k3s/audit.yaml, false",
        "/root/psa.yaml, false",
        "/etc/../home/ann/psa.yaml, false",
        "psa.yaml, false"
    })
    void succeedsOnlyForAFileThatIsCertainlyMissing(String path, boolean missing) throws Exception {
        var host = new FakeHost(root);
        host.write("/etc/k3s/audit.yaml", "");
        var call = ProbeCall.newBuilder().setProbe("file-missing").putArgs("path", path).build();

        var reading =
                new Probes(Catalogue.compiledIn(), host.system()).read("host", call, Duration.ZERO);

        assertThat(reading.ok()).isEqualTo(missing);
    }
}
