package io.davit.agent.step.kube;

import static io.davit.agent.step.engine.EngineHarness.prepare;
import static io.davit.agent.step.engine.EngineHarness.step;
import static org.assertj.core.api.Assertions.assertThat;

import io.davit.agent.step.engine.EngineHarness;
import io.davit.common.Secret;
import io.davit.proto.agent.v1.Outcome;
import io.davit.proto.agent.v1.RunAction;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** K3s' shared secrets open with two tokens while servers change from one to the other. */
final class BootstrapDataTest {

    /** As K3s seals it: pkg/cluster/encrypt.go, by a program with the same calls. */
    private static final String SEALED =
            "f8723967acc53328:0f55w+PkhxbYmb4/8M38mse8POrF8J7hji6Q6FMlG+fNoc/wEnqKQCcOqjSe"
                    + "+xfiInHCqYlWt2Tfdt8=";

    private static final String DATA = "{\"ServerCA\":{\"Content\":\"eA==\"}}";
    private static final String FIRST = "/bootstrap/9dca666eb547";
    private static final Secret NEXT = Secret.ofText("battery-staple");

    @TempDir Path directory;
    private EngineHarness harness;

    @BeforeEach
    void start() throws Exception {
        harness = new EngineHarness(directory);
        harness.host.datastore().put(FIRST, SEALED);
        encryption("start");
        assertThat(harness.one(prepare("control-plane")).hasChanged()).isTrue();
        token("token", "correct-horse");
        token("next-token", NEXT.revealText());
    }

    @AfterEach
    void close() {
        harness.close();
    }

    private void encryption(String stage) {
        harness.host
                .kubeApi()
                .answer(
                        "GET /api/v1/nodes?labelSelector=node-role.kubernetes.io%2Fcontrol-plane&limit=100",
                        200,
                        """
                        {"items":[{"metadata":{"name":"s1"}},{"metadata":{"name":"s2","annotations":
                        {"k3s.io/encryption-config-hash":"%s-00ff"}}}]}
                        """
                                .formatted(stage));
    }

    private void token(String file, String password) throws IOException {
        harness.host.write("/etc/rancher/k3s/" + file, "K10ab::server:" + password + "\n");
    }

    private Outcome run(String action) throws InterruptedException {
        return harness.one(
                step("control-plane", action)
                        .setRunAction(RunAction.newBuilder().setAction(action))
                        .build());
    }

    @Test
    void aServerStartsWithEitherTokenAndInTheEndWithTheNewOneOnly() throws Exception {
        assertThat(run("admit-next-token").hasChanged()).isTrue();
        var datastore = harness.host.datastore();
        assertThat(datastore.keys()).containsExactlyInAnyOrder(FIRST, BootstrapData.key(NEXT));
        byte[] copy = datastore.value(BootstrapData.key(NEXT));
        assertThat(BootstrapData.open(copy, NEXT)).isEqualTo(DATA.getBytes(StandardCharsets.UTF_8));
        assertThat(run("admit-next-token").hasUnchanged()).as("once").isTrue();

        token("token", NEXT.revealText());
        assertThat(run("refuse-earlier-tokens").hasChanged()).isTrue();
        assertThat(datastore.keys()).containsExactly(BootstrapData.key(NEXT));
        assertThat(run("refuse-earlier-tokens").hasUnchanged()).as("once").isTrue();
        assertThat(run("admit-next-token").hasUnchanged()).as("a late repetition").isTrue();
    }

    @Test
    void nothingBeginsWhileSecretsAreEncryptedAnew() throws Exception {
        encryption("reencrypt_active");
        assertThat(run("admit-next-token").getBlocked().getWhy())
                .isEqualTo("k3s secrets-encrypt is in progress on s2 (reencrypt_active)");
        assertThat(harness.host.datastore().keys()).containsExactly(FIRST);
        encryption("reencrypt_finished");
        assertThat(run("admit-next-token").hasChanged()).isTrue();
    }

    @Test
    void nothingGoesWhileTheTokenOfThisHostDoesNotOpenIt() throws Exception {
        token("token", "another");
        assertThat(run("refuse-earlier-tokens").getBlocked().getWhy())
                .contains("cannot decrypt the K3s bootstrap data", FIRST);
        assertThat(run("admit-next-token").hasBlocked()).isTrue();
        assertThat(harness.host.datastore().keys()).containsExactly(FIRST);

        harness.host.write("/var/lib/rancher/k3s/server/token", "K10ab::server:correct-horse\n");
        assertThat(run("admit-next-token").hasChanged()).as("as k3s was started").isTrue();
    }

    /** The snapshot is from before a rotation, and from before Secrets got another key. */
    @Test
    void aRestoredDatastoreOpensWithTheTokenOfTodayAndNewerKeysAreNotInItsWay() throws Exception {
        String cred = "/var/lib/rancher/k3s/server/cred/";
        String shared =
                """
                {"EncryptionConfig":{"Content":"b2xk"},"EncryptionHash":{"Content":"b2xk"},
                "IPSECKey":{"Content":"b2xk"}}\
                """;
        var then = Secret.ofText("correct-horse");
        byte[] sealed =
                BootstrapData.seal(
                        shared.getBytes(StandardCharsets.UTF_8), then, new SecureRandom());
        harness.host.datastore().put(FIRST, new String(sealed, StandardCharsets.US_ASCII));
        harness.host.write(cred + "encryption-config.json", "new");
        harness.host.write(cred + "encryption-state.json", "old");
        harness.host.write(cred + "ipsec.psk", "of a cluster that was made since");
        token("token", NEXT.revealText());
        token("next-token", then.revealText());

        assertThat(run("take-restored-datastore").getChanged().getWhat())
                .isEqualTo(
                        "the current token can decrypt the K3s bootstrap data; removed keys that"
                            + " are not in the datastore; only the current token can decrypt the"
                            + " K3s bootstrap data now");
        assertThat(harness.host.datastore().keys()).containsExactly(BootstrapData.key(NEXT));
        var files = harness.host.system().files();
        assertThat(files.status(cred + "encryption-config.json")).isEmpty();
        assertThat(files.status(cred + "encryption-state.json")).isPresent();
        assertThat(files.status(cred + "ipsec.psk")).isEmpty();
        assertThat(run("take-restored-datastore").hasUnchanged()).as("once").isTrue();
    }

    @Test
    void aRestoredDatastoreThatNoTokenOpensIsLeftAsItIs() throws Exception {
        token("token", "another");
        token("next-token", "a third");
        assertThat(run("take-restored-datastore").getBlocked().getWhy())
                .contains("cannot decrypt the K3s bootstrap data", FIRST);
        assertThat(harness.host.datastore().keys()).containsExactly(FIRST);
    }

    @Test
    void whatChangesWhileItIsCopiedIsCopiedAgain() throws Exception {
        var datastore = harness.host.datastore();
        datastore.onRead =
                () -> {
                    datastore.onRead = () -> {};
                    datastore.put(FIRST, SEALED);
                };
        assertThat(run("admit-next-token").hasRetry()).isTrue();
        assertThat(datastore.keys()).containsExactly(FIRST);
        datastore.away(true);
        assertThat(run("admit-next-token").hasRetry()).isTrue();
    }
}
