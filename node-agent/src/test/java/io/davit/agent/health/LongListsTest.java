package io.davit.agent.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.agent.profile.Catalogue;
import io.davit.agent.system.FakeHost;
import io.davit.agent.system.KubeApi.Answer;
import io.davit.common.ProbeDetails;
import io.davit.proto.agent.v1.ProbeCall;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A probe returns a whole list, or names the limit that it reached. */
final class LongListsTest {

    private static final Pattern PAGE = Pattern.compile("limit=(\\d+)(?:&continue=(\\d+))?");
    private static final String NAMED = "{\"metadata\":{\"namespace\":\"shop\",\"name\":\"n%d\"}}";
    private static final String DEPLOYMENTS = "/apis/apps/v1/namespaces/kube-system/deployments";
    private static final String SYSTEM_PODS = "/api/v1/namespaces/kube-system/pods";

    private record Items(int count, IntFunction<String> json) {}

    @TempDir Path directory;
    private final Map<String, Items> lists = new HashMap<>();
    private Probes probes;

    @BeforeEach
    void open() throws IOException {
        var host = new FakeHost(directory);
        host.kubeApi().answerBy(request -> page(request.path()));
        probes = new Probes(Catalogue.compiledIn(), host.system());
    }

    private Answer page(String asked) {
        Items items = lists.getOrDefault(asked.replaceFirst("\\?.*", ""), new Items(0, _ -> ""));
        var query = PAGE.matcher(asked);
        assertThat(query.find()).as("%s has a limit", asked).isTrue();
        int first = query.group(2) == null ? 0 : Integer.parseInt(query.group(2));
        int end = Math.min(items.count(), first + Integer.parseInt(query.group(1)));
        String json =
                IntStream.range(first, end).mapToObj(items.json()).collect(Collectors.joining(","));
        return new Answer(
                200,
                "{\"metadata\":{\"continue\":\"%s\"},\"items\":[%s]}"
                        .formatted(end < items.count() ? String.valueOf(end) : "", json));
    }

    private ProbeReading read(String probe, Map<String, String> arguments)
            throws InterruptedException {
        var call = ProbeCall.newBuilder().setProbe(probe).putAllArgs(arguments).build();
        return probes.read("control-plane", call, Duration.ofSeconds(30));
    }

    @Test
    void tenThousandNodesComeInPages() throws Exception {
        lists.put("/api/v1/nodes", new Items(10_000, NAMED::formatted));
        var names = new HashSet<String>();
        String next = "";
        for (int i = 0; i < 100; i++) {
            var page = (ProbeDetails.NodeStates) read("node-page", Map.of("page", next)).details();
            page.nodes().forEach(node -> names.add(node.name()));
            next = page.nextPage();
        }

        assertThat(names).hasSize(10_000);
        assertThat(next).isEmpty();
    }

    @Test
    void anOlderControllerGetsAllNodesOrAnError() throws Exception {
        lists.put("/api/v1/nodes", new Items(1_000, NAMED::formatted));
        assertThat(((ProbeDetails.NodeStates) read("node-states", Map.of()).details()).nodes())
                .hasSize(1_000);

        lists.put("/api/v1/nodes", new Items(1_001, NAMED::formatted));
        assertThat(read("node-states", Map.of()).error()).contains("more than 1000 nodes");
    }

    @Test
    void everyPodThatBlocksADrainIsListedOrTheLimitIsNamed() throws Exception {
        lists.put("/api/v1/pods", new Items(250, NAMED::formatted));
        assertThat(
                        ((ProbeDetails.HeldPods) read("held-pods", Map.of("name", "w1")).details())
                                .pods())
                .hasSize(250);

        lists.put("/api/v1/pods", new Items(6_000, NAMED::formatted));
        assertThat(read("held-pods", Map.of("name", "w1")).error())
                .isEqualTo("found 6000 Pods that block a drain; the limit of one reply is 500");
    }

    @Test
    void everyWebhookWithoutAnEndpointIsListed() throws Exception {
        lists.put(
                "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations",
                new Items(70, _ -> "{\"webhooks\":[{\"clientConfig\":{\"service\":{}}}]}"));

        assertThat(((ProbeDetails.Webhooks) read("webhooks", Map.of()).details()).webhooks())
                .hasSize(70);
    }

    @Test
    void everySystemWorkloadIsListedWithACauseFromAnyPage() throws Exception {
        String pending = "{\"status\":{\"conditions\":[{\"type\":\"PodScheduled\"}]}}";
        lists.put(DEPLOYMENTS, new Items(30, NAMED::formatted));
        lists.put(SYSTEM_PODS, new Items(120, pod -> pod == 119 ? pending : "{}"));

        assertThat(((ProbeDetails.Workloads) read("workloads", Map.of()).details()).lacking())
                .hasSize(30)
                .allMatch(it -> it.why().equals("the Pod cannot be scheduled"));
    }

    @Test
    void aWorkloadWithTooManyPodsToCheckNamesTheLimit() throws Exception {
        lists.put(DEPLOYMENTS, new Items(1, NAMED::formatted));
        lists.put(SYSTEM_PODS, new Items(10_000, _ -> "{}"));

        assertThat(((ProbeDetails.Workloads) read("workloads", Map.of()).details()).lacking())
                .extracting(ProbeDetails.Workload::why)
                .containsExactly("cause unknown: only the first 500 Pods were checked");
    }
}
