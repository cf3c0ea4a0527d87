package io.davit.agent.step.engine;

import static io.davit.agent.step.engine.EngineHarness.prepare;
import static org.assertj.core.api.Assertions.assertThat;

import io.davit.agent.observe.PlacedArtifact;
import io.davit.proto.agent.v1.Step;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The next version lies on the disk, and whatever starts is the one of before. */
final class FetchArtifactTest {

    private static final String PROGRAM = "/usr/local/bin/k3s";

    @TempDir Path directory;
    private EngineHarness harness;

    @BeforeEach
    void open() throws IOException {
        harness = new EngineHarness(directory);
    }

    @AfterEach
    void close() {
        harness.close();
    }

    private Step k3s(String version) {
        byte[] content = ("k3s " + version).getBytes(StandardCharsets.UTF_8);
        return harness.artifact("worker", "k3s", version, content, "k3s");
    }

    private static Step fetching(Step step) {
        return step.toBuilder()
                .setStepId(step.getStepId() + "-fetched")
                .setFetchArtifact(step.getEnsureArtifact())
                .build();
    }

    private static String file(Step step) {
        return PlacedArtifact.directory(step.getEnsureArtifact().getSha256()) + "/k3s";
    }

    @Test
    void whatIsInPlaceStaysUntilTheNextVersionIsPutThere() throws Exception {
        Step before = k3s("v1.33.2+k3s1");
        Step next = k3s("v1.34.1+k3s1");
        harness.run(prepare("worker"), before);

        assertThat(harness.one(fetching(next)).getChanged().getWhat())
                .isEqualTo("downloaded k3s v1.34.1+k3s1; not installed yet");

        assertThat(harness.host.files().linkTarget(PROGRAM)).contains(file(before));
        assertThat(harness.host.read(file(next))).isEqualTo("k3s v1.34.1+k3s1");
        assertThat(harness.one(fetching(next)).hasUnchanged()).isTrue();

        int fetches = harness.offsets.size();
        assertThat(harness.one(next).hasChanged()).isTrue();
        assertThat(harness.host.files().linkTarget(PROGRAM)).contains(file(next));
        assertThat(harness.offsets).as("it was there").hasSize(fetches);
        assertThat(harness.host.exists(file(before))).as("the way back").isTrue();
    }

    /** Each placing tidies up, and may come between the two. */
    @Test
    void itIsKeptWhileOtherFilesComeAndGo() throws Exception {
        Step next = k3s("v1.34.1+k3s1");
        harness.run(prepare("worker"), k3s("v1.33.2+k3s1"), fetching(next));
        byte[] images = {1, 2, 3};

        harness.run(harness.artifact("worker", "k3s-images", "v1.34.1+k3s1", images, "a.tar"));

        assertThat(harness.host.exists(file(next))).isTrue();
        Step other = k3s("v1.34.2+k3s1");
        harness.run(fetching(other));
        assertThat(harness.host.exists(file(next))).as("nobody wants it any more").isFalse();
        assertThat(harness.host.exists(file(other))).isTrue();
    }

    @Test
    void oneThatWasDamagedMeanwhileIsFetchedAnew() throws Exception {
        Step next = k3s("v1.34.1+k3s1");
        harness.run(prepare("worker"), k3s("v1.33.2+k3s1"), fetching(next));
        harness.host.write(file(next), "something else");

        assertThat(harness.one(next).hasChanged()).isTrue();

        assertThat(harness.host.read(file(next))).isEqualTo("k3s v1.34.1+k3s1");
    }
}
