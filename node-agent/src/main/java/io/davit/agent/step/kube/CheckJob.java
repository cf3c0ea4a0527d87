package io.davit.agent.step.kube;

import io.davit.agent.json.Json;
import io.davit.agent.step.context.StepContext;
import io.davit.agent.step.context.StepEnded;
import io.davit.agent.system.KubeApi;
import io.davit.agent.system.KubeApi.Answer;
import io.davit.agent.system.KubeApi.Request;
import io.davit.agent.system.Printable;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Runs a Job of a CronJob's template, as {@code kubectl create job --from} does, and waits for its
 * end. What runs was put into the cluster by its own people: nothing of it comes from the
 * controller.
 *
 * <p>One that succeeds, or is not wanted any more, is deleted. Any other stays for a day, with its
 * log. Kubernetes ends and removes it by itself, also where this agent dies meanwhile.
 *
 * @see <a href="https://kubernetes.io/docs/concepts/workloads/controllers/job/">Jobs</a>
 */
public final class CheckJob {

    private static final Duration POLL = Duration.ofSeconds(1);
    private static final Duration KEPT = Duration.ofDays(1);

    private final StepContext work;
    private final ApiCalls api;
    private final String namespace;
    private final String cronJob;

    public CheckJob(StepContext work, Map<String, String> arguments) {
        this.work = work;
        this.api = new ApiCalls(work);
        this.namespace = arguments.getOrDefault("namespace", "");
        this.cronJob = arguments.getOrDefault("name", "");
    }

    /** What was done, for people. */
    public String run() throws StepEnded, InterruptedException {
        String job = create(template());
        while (!hasSucceeded(job)) {
            if (work.overdue()) {
                throw failed(
                        job, "did not finish within %d s".formatted(work.deadline().toSeconds()));
            }
            String running = "Job %s/%s is running".formatted(namespace, job);
            try {
                work.endIfCancelled(running);
            } catch (StepEnded cancelled) {
                delete(job);
                throw cancelled;
            }
            work.progress(running);
            work.pause(POLL);
        }
        delete(job);
        return "a Job of CronJob %s/%s has succeeded".formatted(namespace, cronJob);
    }

    private JsonNode template() throws StepEnded, InterruptedException {
        Answer answer = api.send(Request.get(path("cronjobs/" + cronJob)));
        if (answer.status() == 404) {
            throw StepEnded.blocked(
                    "cannot run the check: CronJob %s/%s does not exist"
                            .formatted(namespace, cronJob),
                    "create the CronJob, or remove it from upgrade.checks; then apply again");
        }
        ApiCalls.need(answer, "read CronJob " + cronJob);
        return ApiCalls.json(answer).at("/spec/jobTemplate");
    }

    /** The name that it got. */
    private String create(JsonNode template) throws StepEnded, InterruptedException {
        ObjectNode job = Json.object().put("apiVersion", "batch/v1").put("kind", "Job");
        ObjectNode metadata = job.putObject("metadata").put("generateName", cronJob + "-davit-");
        for (String kept : List.of("labels", "annotations")) {
            template.path("metadata").optional(kept).ifPresent(it -> metadata.set(kept, it));
        }
        ObjectNode spec =
                job.putObject("spec").put("activeDeadlineSeconds", work.deadline().toSeconds());
        template.path("spec").forEachEntry(spec::set);
        // with a shorter one it might be gone before anybody has seen how it ended
        spec.put("ttlSecondsAfterFinished", KEPT.toSeconds());
        Answer answer = api.send(new Request("POST", path("jobs"), KubeApi.JSON, Json.write(job)));
        ApiCalls.need(answer, "create a Job from CronJob " + cronJob);
        return ApiCalls.json(answer).at("/metadata/name").asString("");
    }

    /**
     * @throws StepEnded where it has failed
     */
    private boolean hasSucceeded(String job) throws StepEnded, InterruptedException {
        Answer answer = api.send(Request.get(path("jobs/" + job)));
        ApiCalls.need(answer, "read Job " + job);
        for (JsonNode condition : ApiCalls.json(answer).at("/status/conditions")) {
            boolean holds = condition.path("status").asString("").equals("True");
            String type = condition.path("type").asString("");
            if (holds && type.equals("Complete")) {
                return true;
            }
            if (holds && type.equals("Failed")) {
                throw failed(
                        job,
                        "has failed: "
                                + Printable.line(condition.path("message").asString(""), 200));
            }
        }
        return false;
    }

    private StepEnded failed(String job, String how) {
        return StepEnded.blocked(
                "the check of CronJob %s/%s %s".formatted(namespace, cronJob, how),
                "run `kubectl -n %s describe job/%s` and read the logs of its Pods; fix the cause, then resume the operation"
                        .formatted(namespace, job));
    }

    private void delete(String job) throws StepEnded, InterruptedException {
        api.send(Request.delete(path("jobs/" + job) + "?propagationPolicy=Background"));
    }

    private String path(String below) {
        return "/apis/batch/v1/namespaces/%s/%s".formatted(namespace, below);
    }
}
