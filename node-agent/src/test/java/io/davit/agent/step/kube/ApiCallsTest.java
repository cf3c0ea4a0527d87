package io.davit.agent.step.kube;

import static io.davit.agent.step.engine.EngineHarness.prepare;
import static io.davit.agent.step.engine.EngineHarness.step;
import static org.assertj.core.api.Assertions.assertThat;

import io.davit.agent.step.engine.EngineHarness;
import io.davit.agent.system.KubeApi.Answer;
import io.davit.agent.system.KubeApi.Request;
import io.davit.proto.agent.v1.Outcome;
import io.davit.proto.agent.v1.RunAction;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Node actions against an API server that pages its lists and sometimes fails. */
final class ApiCallsTest {

    private record Pod(String phase, boolean terminating, int bytes) {}

    @TempDir Path directory;
    private EngineHarness harness;
    private final TreeMap<String, Pod> pods = new TreeMap<>();
    private boolean nodeExists = true;
    private Function<Request, Optional<Answer>> fault = _ -> Optional.empty();

    @BeforeEach
    void open() throws Exception {
        harness = new EngineHarness(directory);
        assertThat(harness.one(prepare("control-plane")).hasChanged()).isTrue();
        harness.host.kubeApi().answerBy(it -> fault.apply(it).orElseGet(() -> answer(it)));
    }

    @AfterEach
    void close() throws IOException {
        harness.close();
    }

    private Answer answer(Request request) {
        URI uri = URI.create(request.path());
        if (uri.getPath().equals("/api/v1/pods")) {
            return page(uri.getQuery());
        }
        if (uri.getPath().contains("/pods/")) {
            return new Answer(pods.remove(uri.getPath().split("/", -1)[6]) == null ? 404 : 200, "");
        }
        if (uri.getPath().equals("/api/v1/nodes/w1") && request.method().equals("DELETE")) {
            nodeExists = false;
            return new Answer(200, "{}");
        }
        return new Answer(nodeExists ? 200 : 404, "{\"metadata\":{\"uid\":\"u1\"}}");
    }

    private Answer page(String query) {
        var parameters = new HashMap<String, String>();
        for (String parameter : query.split("&", -1)) {
            parameters.put(parameter.split("=", 2)[0], parameter.split("=", 2)[1]);
        }
        int limit = Integer.parseInt(parameters.getOrDefault("limit", "1000000"));
        var selected =
                pods.tailMap(parameters.getOrDefault("continue", ""), false).entrySet().stream()
                        .filter(it -> !query.contains("status.phase!=" + it.getValue().phase()))
                        .toList();
        var items = selected.stream().limit(limit).map(ApiCallsTest::json).toList();
        String token = selected.size() > limit ? selected.get(limit - 1).getKey() : "";
        return new Answer(
                200,
                "{\"metadata\":{\"continue\":\"%s\"},\"items\":[%s]}"
                        .formatted(token, String.join(",", items)));
    }

    private static String json(Map.Entry<String, Pod> pod) {
        return """
        {"metadata":{"namespace":"default","name":"%s","deletionTimestamp":"%s",
          "ownerReferences":[{"kind":"Job","controller":true}]},
         "spec":{"padding":"%s"},"status":{"phase":"%s"}}
        """
                .formatted(
                        pod.getKey(),
                        pod.getValue().terminating() ? "2020-01-01T00:00:00Z" : "",
                        "x".repeat(pod.getValue().bytes()),
                        pod.getValue().phase());
    }

    private void add(String prefix, int count, Pod pod) {
        for (int i = 0; i < count; i++) {
            pods.put(prefix + "-" + i, pod);
        }
    }

    private Outcome act(String action, Map<String, String> arguments) throws Exception {
        var run = RunAction.newBuilder().setAction(action).putAllArgs(arguments);
        return harness.one(
                step("control-plane", action)
                        .setDeadline(com.google.protobuf.Duration.newBuilder().setSeconds(60))
                        .setRunAction(run.putArgs("name", "w1").putArgs("uid", "u1"))
                        .build());
    }

    private Outcome drain() throws Exception {
        return act("node-drain", Map.of("force", "false"));
    }

    private List<Request> sent() {
        return harness.host.kubeApi().sent();
    }

    @Test
    void drainsAndDeletesANodeWithThousandsOfFinishedPods() throws Exception {
        add("evicted", 2_500, new Pod("Failed", false, 7_000));
        add("job", 2_500, new Pod("Succeeded", false, 7_000));
        add("web", 250, new Pod("Running", false, 7_000));
        add("zombie", 1, new Pod("Failed", true, 0));

        assertThat(drain().getChanged().getWhat()).contains("250 Pods evicted");
        assertThat(sent()).filteredOn(it -> it.path().startsWith("/api/v1/pods?")).hasSize(4);
        assertThat(act("node-delete", Map.of()).hasChanged()).isTrue();

        assertThat(pods.size()).isEqualTo(5_000);
        assertThat(pods.containsKey("zombie-0")).isFalse();
    }

    @Test
    void usesSmallerPagesForLargePods() throws Exception {
        add("large", 20, new Pod("Running", false, 1 << 20));

        assertThat(drain().getChanged().getWhat()).contains("20 Pods evicted");
    }

    @Test
    void namesTheLimitIfOnePodExceedsIt() throws Exception {
        add("huge", 1, new Pod("Running", false, 9 << 20));

        assertThat(drain().getFailed().getWhy()).endsWith("is larger than the limit of 8 MiB");
    }

    @Test
    void restartsAListWhoseContinueTokenHasExpired() throws Exception {
        add("web", 150, new Pod("Running", false, 0));
        var expired = new AtomicBoolean();
        fault =
                request ->
                        request.path().contains("&continue=") && !expired.getAndSet(true)
                                ? Optional.of(new Answer(410, "{}"))
                                : Optional.empty();

        assertThat(drain().getChanged().getWhat()).contains("150 Pods evicted");
        assertThat(expired).isTrue();
        assertThat(sent()).filteredOn(it -> it.method().equals("POST")).hasSize(150);
    }

    @ParameterizedTest
    @ValueSource(ints = {429, 500, 503, 504})
    void survivesOneFailureOfEveryRequest(int status) throws Exception {
        add("web", 2, new Pod("Running", false, 0));
        add("zombie", 1, new Pod("Failed", true, 0));
        var failed = new HashSet<Request>();
        fault = it -> failed.add(it) ? Optional.of(new Answer(status, "{}")) : Optional.empty();

        assertThat(act("node-cordon", Map.of("by", "prod")).hasChanged()).isTrue();
        assertThat(drain().getChanged().getWhat()).contains("2 Pods evicted");
        assertThat(act("node-delete", Map.of()).hasChanged()).isTrue();
        assertThat(pods).isEmpty();
    }

    @Test
    void waitsAsLongAsRetryAfterSaysAndStopsAtTheDeadline() throws Exception {
        fault = _ -> Optional.of(busy());

        assertThat(drain().getFailed().getWhy()).contains("answered 429: busy");
        assertThat(sent()).as("at 0, 20, 40 and 60 s").hasSize(4);
    }

    @Test
    void anEvictionAlsoWaitsForRetryAfter() throws Exception {
        add("web", 1, new Pod("Running", false, 0));
        fault = it -> it.method().equals("POST") ? Optional.of(busy()) : Optional.empty();

        assertThat(drain().getBlocked().getWhy()).contains("busy");
        assertThat(sent()).filteredOn(it -> it.method().equals("POST")).hasSize(4);
    }

    @Test
    void stopsRetryingWhenTheOperationIsCancelled() throws Exception {
        fault =
                _ -> {
                    harness.engine().cancel(harness.operation());
                    return Optional.of(busy());
                };

        assertThat(drain().getRetry().getWhy()).startsWith("cancelled: retrying");
        assertThat(sent()).hasSize(1);
    }

    @Test
    void doesNotRetryAForbiddenRequest() throws Exception {
        fault = _ -> Optional.of(new Answer(403, "{}"));

        assertThat(drain().getFailed().getWhy()).contains("answered 403");
        assertThat(sent()).hasSize(1);
    }

    private static Answer busy() {
        return new Answer(429, "{\"message\":\"busy\"}", Optional.of(Duration.ofSeconds(20)));
    }
}
