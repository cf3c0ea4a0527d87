package io.davit.agent.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.agent.profile.Catalogue;
import io.davit.agent.system.FakeHost;
import io.davit.agent.system.KubeApi.Answer;
import io.davit.common.ProbeDetails;
import io.davit.common.ProbeDetails.HeldPod;
import io.davit.common.ProbeDetails.PackagedChart;
import io.davit.common.ProbeDetails.RequestedApi;
import io.davit.common.ProbeDetails.Webhook;
import io.davit.proto.agent.v1.ProbeCall;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a server tells of its cluster before a change, by what its API answers. */
final class ClusterProbesTest {

    private static final String HOOKS = "/apis/admissionregistration.k8s.io/v1/";
    private static final String CHARTS = "/apis/helm.cattle.io/v1/namespaces/kube-system/";
    private static final String ABOUT_PODS =
            """
            {"operations":["CREATE"],"apiGroups":[""],"apiVersions":["v1"],"resources":["pods"]}\
            """;

    @TempDir Path directory;
    private FakeHost host;
    private Probes probes;

    @BeforeEach
    void open() throws IOException {
        host = new FakeHost(directory);
        probes = new Probes(Catalogue.compiledIn(), host.system());
    }

    private ProbeReading read(String probe, Map<String, String> arguments)
            throws InterruptedException {
        return probes.read(
                "control-plane",
                ProbeCall.newBuilder().setProbe(probe).putAllArgs(arguments).build(),
                Duration.ofSeconds(5));
    }

    private ProbeDetails details(String probe) throws InterruptedException {
        ProbeReading reading = read(probe, Map.of());
        assertThat(reading.error()).isEmpty();
        return reading.details();
    }

    /**
     * @param query "limit=20", and before it parameters as they are meant: "labelSelector a=b"
     */
    private void list(String path, String query, String... items) {
        var asked = new StringBuilder();
        for (String parameter : query.split("&")) {
            int name = parameter.indexOf(' ');
            asked.append(asked.isEmpty() ? "?" : "&")
                    .append(
                            name < 0
                                    ? parameter
                                    : parameter.substring(0, name)
                                            + "="
                                            + URLEncoder.encode(
                                                    parameter.substring(name + 1),
                                                    StandardCharsets.UTF_8));
        }
        host.kubeApi()
                .answer(
                        "GET " + path + asked,
                        200,
                        "{\"metadata\":{},\"items\":%s}"
                                .formatted(
                                        items.length == 0
                                                ? "null"
                                                : "[" + String.join(",", items) + "]"));
    }

    @Test
    void whatGoesAndWasAskedForIsToldOnce() throws Exception {
        host.kubeApi()
                .answer(
                        "GET /metrics",
                        200,
                        """
                        # TYPE apiserver_requested_deprecated_apis gauge
                        apiserver_requested_deprecated_apis{group="",removed_release="",resource="endpoints",subresource="",version="v1"} 1
                        apiserver_requested_deprecated_apis{group="batch",removed_release="1.25",resource="cronjobs",subresource="",version="v1beta1"} 1
                        apiserver_requested_deprecated_apis{group="batch",removed_release="1.25",resource="cronjobs",subresource="status",version="v1beta1"} 1
                        apiserver_request_total{group="batch"} 7
                        """);
        assertThat(details("requested-apis"))
                .isEqualTo(
                        new ProbeDetails.RequestedApis(
                                List.of(new RequestedApi("batch/v1beta1", "cronjobs", "1.25"))));
        host.kubeApi().answer("GET /metrics", 403, "{\"message\":\"forbidden\"}");
        assertThat(read("requested-apis", Map.of()).error())
                .isEqualTo("GET /metrics answered 403: forbidden");
    }

    /**
     * @param more of the webhook's own fields
     */
    private static String hook(String name, String service, String rule, String more) {
        return """
        {"name":"%s","clientConfig":{"service":{"namespace":"policies","name":"%s"}},"rules":[%s]%s}
        """
                .formatted(name, service, rule, more);
    }

    private void hooks(String... webhooks) {
        list(HOOKS + "mutatingwebhookconfigurations", "limit=20");
        list(
                HOOKS + "validatingwebhookconfigurations",
                "limit=20",
                "{\"metadata\":{\"name\":\"all\"},\"webhooks\":[%s]}"
                        .formatted(String.join(",", webhooks)));
    }

    private void endpoints(String service, String... slices) {
        list(
                "/apis/discovery.k8s.io/v1/namespaces/policies/endpointslices",
                "labelSelector kubernetes.io/service-name=" + service + "&limit=20",
                slices);
        list(
                "/api/v1/namespaces/policies/services",
                "fieldSelector metadata.name=" + service + "&limit=20",
                "{\"spec\":{\"type\":\"ClusterIP\"}}");
    }

    private static Webhook told(String name, String service, String onlyNode, boolean system) {
        return new Webhook(
                "validatingwebhookconfiguration/all",
                name,
                "policies/" + service,
                onlyNode,
                system);
    }

    @Test
    void aWebhookIsToldThatNobodyAnswersOrOneNodeAlone() throws Exception {
        String ready = "{\"nodeName\":\"%s\",\"conditions\":{\"ready\":%s}}";
        endpoints(
                "dead",
                "{\"endpoints\":[%s]}".formatted(ready.formatted("w1", "false")),
                "{\"endpoints\":null}");
        endpoints("alone", "{\"endpoints\":[%1$s,%1$s]}".formatted(ready.formatted("w2", "true")));
        endpoints(
                "good",
                "{\"endpoints\":[%s,{\"nodeName\":\"w1\"}]}"
                        .formatted(ready.formatted("w2", "true")));
        endpoints("outside", "{\"endpoints\":[{\"addresses\":[\"198.18.0.9\"]}]}");
        endpoints("renamed");
        list(
                "/api/v1/namespaces/policies/services",
                "fieldSelector metadata.name=renamed&limit=20",
                "{\"spec\":{\"type\":\"ExternalName\"}}");
        String other = ABOUT_PODS.replace("\"pods\"", "\"configmaps\"");
        hooks(
                hook("dead-pods", "dead", ABOUT_PODS, ""),
                hook("dead-other", "dead", other, ""),
                hook("ignored", "dead", ABOUT_PODS, ",\"failurePolicy\":\"Ignore\""),
                hook("alone-pods", "alone", ABOUT_PODS, ",\"failurePolicy\":\"Fail\""),
                hook("alone-other", "alone", other, ""),
                hook("good", "good", ABOUT_PODS, ""),
                hook("outside", "outside", ABOUT_PODS, ""),
                hook("renamed", "renamed", ABOUT_PODS, ""),
                "{\"name\":\"url\",\"clientConfig\":{\"url\":\"https://x.test\"}}");

        assertThat(details("webhooks"))
                .isEqualTo(
                        new ProbeDetails.Webhooks(
                                List.of(
                                        told("dead-pods", "dead", "", true),
                                        told("dead-other", "dead", "", false),
                                        told("alone-pods", "alone", "w2", true))));
    }

    /** The API server itself says what selectors select. */
    @Test
    void aWebhookThatPassesOverKubeSystemIsNotAskedAboutItsPods() throws Exception {
        endpoints("dead");
        String namespaces = "/api/v1/namespaces";
        String pods = "/api/v1/namespaces/kube-system/pods";
        String system = "fieldSelector metadata.name=kube-system&labelSelector ";
        String name = "kubernetes.io/metadata.name";
        list(namespaces, system + name + " notin (kube-system,policies)&limit=1");
        list(namespaces, system + "!free&limit=1", "{}");
        list(pods, "labelSelector inject=yes&limit=1");
        list(pods, "labelSelector k8s-app in (kube-dns)&limit=1", "{}");
        String selector = ",\"%sSelector\":{\"matchExpressions\":[{\"key\":\"%s\",%s}]}";
        String anything =
                """
                {"operations":["*"],"apiGroups":["*"],"apiVersions":["*"],"resources":["*/*"],
                "scope":"*"}\
                """;
        hooks(
                hook(
                        "not-there",
                        "dead",
                        ABOUT_PODS,
                        selector.formatted(
                                "namespace",
                                name,
                                "\"operator\":\"NotIn\",\"values\":[\"kube-system\",\"policies\"]")),
                hook(
                        "there",
                        "dead",
                        anything,
                        selector.formatted("namespace", "free", "\"operator\":\"DoesNotExist\"")),
                hook(
                        "not-these",
                        "dead",
                        ABOUT_PODS,
                        ",\"objectSelector\":{\"matchLabels\":{\"inject\":\"yes\"}}"),
                hook(
                        "these",
                        "dead",
                        ABOUT_PODS,
                        selector.formatted(
                                "object",
                                "k8s-app",
                                "\"operator\":\"In\",\"values\":[\"kube-dns\"]")),
                hook("nobody-knows", "dead", anything, ",\"matchConditions\":[{\"name\":\"x\"}]"),
                hook("deletions", "dead", ABOUT_PODS.replace("CREATE", "DELETE"), ""));

        assertThat(((ProbeDetails.Webhooks) details("webhooks")).webhooks())
                .extracting(it -> it.name() + " " + it.askedAboutSystemPods())
                .containsExactly(
                        "not-there false",
                        "there true",
                        "not-these false",
                        "these true",
                        "nobody-knows false",
                        "deletions false");
    }

    @Test
    void aPackagedChartIsToldWithWhetherItHasOwnValues() throws Exception {
        String traefik = "fieldSelector metadata.name=traefik&limit=1";
        host.kubeApi().answerBy(_ -> new Answer(404, "{}"));
        assertThat(details("packaged-charts"))
                .as("nobody knows such objects")
                .isEqualTo(new ProbeDetails.PackagedCharts(List.of()));
        list(CHARTS + "helmcharts", traefik, "{}");
        list(CHARTS + "helmchartconfigs", traefik);
        assertThat(details("packaged-charts"))
                .isEqualTo(
                        new ProbeDetails.PackagedCharts(
                                List.of(new PackagedChart("traefik", false))));
        list(CHARTS + "helmchartconfigs", traefik, "{}");
        assertThat(details("packaged-charts"))
                .isEqualTo(
                        new ProbeDetails.PackagedCharts(
                                List.of(new PackagedChart("traefik", true))));
    }

    /**
     * @param owner kind of its controller; empty: it has none
     */
    private static String pod(String namespace, String name, String owner, String more) {
        return """
        {"metadata":{"namespace":"%s","name":"%s","ownerReferences":[%s]%s}}\
        """
                .formatted(
                        namespace,
                        name,
                        owner.isEmpty() ? "" : "{\"controller\":true,\"kind\":\"" + owner + "\"}",
                        more);
    }

    private static String budget(String name, int allowed, String selector) {
        return """
        {"metadata":{"namespace":"shop","name":"%s"},"spec":{"selector":%s},
        "status":{"disruptionsAllowed":%d,"desiredHealthy":1,"expectedPods":2}}\
        """
                .formatted(name, selector, allowed);
    }

    @Test
    void aPodIsToldThatABudgetHoldsOrThatNobodyWouldStartAnew() throws Exception {
        String here = "fieldSelector spec.nodeName=w1,status.phase";
        list(
                "/api/v1/pods",
                here + "!=Succeeded,status.phase!=Failed&limit=200",
                pod("shop", "db-0", "StatefulSet", ""),
                pod("shop", "web-1", "ReplicaSet", ""),
                pod("shop", "tool", "", ""),
                pod("shop", "old", "", ",\"deletionTimestamp\":\"2026-01-01T00:00:00Z\""),
                pod("kube-system", "proxy", "DaemonSet", ""),
                pod(
                        "kube-system",
                        "static",
                        "",
                        ",\"annotations\":{\"kubernetes.io/config.mirror\":\"x\"}"));
        ready("True");
        list(
                "/apis/policy/v1/poddisruptionbudgets",
                "limit=20",
                budget("db", 0, "{\"matchLabels\":{\"app\":\"db\"}}"),
                budget("web", 1, "{}"),
                budget("none", 0, "null"));
        list(
                "/api/v1/namespaces/shop/pods",
                here + "=Running&labelSelector app=db&limit=200",
                pod("shop", "db-0", "StatefulSet", ""),
                pod("shop", "old", "", ""));

        var reading = read("held-pods", Map.of("name", "w1"));

        assertThat(reading.error()).isEmpty();
        assertThat(reading.details())
                .isEqualTo(
                        new ProbeDetails.HeldPods(
                                List.of(
                                        new HeldPod("shop/tool", "", 0, 0),
                                        new HeldPod("shop/db-0", "db", 1, 2))));
    }

    private void ready(String status) {
        list(
                "/api/v1/nodes",
                "fieldSelector metadata.name=w1&limit=20",
                "{\"status\":{\"conditions\":[{\"type\":\"Ready\",\"status\":\"%s\"}]}}"
                        .formatted(status));
    }

    @Test
    void noBudgetHoldsPodsOfANodeWhoseKubeletIsSilent() throws Exception {
        list(
                "/api/v1/pods",
                "fieldSelector spec.nodeName=w1,status.phase!=Succeeded,status.phase!=Failed"
                        + "&limit=200",
                pod("shop", "tool", "", ""));
        ready("Unknown");
        assertThat(read("held-pods", Map.of("name", "w1")).details())
                .isEqualTo(new ProbeDetails.HeldPods(List.of(new HeldPod("shop/tool", "", 0, 0))));
    }

    /** 50,000 Pods, or whatever else is more than anybody asks for. */
    @Test
    void aListWithoutEndEnds() throws Exception {
        host.kubeApi()
                .answerBy(request -> {
                    boolean hooks = request.path().startsWith(HOOKS);
                    return new Answer(
                            200,
                            hooks
                                    ? "{\"metadata\":{\"continue\":\"x\"},\"items\":[{},{},{},{},{}]}"
                                    : "{\"items\":[]}");
                });
        assertThat(read("webhooks", Map.of()).error())
                .endsWith("it exceeds the limit of 1000 pages of 20 objects");
        assertThat(host.kubeApi().sent()).hasSize(1_000);
    }

    private String workload(String kind, String resource, int status, String object)
            throws InterruptedException {
        host.kubeApi()
                .answer(
                        "GET /apis/" + resource.replace("/", "/v1/namespaces/shop/") + "/web",
                        status,
                        object.replace('\'', '"'));
        return read("workload", Map.of("kind", kind, "namespace", "shop", "name", "web")).error();
    }

    @Test
    void aWorkloadIsWellWithAllItsPodsAsItIsNow() throws Exception {
        String whole =
                "'spec':{'replicas':2},'status':{'observedGeneration':1,'availableReplicas':2}}";

        assertThat(workload("Deployment", "apps/deployments", 200, "{" + whole)).isEmpty();
        assertThat(
                        workload(
                                "Deployment",
                                "apps/deployments",
                                200,
                                "{'metadata':{'generation':2}," + whole))
                .contains("was updated");
        assertThat(workload("StatefulSet", "apps/statefulsets", 200, "{'spec':{'replicas':3}}"))
                .isEqualTo("StatefulSet shop/web has 0 of 3 Pods available");
        assertThat(
                        workload(
                                "DaemonSet",
                                "apps/daemonsets",
                                200,
                                "{'status':{'desiredNumberScheduled':5,'numberAvailable':4}}"))
                .contains("4 of 5");
        assertThat(workload("CronJob", "batch/cronjobs", 200, "{}")).isEmpty();
        assertThat(workload("CronJob", "batch/cronjobs", 404, "{}"))
                .isEqualTo("there is no CronJob shop/web");
    }
}
