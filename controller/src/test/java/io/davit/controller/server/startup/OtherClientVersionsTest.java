package io.davit.controller.server.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.davit.cli.client.Connection;
import io.davit.common.Keys;
import io.davit.common.Pem;
import io.davit.common.Secret;
import io.davit.controller.Specs;
import io.davit.controller.cluster.credentials.ClusterMaterial;
import io.davit.proto.operator.v1.ApplyRequest;
import io.davit.proto.operator.v1.KubeconfigRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests from clients that are older or newer than the controller. */
class OtherClientVersionsTest {

    @TempDir private Path directory;

    private ControllerRig rig;
    private Connection admin;

    @BeforeEach
    void start() throws Exception {
        rig = ControllerRig.start(directory, base -> EngineWiring.make(base, () -> {}));
        admin = Connection.open(rig.newAdmin("admin"));
    }

    @AfterEach
    void stop() {
        admin.close();
        rig.close();
    }

    @Test
    void aRequestWithAnUnknownFieldIsRefused() {
        var set = UnknownFieldSet.Field.newBuilder().addVarint(1).build();
        var request =
                ApplyRequest.newBuilder()
                        .setSpecYaml(ByteString.copyFromUtf8(Specs.SMALL))
                        .setUnknownFields(UnknownFieldSet.newBuilder().addField(999, set).build())
                        .build();

        assertThatThrownBy(() -> admin.ask(c -> c.clusters().apply(request)))
                .hasMessageContaining("field 999 of ApplyRequest")
                .hasMessageContaining("Upgrade the controller");
    }

    @Test
    void aKubeconfigRequestWithoutACsrGetsAKey() {
        rig.accept(Specs.SMALL, Map.of());
        var base = rig.foundation();
        new ClusterMaterial(
                        base.changes(),
                        base.records(),
                        base.secrets(),
                        base::inventoryKey,
                        base.clock(),
                        base.random())
                .make("small");
        var request = KubeconfigRequest.newBuilder().setCluster("small").build();

        String yaml = admin.ask(c -> c.clusters().kubeconfig(request)).getKubeconfigYaml();

        var key = Pem.ecPrivateKey(Secret.ofText(decoded(yaml, "client-key-data")));
        var certificate = Pem.certificates(decoded(yaml, "client-certificate-data")).getFirst();
        assertThat(Keys.isPair(key, certificate.getPublicKey())).isTrue();
    }

    private static String decoded(String yaml, String key) {
        String line = yaml.lines().filter(it -> it.contains(key)).findFirst().orElseThrow();
        return new String(Base64.getDecoder().decode(line.split(": ")[1]), StandardCharsets.UTF_8);
    }
}
