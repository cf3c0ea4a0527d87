package io.davit.agent.step.kube;

import io.davit.agent.step.context.StepEnded;
import io.davit.agent.step.kube.HelmRelease.Revision;
import io.davit.agent.system.KubeApi.Request;
import io.davit.agent.system.Printable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * One installation or upgrade by the Helm controller of K3s. The result is read from the release,
 * because the Job can succeed after a failed upgrade, and restarts a failed one for hours.
 *
 * @see <a href="https://github.com/k3s-io/klipper-helm/blob/master/entry">The Job's script</a>
 */
final class HelmRun {
    private static final String CRD =
            "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/helmcharts.helm.cattle.io";
    private static final int MAX_RESTARTS = 3;

    private final KubeObjects api;
    private final HelmRelease release;
    private final boolean sensitive;
    private final boolean retries;
    private final String earlierJob;
    private final List<String> earlierRevisions;

    /** Notes the Job and the revisions that exist before the HelmChart changes. */
    HelmRun(KubeObjects api, HelmRelease release, boolean sensitive)
            throws StepEnded, IOException, InterruptedException {
        this.api = api;
        this.release = release;
        this.sensitive = sensitive;
        this.retries =
                api.get(CRD).stream()
                        .flatMap(it ->
                                it.at(
                                                "/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/failurePolicy/enum")
                                        .valueStream())
                        .anyMatch(it -> it.asString("").equals("retry"));
        this.earlierJob = job().map(HelmRun::uid).orElse("");
        this.earlierRevisions = release.revisions().stream().map(Revision::uid).toList();
    }

    /**
     * Sets a policy that never uninstalls, and a comment that makes the controller run a new Job.
     */
    void prepare(ObjectNode helmChart, String run) {
        var spec = (ObjectNode) helmChart.path("spec");
        spec.put("failurePolicy", retries ? "retry" : "abort");
        spec.put(
                "valuesContent",
                "# Davit run " + run + "\n" + spec.path("valuesContent").asString("{}"));
    }

    /** Returns what is still pending, or empty once a new revision is deployed. */
    Optional<String> pending() throws StepEnded, IOException, InterruptedException {
        var job = job();
        if (job.map(HelmRun::uid).equals(Optional.of(earlierJob))) {
            return Optional.of("the Helm controller has not replaced the Job " + jobName());
        }
        var revisions = release.revisions();
        var newest =
                revisions.stream().findFirst().filter(it -> !earlierRevisions.contains(it.uid()));
        if (newest.filter(it -> it.is("deployed")).isPresent()
                && job.filter(it -> it.at("/status/active").asInt(0) > 0).isEmpty()) {
            return Optional.empty();
        }
        if (newest.filter(it -> it.is("failed")).isPresent()) {
            throw failure(release.describe(newest.get(), sensitive));
        }
        if (job.isEmpty()) {
            return Optional.of("the Helm controller has not created the Job " + jobName());
        }
        forgetEarlierFailures(revisions);
        var pods = api.pods(job.get());
        for (JsonNode pod : pods) {
            if (WorkloadHealth.containers(pod)
                    .anyMatch(it -> it.path("restartCount").asInt(0) >= MAX_RESTARTS)) {
                throw failure("Helm cannot install the chart" + lastError(pod));
            }
        }
        return Optional.of(
                "the Job "
                        + jobName()
                        + " has not deployed the release"
                        + WorkloadHealth.cause(pods, false));
    }

    /**
     * With the policy abort, the Job refuses to run while the newest revision is failed. Helm
     * upgrades from the last deployed revision anyway, so the failed records can be deleted. This
     * happens after the old Job is gone, which would otherwise try the old values again.
     */
    private void forgetEarlierFailures(List<Revision> revisions)
            throws StepEnded, IOException, InterruptedException {
        for (Revision revision : revisions) {
            if (retries || !revision.is("failed") || !earlierRevisions.contains(revision.uid())) {
                return;
            }
            api.delete(revision.path());
        }
    }

    private String lastError(JsonNode pod) throws StepEnded, IOException, InterruptedException {
        if (sensitive) {
            return "";
        }
        String log =
                "/api/v1/namespaces/kube-system/pods/"
                        + pod.at("/metadata/name").asString("")
                        + "/log?tailLines=40&previous=true";
        String error =
                api.sender()
                        .send(Request.get(log))
                        .body()
                        .lines()
                        .dropWhile(it -> !it.startsWith("Error: "))
                        .takeWhile(it -> !it.startsWith("+"))
                        .collect(Collectors.joining(" "));
        return error.isEmpty() ? "" : ": " + Printable.line(error, 500);
    }

    private StepEnded failure(String why) {
        return StepEnded.blocked(
                why
                        + (sensitive
                                ? "; Helm's message is not shown, because the values contain"
                                        + " secrets"
                                : ""),
                "nothing was uninstalled; for details, run `kubectl -n kube-system logs job/%s` and `helm -n %s history %s`; correct the add-on and apply again"
                        .formatted(jobName(), release.namespace(), release.name()));
    }

    private String jobName() {
        return "helm-install-" + release.name();
    }

    private Optional<JsonNode> job() throws StepEnded, IOException, InterruptedException {
        return api.get("/apis/batch/v1/namespaces/kube-system/jobs/" + jobName());
    }

    private static String uid(JsonNode object) {
        return object.at("/metadata/uid").asString("");
    }
}
