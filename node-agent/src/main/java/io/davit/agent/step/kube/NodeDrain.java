package io.davit.agent.step.kube;

import io.davit.agent.json.Json;
import io.davit.agent.step.context.StepContext;
import io.davit.agent.step.context.StepEnded;
import io.davit.agent.system.KubeApi;
import io.davit.agent.system.KubeApi.Answer;
import io.davit.agent.system.KubeApi.Request;
import io.davit.agent.system.KubeNode;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Empties a cordoned node.
 *
 * <ol>
 *   <li>Pods that belong to a DaemonSet, mirror Pods and finished ones stay: they end with the
 *       node.
 *   <li>A Pod without an owner would be gone for good; that is for a person to accept.
 *   <li>Every other Pod is evicted, by its UID. What a PodDisruptionBudget holds is asked again
 *       each second, or after the server's Retry-After; the budget is named meanwhile.
 *   <li>A kubelet that is silent for {@value #PATIENCE_SECONDS} seconds ends no Pod any more, and
 *       what runs there is in no Service: a budget guards nothing, and what is ending is left to
 *       the removal of the host's role, which ends every container.
 *   <li>It ends when they are all gone. At the deadline it fails and names what is left; when its
 *       operation is cancelled it ends at once, and the node stays cordoned.
 * </ol>
 *
 * With force Pods without an owner go too, what is still refused at the timeout of the {@link
 * DrainRules} is deleted, and what has not ended {@value #PATIENCE_SECONDS} seconds after its grace
 * period is left to the removal. Where the rules say skip, both kinds stay.
 *
 * @see <a
 *     href="https://kubernetes.io/docs/concepts/scheduling-eviction/api-eviction/">API-initiated
 *     eviction</a>
 */
final class NodeDrain {

    private static final int PATIENCE_SECONDS = 30;

    /** By then the API knows of a kubelet that was silent from the beginning. */
    private static final int SILENCE_SHOWS_SECONDS = 60;

    private static final Duration POLL = Duration.ofSeconds(1);
    private static final Pattern BUDGET =
            Pattern.compile("The disruption budget ([a-z0-9.-]{1,253}) ");

    private final StepContext work;
    private final ApiCalls api;
    private final NodeActions node;
    private final String name;
    private final DrainRules rules;
    private final Map<String, String> refused = new TreeMap<>();
    private Optional<Instant> silentSince = Optional.empty();
    private long waitedSeconds;
    private int moved;
    private Duration delay = POLL;

    NodeDrain(StepContext work, ApiCalls api, NodeActions node, String name, DrainRules rules) {
        this.work = work;
        this.api = api;
        this.node = node;
        this.name = name;
        this.rules = rules;
    }

    Optional<String> run() throws StepEnded, IOException, InterruptedException {
        long began = work.system().clock().nanoTime();
        while (true) {
            boolean silent = isSilent();
            List<NodePod> all =
                    NodePod.unfinished(api, name).stream().filter(pod -> !pod.stays()).toList();
            List<NodePod> left = all.stream().filter(pod -> !isLeftToRemoval(pod, silent)).toList();
            if (left.isEmpty()) {
                return done(all.size(), silent);
            }
            needOwners(left);
            work.endIfCancelled(why(left));
            refused.clear();
            delay = POLL;
            waitedSeconds = Duration.ofNanos(work.system().clock().nanoTime() - began).toSeconds();
            boolean late = waitedSeconds >= rules.timeout().toSeconds();
            var going = left.stream().filter(pod -> pod.owned() || !rules.skips()).toList();
            for (NodePod pod : going) {
                if (!pod.ending()) {
                    evict(pod, silent || rules.forces() && late);
                }
            }
            if (rules.skips() && (late || going.isEmpty())) {
                return Optional.of(
                        "drained %s: %d Pods evicted, %d remain: %s"
                                .formatted(name, moved, left.size(), few(left)));
            }
            if (work.overdue() || rules.stops() && late) {
                throw StepEnded.blocked(
                        "cannot drain %s within %d s: %s"
                                .formatted(
                                        name,
                                        (rules.stops() ? rules.timeout() : work.deadline())
                                                .toSeconds(),
                                        why(left)),
                        "resolve what blocks these Pods and apply again, or delete them with"
                                + " --force-drain");
            }
            api.await(delay, why(left));
        }
    }

    private Optional<String> done(int unended, boolean silent) {
        String more =
                unended == 0
                        ? ""
                        : "; %d are still terminating and will be killed when K3s is removed, because %s"
                                .formatted(
                                        unended,
                                        silent
                                                ? "the kubelet does not respond"
                                                : "their grace period is over");
        return moved == 0 && unended == 0
                ? Optional.empty()
                : Optional.of("drained %s: %d Pods evicted%s".formatted(name, moved, more));
    }

    /** Its kubelet has said nothing to any server for a while. */
    private boolean isSilent() throws StepEnded, IOException, InterruptedException {
        boolean now = node.node().map(KubeNode::ready).filter("Unknown"::equals).isPresent();
        Instant at = work.system().clock().instant();
        silentSince = now ? silentSince.or(() -> Optional.of(at)) : Optional.empty();
        return silentSince.filter(since -> isLongAgo(since, at)).isPresent();
    }

    private boolean isLeftToRemoval(NodePod pod, boolean silent) {
        return pod.endsBy()
                .filter(by ->
                        silent || rules.forces() && isLongAgo(by, work.system().clock().instant()))
                .isPresent();
    }

    private static boolean isLongAgo(Instant then, Instant now) {
        return Duration.between(then, now).toSeconds() >= PATIENCE_SECONDS;
    }

    private void needOwners(List<NodePod> pods) throws StepEnded {
        var without = pods.stream().filter(pod -> !pod.owned() && !pod.ending()).toList();
        if (rules.stops() && !without.isEmpty()) {
            throw StepEnded.blocked(
                    "cannot drain %s: no Kubernetes controller manages %s, so nothing would re-create them"
                            .formatted(name, few(without)),
                    "delete these Pods yourself, or allow their deletion with --force-drain");
        }
    }

    private void evict(NodePod pod, boolean insist) throws StepEnded, InterruptedException {
        ObjectNode eviction = Json.object();
        eviction.put("apiVersion", "policy/v1").put("kind", "Eviction");
        eviction.putObject("metadata").put("name", pod.name()).put("namespace", pod.namespace());
        ObjectNode options = pod.options();
        rules.graceSeconds().ifPresent(grace -> options.put("gracePeriodSeconds", grace));
        eviction.set("deleteOptions", options);
        Answer answer =
                api.sendOnce(
                        new Request(
                                "POST",
                                pod.path() + "/eviction",
                                KubeApi.JSON,
                                Json.write(eviction)));
        if (!answer.ok() && insist && answer.status() != 404) {
            answer =
                    api.sendOnce(
                            new Request("DELETE", pod.path(), KubeApi.JSON, Json.write(options)));
        }
        if (answer.ok()) {
            moved++;
        } else if (answer.status() != 404 && answer.status() != 409) {
            refused.put(pod.toString(), reason(pod, answer));
            delay = Collections.max(List.of(delay, ApiCalls.delay(answer)));
        }
    }

    private String reason(NodePod pod, Answer answer) throws StepEnded, InterruptedException {
        String message = ApiCalls.message(answer);
        var budget = BUDGET.matcher(message);
        if (!budget.find()) {
            return message;
        }
        if (rules.stops()
                && !rules.patient()
                && silentSince.isEmpty()
                && waitedSeconds >= SILENCE_SHOWS_SECONDS) {
            needRoom(pod, budget.group(1));
        }
        return "PodDisruptionBudget " + budget.group(1);
    }

    /** A budget that wants as many Pods as there are lets none go, however long one waits. */
    private void needRoom(NodePod pod, String budget) throws StepEnded, InterruptedException {
        Answer answer =
                api.sendOnce(
                        Request.get(
                                "/apis/policy/v1/namespaces/%s/poddisruptionbudgets/%s"
                                        .formatted(pod.namespace(), budget)));
        JsonNode status = answer.ok() ? ApiCalls.json(answer).path("status") : Json.object();
        int pods = status.path("expectedPods").asInt(0);
        int wanted = status.path("desiredHealthy").asInt(0);
        if (pods > 0 && wanted >= pods) {
            throw StepEnded.blocked(
                    "cannot drain %s: PodDisruptionBudget %s/%s can never allow the eviction of %s, because it requires %d"
                                    .formatted(name, pod.namespace(), budget, pod.name(), wanted)
                            + " of %d Pods".formatted(pods),
                    "add a replica or change the budget, then apply again; or delete the Pod with"
                            + " --force-drain");
        }
    }

    private String why(List<NodePod> left) {
        String held =
                refused.isEmpty()
                        ? "they are terminating"
                        : String.join(
                                ", ",
                                refused.entrySet().stream()
                                        .limit(5)
                                        .map(e -> e.getKey() + " is blocked by " + e.getValue())
                                        .toList());
        return "%d Pods remain (%s): %s%s"
                .formatted(left.size(), few(left), held, refused.size() > 5 ? " …" : "");
    }

    private static String few(List<NodePod> pods) {
        String names = String.join(", ", pods.stream().limit(5).map(NodePod::toString).toList());
        return pods.size() > 5 ? names + " …" : names;
    }
}
