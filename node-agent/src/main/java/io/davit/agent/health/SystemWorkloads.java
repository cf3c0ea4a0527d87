package io.davit.agent.health;

import io.davit.common.ProbeDetails;
import io.davit.common.ProbeDetails.Workload;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * What the cluster runs for itself in kube-system, as K3s' CoreDNS, and lacks. Small lists are read
 * again and again, Pods only where some are missing: one of them says why.
 *
 * @see <a href="https://docs.k3s.io/add-ons/packaged-components">K3s' packaged components</a>
 */
final class SystemWorkloads {

    private static final String APPS = "/apis/apps/v1/namespaces/kube-system/";
    private static final String JOBS = "/apis/batch/v1/namespaces/kube-system/jobs";
    private static final String PODS = "/api/v1/namespaces/kube-system/pods";

    /** Each Pod goes through these, and may hang there. */
    private static final List<String> BEGINNING = List.of("ContainerCreating", "PodInitializing");

    private static final int PODS_PER_PAGE = 50;

    /** A DaemonSet has a Pod on every node, and this probe runs every ten seconds. */
    private static final int MAX_POD_PAGES = 10;

    private final InstantSource clock;

    SystemWorkloads(InstantSource clock) {
        this.clock = clock;
    }

    /**
     * Why a Pod is not ready.
     *
     * @param telling it does not pass by itself, as a Pod's beginning does
     */
    private record Cause(String text, Instant since, boolean telling) {}

    ProbeDetails read(ApiReader api)
            throws ProbeFailedException, IOException, InterruptedException {
        var lacking = new ArrayList<Workload>();
        api.objects(
                APPS + "deployments",
                List.of(),
                it -> add(lacking, it, it.at("/spec/replicas").asInt(1), "availableReplicas", api));
        api.objects(
                APPS + "daemonsets",
                List.of(),
                it -> {
                    int wanted = it.at("/status/desiredNumberScheduled").asInt(0);
                    add(lacking, it, wanted, "numberAvailable", api);
                });
        api.objects(
                JOBS,
                List.of(),
                it -> add(lacking, it, it.at("/status/active").asInt(0), "ready", api));
        return new ProbeDetails.Workloads(
                ApiReader.forOneReply(lacking, "workloads with missing Pods"));
    }

    private void add(List<Workload> lacking, JsonNode it, int wanted, String count, ApiReader api)
            throws ProbeFailedException, IOException, InterruptedException {
        int available = it.path("status").path(count).asInt(0);
        if (available >= wanted) {
            return;
        }
        String name = it.path("metadata").path("name").asString("");
        cause(it.path("spec").path("selector").path("matchLabels"), available, api)
                .ifPresent(cause ->
                        lacking.add(
                                new Workload(name, available, wanted, cause.text(), since(cause))));
    }

    private Duration since(Cause cause) {
        Instant now = clock.instant();
        return cause.since().isBefore(now) ? Duration.between(cause.since(), now) : Duration.ZERO;
    }

    /** Empty where all that are not ready only began, or are on a host that is away. */
    private Optional<Cause> cause(JsonNode labels, int available, ApiReader api)
            throws ProbeFailedException, IOException, InterruptedException {
        String selector =
                labels.properties().stream()
                        .map(label -> label.getKey() + "=" + label.getValue().asString(""))
                        .collect(Collectors.joining(","));
        var causes = new ArrayList<Cause>();
        var query = List.of(ApiReader.parameter("labelSelector", selector));
        String next = "";
        for (int page = 0; page < MAX_POD_PAGES; page++) {
            next =
                    api.page(
                            PODS,
                            query,
                            PODS_PER_PAGE,
                            next,
                            pod -> cause(pod).ifPresent(causes::add));
            var telling = causes.stream().filter(Cause::telling).findFirst();
            if (telling.isPresent() || next.isEmpty()) {
                return telling.or(() -> causes.stream().filter(_ -> available == 0).findFirst());
            }
        }
        String limit =
                "cause unknown: only the first %d Pods were checked"
                        .formatted(PODS_PER_PAGE * MAX_POD_PAGES);
        return causes.stream()
                .filter(_ -> available == 0)
                .findFirst()
                .or(() -> Optional.of(new Cause(limit, clock.instant(), false)));
    }

    private static Optional<Cause> cause(JsonNode pod) {
        JsonNode status = pod.path("status");
        if (status.path("phase").asString("").equals("Failed")) {
            return Optional.empty(); // evicted long ago, and replaced
        }
        for (JsonNode condition : status.path("conditions")) {
            boolean is = condition.path("status").asString("").equals("True");
            String type = condition.path("type").asString("");
            Instant since = time(condition.path("lastTransitionTime").asString(""));
            if (type.equals("PodScheduled") && !is) {
                String message = condition.path("message").asString("the Pod cannot be scheduled");
                return Optional.of(new Cause(message, since, true));
            }
            if (type.equals("Ready") && !is) {
                return Optional.of(container(status, since));
            }
        }
        return Optional.empty();
    }

    private static Cause container(JsonNode status, Instant since) {
        var waiting = new ArrayList<Cause>();
        Stream.of("initContainerStatuses", "containerStatuses")
                .flatMap(kind -> status.path(kind).valueStream())
                .forEach(container -> {
                    String reason =
                            container.path("state").path("waiting").path("reason").asString("");
                    String text = reason + ": " + container.path("image").asString("");
                    if (!reason.isEmpty()) {
                        waiting.add(new Cause(text, since, !BEGINNING.contains(reason)));
                    }
                });
        return waiting.stream()
                .filter(Cause::telling)
                .findFirst()
                .or(() -> waiting.stream().findFirst())
                .orElseGet(() -> new Cause("the Pod is running but not ready", since, false));
    }

    private static Instant time(String text) {
        try {
            return Instant.parse(text);
        } catch (DateTimeParseException e) {
            return Instant.MAX;
        }
    }
}
