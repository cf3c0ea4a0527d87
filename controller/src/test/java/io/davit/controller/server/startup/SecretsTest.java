package io.davit.controller.server.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.davit.cli.client.Connection;
import io.davit.controller.Specs;
import io.davit.controller.cluster.credentials.ClusterSecrets;
import io.davit.controller.plan.material.Content;
import io.davit.proto.operator.v1.ListSecretsRequest;
import io.davit.proto.operator.v1.PlanRequest;
import io.davit.proto.operator.v1.RemoveSecretRequest;
import io.davit.proto.operator.v1.SetSecretRequest;
import io.davit.proto.operator.v1.SetSecretResponse;
import io.davit.proto.operator.v1.StoredSecret;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Tests secrets against a whole controller. */
class SecretsTest {

    private static final String VALUE = "hunter2: \"#\\ \n\u007f\u2028ü😀";
    private static final String SPEC =
            Specs.SMALL
                    + "  registries: {configs: {r.example.test: {auth: {username: u, password:"
                    + " {secret: registry}}}}}\n";

    @TempDir private Path directory;
    private ControllerRig rig;
    private Connection admin;

    @BeforeEach
    void start() throws IOException {
        rig = ControllerRig.start(directory, base -> EngineWiring.make(base, () -> {}));
        admin = Connection.open(rig.newAdmin("anna"));
    }

    @AfterEach
    void stop() {
        admin.close();
        rig.close();
    }

    private SetSecretResponse set(String cluster, String value) {
        return admin.secrets()
                .set(
                        SetSecretRequest.newBuilder()
                                .setCluster(cluster)
                                .setName("registry")
                                .setValue(value)
                                .build());
    }

    private StoredSecret remove() {
        return admin.secrets()
                .remove(
                        RemoveSecretRequest.newBuilder()
                                .setCluster("small")
                                .setName("registry")
                                .build());
    }

    private List<StoredSecret> list() {
        return admin.secrets().list(ListSecretsRequest.getDefaultInstance()).getSecretsList();
    }

    private String plan() {
        return admin.clusters()
                .plan(PlanRequest.newBuilder().setSpecYaml(ByteString.copyFromUtf8(SPEC)).build())
                .toString();
    }

    @Test
    void aValueReachesTheFileAsOneYamlString() {
        set("small", "old");
        assertThat(set("small", VALUE).getChanged()).isTrue();
        assertThat(set("small", VALUE).getChanged()).isFalse();

        var base = rig.foundation();
        String yaml =
                new ClusterSecrets(base.records(), base.secrets())
                        .resolve("small", Content.userSecret("registry"))
                        .revealText();

        assertThat(new Load(LoadSettings.builder().build()).loadFromString(yaml)).isEqualTo(VALUE);
    }

    @Test
    void theValueIsInNoAnswerAndInNoFileOfTheController() throws IOException {
        assertThat(set("small", VALUE) + plan() + list())
                .contains("registry")
                .doesNotContain("hunter2");

        try (var files = Files.walk(directory)) {
            assertThat(files.filter(Files::isRegularFile))
                    .isNotEmpty()
                    .allSatisfy(file ->
                            assertThat(file)
                                    .content(StandardCharsets.ISO_8859_1)
                                    .doesNotContain("hunter2"));
        }
    }

    @Test
    void aPlanIsBlockedUntilItsOwnClusterHasTheSecret() {
        set("small-2", VALUE);
        assertThat(plan()).contains("davit secret set small registry");

        set("small", VALUE);
        assertThat(plan()).doesNotContain("davit secret set");
    }

    @Test
    void anUnusedSecretCanBeRemoved() {
        set("small", VALUE);
        remove();

        assertThat(list()).isEmpty();
        assertThatThrownBy(this::remove)
                .hasMessageContaining("cluster small has no secret registry");
    }

    @Test
    void aSecretInUseCannotBeRemoved() {
        set("small", VALUE);
        rig.accept(SPEC, Map.of());

        assertThatThrownBy(this::remove)
                .hasMessageContaining("the spec of cluster small refers to it");
        assertThat(list()).singleElement().matches(StoredSecret::getInUse);
    }

    @Test
    void anEmptyOrOversizedValueIsRefused() {
        assertThatThrownBy(() -> set("small", ""))
                .hasMessageContaining("expected 1 byte to 64 KiB");
        assertThatThrownBy(() -> set("small", "x".repeat(65_537)))
                .hasMessageContaining("65537 bytes");
    }
}
