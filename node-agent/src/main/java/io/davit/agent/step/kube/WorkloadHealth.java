package io.davit.agent.step.kube;

import io.davit.agent.step.context.StepEnded;
import io.davit.agent.system.Printable;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Decides whether a Deployment, DaemonSet or StatefulSet has rolled out and is available. */
final class WorkloadHealth {
    private WorkloadHealth() {}

    /** Returns why the workload is not ready, or empty if it is ready. */
    static Optional<String> problem(
            KubeObjects api, String id, JsonNode workload, boolean sensitive)
            throws StepEnded, IOException, InterruptedException {
        JsonNode status = workload.path("status");
        boolean daemons = id.startsWith("DaemonSet");
        int wanted =
                daemons
                        ? status.path("desiredNumberScheduled").asInt(0)
                        : workload.at("/spec/replicas").asInt(1);
        int available = status.path(daemons ? "numberAvailable" : "availableReplicas").asInt(0);
        int updated = status.path(daemons ? "updatedNumberScheduled" : "updatedReplicas").asInt(0);
        JsonNode strategy = workload.at("/spec/updateStrategy");
        int toUpdate =
                strategy.path("type").asString("").equals("OnDelete")
                        ? 0
                        : wanted - strategy.at("/rollingUpdate/partition").asInt(0);
        // The old Pods of a Deployment count as available while the new ones fail.
        boolean oldPods = id.startsWith("Deployment") && status.path("replicas").asInt(0) > updated;
        String what;
        if (status.path("observedGeneration").asLong(0)
                < workload.at("/metadata/generation").asLong(0)) {
            what = "has not started its rollout";
        } else if (available < wanted) {
            what = "has %d of %d Pods available".formatted(available, wanted);
        } else if (updated < toUpdate || oldPods) {
            what = "has not finished its rollout";
        } else {
            return Optional.empty();
        }
        return Optional.of(id + " " + what + cause(api.pods(workload), sensitive));
    }

    /** Returns why one of the Pods waits, in parentheses, or an empty string. */
    static String cause(List<JsonNode> pods, boolean sensitive) {
        return pods.stream()
                .flatMap(pod ->
                        Stream.concat(
                                pod.at("/status/conditions")
                                        .valueStream()
                                        .filter(it ->
                                                it.path("reason")
                                                        .asString("")
                                                        .equals("Unschedulable")),
                                containers(pod)
                                        .map(it -> it.at("/state/waiting"))
                                        .filter(it -> it.has("reason"))))
                .min(
                        Comparator.comparing(it ->
                                it.path("reason")
                                        .asString("")
                                        .matches("ContainerCreating|PodInitializing")))
                .map(it ->
                        it.path("reason").asString("")
                                + (sensitive || !it.has("message")
                                        ? ""
                                        : ": " + it.path("message").asString("")))
                .map(it -> " (" + Printable.line(it, 300) + ")")
                .orElse("");
    }

    static Stream<JsonNode> containers(JsonNode pod) {
        return Stream.of("initContainerStatuses", "containerStatuses")
                .flatMap(it -> pod.path("status").path(it).valueStream());
    }
}
