package io.davit.agent.step.kube;

import static io.davit.agent.step.kube.FakeCluster.CHART;
import static io.davit.agent.step.kube.FakeCluster.REVISION;
import static io.davit.agent.step.kube.FakeCluster.WEB;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import io.davit.agent.step.engine.EngineHarness;
import io.davit.common.Digests;
import io.davit.proto.agent.v1.AddonGoal;
import io.davit.proto.agent.v1.AddonState;
import io.davit.proto.agent.v1.EnsureAddon;
import io.davit.proto.agent.v1.Outcome;
import io.davit.proto.agent.v1.Step;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.ObjectNode;

class AddonChangeTest {
    private static final String SECRET =
            """
            {"apiVersion":"v1","kind":"Secret","metadata":{"name":"login"},"stringData":{"p":"hunter2"}}\
            """;
    private static final String DEPLOYMENT =
            """
            {"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":"web"},"spec":{"selector":{"matchLabels":{"a":"b"}}}}\
            """;
    private static final String VALUES =
            """
            {"apiVersion":"v1","kind":"Secret","metadata":{"name":"davit-values-web","namespace":"kube-system"},"stringData":{"values.yaml":"{secret: db}"}}\
            """;
    private static final String LOGIN = "/api/v1/namespaces/shop/secrets/login";

    private final FakeCluster cluster = new FakeCluster();
    @TempDir Path directory;
    private EngineHarness harness;

    @BeforeEach
    void open() throws Exception {
        harness = new EngineHarness(directory);
        harness.host.kubeApi().answerBy(cluster);
    }

    @AfterEach
    void close() {
        harness.close();
    }

    private static String chart(String version) {
        return """
        {"apiVersion":"helm.cattle.io/v1","kind":"HelmChart","metadata":{"name":"web","namespace":"kube-system"},"spec":{"targetNamespace":"shop","version":"%s"}}\
        """
                .formatted(version);
    }

    private static EnsureAddon.Builder addon(String... objects) {
        return EnsureAddon.newBuilder()
                .setName("web")
                .setNamespace("shop")
                .setGoal(AddonGoal.ADDON_GOAL_APPLY)
                .setObjects("[" + String.join(",", objects) + "]");
    }

    private static Step step(EnsureAddon.Builder addon) {
        return EngineHarness.step("control-plane", "addon")
                .setDeadline(Duration.newBuilder().setSeconds(20))
                .setEnsureAddon(addon)
                .build();
    }

    private Outcome run(EnsureAddon.Builder addon) throws InterruptedException {
        return harness.one(step(addon));
    }

    private AddonState state(EnsureAddon.Builder addon) {
        var result = harness.engine().check(List.of(step(addon))).getFirst();
        assertThat(result.hasAddon()).as(result.toString()).isTrue();
        return result.getAddon();
    }

    private long writes() {
        return harness.host.kubeApi().sent().stream()
                .filter(it -> !it.method().equals("GET"))
                .count();
    }

    @Test
    void appliesAManifestOnlyOnceAndMasksSecretsInTheDiff() throws Exception {
        var addon = addon(SECRET, DEPLOYMENT);
        assertThat(state(addon).getDiff())
                .contains("+kind: \"Deployment\"", "***")
                .doesNotContain("hunter2");
        assertThat(writes()).isZero();

        assertThat(run(addon).hasChanged()).isTrue();
        long writes = writes();

        assertThat(run(addon).hasUnchanged()).isTrue();
        assertThat(writes()).isEqualTo(writes);
        assertThat(state(addon).getObjectsList())
                .containsExactly("Secret shop/login", "Deployment.apps shop/web");
        assertThat(state(addon).getDigest())
                .isEqualTo(Digests.sha256Hex("shop\n" + addon.getObjects()));
        assertThat(state(addon).getDiff()).isEmpty();
    }

    @Test
    void reportsAndRevertsDrift() throws Exception {
        var addon = addon(SECRET, DEPLOYMENT);
        run(addon);
        cluster.objects.remove(LOGIN);
        ((ObjectNode) cluster.object(WEB).at("/metadata/managedFields/0/fieldsV1")).removeAll();

        assertThat(state(addon).getDriftList())
                .containsExactly(
                        "Secret shop/login was deleted", "Deployment.apps shop/web was changed");
        assertThat(run(addon).hasChanged()).isTrue();
        assertThat(state(addon).getDriftList()).isEmpty();
    }

    @Test
    void deletesOnlyApprovedObjects() throws Exception {
        run(addon(SECRET, DEPLOYMENT));

        assertThat(run(addon(DEPLOYMENT)).getBlocked().getWhy())
                .contains("Secret shop/login", "not approved");
        assertThat(cluster.objects).containsKey(LOGIN);
        assertThat(run(addon(DEPLOYMENT).addDeletes("Secret shop/login")).hasChanged()).isTrue();
        assertThat(cluster.objects).doesNotContainKey(LOGIN).containsKey(WEB);

        run(addon().setGoal(AddonGoal.ADDON_GOAL_REMOVE).addDeletes("Deployment.apps shop/web"));
        assertThat(cluster.objects).isEmpty();
    }

    @Test
    void namesThePodErrorOfAWorkloadThatDoesNotStart() throws Exception {
        cluster.available = 0;
        cluster.put(
                "/api/v1/namespaces/shop/pods/web-1",
                """
                {"status":{"containerStatuses":[{"state":{"waiting":{"reason":"ErrImagePull","message":"not found"}}}]}}\
                """);

        assertThat(run(addon(DEPLOYMENT)).getBlocked().getWhy())
                .contains("has 0 of 1 Pods available (ErrImagePull: not found)");
        assertThat(state(addon()).getDigest()).isEmpty();
    }

    @Test
    void aDeployedReleaseNeedsItsWorkloads() throws Exception {
        cluster.available = 0;
        assertThat(run(addon(chart("1"))).getBlocked().getWhy())
                .contains("Deployment.apps shop/web has 0 of 1");
    }

    @Test
    void aFailedUpgradeKeepsTheReleaseAndCorrectedValuesWork() throws Exception {
        run(addon(chart("1")));
        cluster.helmError = "field is immutable";

        assertThat(run(addon(chart("2"))).getBlocked().getWhy())
                .isEqualTo("revision 2 of Helm release shop/web is failed: field is immutable");
        assertThat(cluster.object(CHART).at("/spec/failurePolicy").asString()).isEqualTo("abort");

        cluster.helmError = "";
        assertThat(run(addon(chart("3"))).hasChanged()).isTrue();
        assertThat(cluster.objects).containsKey(REVISION + 1);
        assertThat(state(addon()).getUnhealthyList()).isEmpty();
    }

    @Test
    void usesThePolicyRetryIfTheClusterHasIt() throws Exception {
        cluster.put(
                "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/helmcharts.helm.cattle.io",
                """
                {"spec":{"versions":[{"schema":{"openAPIV3Schema":{"properties":{"spec":{"properties":{"failurePolicy":{"enum":["abort","retry"]}}}}}}}]}}\
                """);
        cluster.helmError = "bad";
        assertThat(run(addon(chart("1"))).hasBlocked()).isTrue();
        cluster.helmError = "";

        assertThat(run(addon(chart("1"))).hasChanged()).isTrue();
        assertThat(cluster.objects).containsKeys(REVISION + 1, REVISION + 2);
    }

    @Test
    void secretValuesReachOnlyTheirSecret() throws Exception {
        cluster.helmError = "invalid value hunter2";
        var addon = addon(VALUES, chart("1")).setSecretValues(ByteString.copyFromUtf8("hunter2"));

        assertThat(run(addon).toString() + state(addon))
                .contains("is failed", "{secret: db}")
                .doesNotContain("hunter2");
        assertThat(
                        cluster.object("/api/v1/namespaces/kube-system/secrets/davit-values-web")
                                .at("/data/values.yaml")
                                .asString())
                .isEqualTo("aHVudGVyMg==");
        try (var files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
                        .as(file.toString())
                        .doesNotContain(
                                "hunter2",
                                Base64.getEncoder()
                                        .encodeToString("hunter".getBytes(StandardCharsets.UTF_8)));
            }
        }
    }

    @Test
    void onceHandsTheChartOver() throws Exception {
        run(addon(chart("1")).setOnce(true));
        cluster.objects.remove(WEB);

        assertThat(
                        cluster.object(CHART)
                                .at("/metadata/annotations")
                                .has("helmcharts.helm.cattle.io/unmanaged"))
                .isTrue();
        assertThat(run(addon(chart("2")).setOnce(true)).hasUnchanged()).isTrue();
        assertThat(state(addon()).getDriftList()).isEmpty();
    }

    @Test
    void refusesToMoveAReleaseOrToApplyAnUnknownKind() throws Exception {
        run(addon(chart("1")));

        assertThat(
                        run(addon(chart("1").replace("shop", "bank")).setNamespace("bank"))
                                .getBlocked()
                                .getWhy())
                .contains("cannot move");
        assertThat(run(addon(DEPLOYMENT.replace("Deployment", "Deploy"))).getBlocked().getWhy())
                .contains("does not serve the kind Deploy in apps/v1");
        assertThat(run(addon().setName("../x")).hasFailed()).isTrue();
    }
}
