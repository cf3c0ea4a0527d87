package io.davit.agent.step.kube;

import io.davit.agent.json.Json;
import io.davit.agent.profile.Action;
import io.davit.agent.step.context.StepContext;
import io.davit.agent.step.context.StepEnded;
import io.davit.agent.system.KubeApi;
import io.davit.agent.system.KubeApi.Answer;
import io.davit.agent.system.KubeApi.Request;
import io.davit.agent.system.KubeNode;
import io.davit.common.LabelsAndTaints;
import io.davit.common.LabelsAndTaints.Taint;
import io.davit.common.Names;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * What is done to a Node object through the API of the server on this host. The node is named by
 * name and UID; where the UID is another one by now, nothing is done.
 *
 * <ul>
 *   <li>cordon: marked as Davit's; a node that somebody else has cordoned is left as it is.
 *   <li>uncordon: only where the mark is Davit's.
 *   <li>label: labels and taints that Davit keeps; those it kept before and does so no more go,
 *       those of others stay.
 *   <li>drain, evict: {@link NodeDrain}.
 *   <li>delete: first the secret with its password and what {@link NodeDrain} left ending, then the
 *       object: a deletion that is cut off is planned again as long as the object is there.
 *   <li>forget-password: the secret alone. K3s keeps the next password that it is shown.
 * </ul>
 */
public final class NodeActions {

    private static final int CONFLICTS = 5;
    private static final Duration POLL = Duration.ofMillis(250);

    private final StepContext work;
    private final ApiCalls api;
    private final String name;
    private final String uid;

    public NodeActions(StepContext work, Map<String, String> arguments) {
        this.work = work;
        this.api = new ApiCalls(work);
        this.name = arguments.getOrDefault("name", "");
        this.uid = arguments.getOrDefault("uid", "");
    }

    /** What was done, for people; empty if there was nothing to do. */
    public Optional<String> run(Action.NodeTask action, Map<String, String> arguments)
            throws StepEnded, IOException, InterruptedException {
        String by = arguments.getOrDefault("by", "");
        return switch (action.task()) {
            case CORDON -> cordon(by);
            case UNCORDON -> uncordon(by);
            case DRAIN -> drain(DrainRules.usual(arguments, work.deadline()));
            case EVICT -> drain(DrainRules.given(arguments));
            case DELETE -> delete();
            case FORGET_PASSWORD -> forgetPassword();
            case LABEL -> label(parsed(arguments.getOrDefault("labels-and-taints", "")));
        };
    }

    private Optional<String> drain(DrainRules rules)
            throws StepEnded, IOException, InterruptedException {
        return node().isEmpty()
                ? Optional.empty()
                : new NodeDrain(work, api, this, name, rules).run();
    }

    private Optional<String> cordon(String by) throws StepEnded, IOException, InterruptedException {
        for (int i = 0; i < CONFLICTS; i++) {
            var node = node();
            if (node.isEmpty() || node.get().path("spec").path("unschedulable").asBoolean(false)) {
                return Optional.empty();
            }
            if (patch(node.get(), true, by)) {
                return Optional.of("cordoned " + name);
            }
        }
        throw changesTooOften();
    }

    private Optional<String> uncordon(String by)
            throws StepEnded, IOException, InterruptedException {
        for (int i = 0; i < CONFLICTS; i++) {
            var node = node();
            if (node.isEmpty() || !KubeNode.cordonedBy(node.get()).equals(by)) {
                return Optional.empty();
            }
            if (patch(node.get(), false, by)) {
                return Optional.of("uncordoned " + name);
            }
        }
        throw changesTooOften();
    }

    private StepEnded changesTooOften() {
        return StepEnded.retry(
                Duration.ofSeconds(5),
                "cannot update node " + name + ": another client keeps changing it");
    }

    private static LabelsAndTaints parsed(String text) throws StepEnded {
        try {
            return LabelsAndTaints.parse(text);
        } catch (IllegalArgumentException e) {
            throw StepEnded.failed("cannot label a node: " + e.getMessage());
        }
    }

    private Optional<String> label(LabelsAndTaints wanted)
            throws StepEnded, IOException, InterruptedException {
        for (int i = 0; i < CONFLICTS; i++) {
            var node = node();
            if (node.isEmpty()) {
                throw StepEnded.retry(
                        Duration.ofSeconds(5), "node " + name + " does not exist yet");
            }
            if (KubeNode.keeps(node.get(), wanted)) {
                return Optional.empty();
            }
            if (patch(node.get(), patch -> label(patch, node.get(), wanted))) {
                return Optional.of("set the labels and taints of " + name);
            }
        }
        throw changesTooOften();
    }

    private static void label(ObjectNode patch, JsonNode node, LabelsAndTaints wanted) {
        var owned = KubeNode.owned(node);
        var metadata = (ObjectNode) patch.path("metadata");
        ObjectNode labels = metadata.putObject("labels");
        JsonNode there = node.path("metadata").path("labels");
        owned.labels()
                .forEach((key, value) -> {
                    // somebody has given it another value: it is theirs now
                    if (value.equals(there.path(key).asString(null))) {
                        labels.putNull(key);
                    }
                });
        wanted.labels().forEach(labels::put);
        ObjectNode annotations = metadata.putObject("annotations");
        annotations.putNull(KubeNode.OLD_LABELS_AND_TAINTS);
        if (wanted.equals(LabelsAndTaints.NONE)) {
            annotations.putNull(LabelsAndTaints.ANNOTATION);
        } else {
            annotations.put(LabelsAndTaints.ANNOTATION, wanted.text());
        }
        ArrayNode taints = patch.putObject("spec").putArray("taints");
        for (JsonNode it : node.path("spec").path("taints")) {
            Taint taint = KubeNode.taint(it);
            boolean replaced = wanted.parts().stream().anyMatch(w -> samePlace(w, taint));
            if (!owned.parts().contains(taint) && !replaced) {
                taints.add(it);
            }
        }
        for (Taint taint : wanted.parts()) {
            ObjectNode it = taints.addObject().put("key", taint.key());
            if (!taint.value().isEmpty()) {
                it.put("value", taint.value());
            }
            it.put("effect", taint.effect());
        }
    }

    /** A node has one taint of a key and an effect. */
    private static boolean samePlace(Taint one, Taint other) {
        return one.key().equals(other.key()) && one.effect().equals(other.effect());
    }

    /** False when the object has changed since it was read. */
    private boolean patch(JsonNode node, boolean unschedulable, String by)
            throws StepEnded, IOException, InterruptedException {
        return patch(
                node,
                patch -> {
                    var annotations =
                            ((ObjectNode) patch.path("metadata")).putObject("annotations");
                    ObjectNode spec = patch.putObject("spec");
                    if (unschedulable) {
                        annotations.put(KubeNode.CORDONED_BY, by);
                        spec.put("unschedulable", true);
                    } else {
                        annotations.putNull(KubeNode.CORDONED_BY);
                        spec.putNull("unschedulable");
                    }
                });
    }

    private boolean patch(JsonNode node, Consumer<ObjectNode> change)
            throws StepEnded, IOException, InterruptedException {
        ObjectNode patch = Json.object();
        String version = node.path("metadata").path("resourceVersion").asString("");
        patch.putObject("metadata").put("resourceVersion", version);
        change.accept(patch);
        Answer answer =
                api.send(new Request("PATCH", path(), KubeApi.MERGE_PATCH, Json.write(patch)));
        if (answer.status() == 409) {
            return false;
        }
        ApiCalls.need(answer, "update node " + name);
        return true;
    }

    private Optional<String> delete() throws StepEnded, IOException, InterruptedException {
        if (node().isEmpty()) {
            return Optional.empty();
        }
        forgetPassword();
        for (NodePod pod : NodePod.all(api, name)) {
            if (pod.ending()) {
                pod.forget(api);
            }
        }
        ObjectNode options = Json.object();
        options.put("kind", "DeleteOptions").put("apiVersion", "v1");
        options.putObject("preconditions").put("uid", uid);
        Answer answer = api.send(new Request("DELETE", path(), KubeApi.JSON, Json.write(options)));
        if (answer.status() == 409) {
            throw another(ApiCalls.message(answer));
        }
        if (answer.status() != 404) {
            ApiCalls.need(answer, "delete node " + name);
        }
        awaitGone();
        return Optional.of(
                "deleted node " + name + " (uid " + uid + ") and its node password Secret");
    }

    /**
     * A finalizer of K3s keeps the object until the server with the lease "k3s" has seen it: 45 s
     * and more where that is the dead one. A k3s that starts under this name meanwhile takes the
     * old object for its own, and is left with one that is never initialised (seen with v1.34.1).
     */
    private void awaitGone() throws StepEnded, IOException, InterruptedException {
        for (var node = node(); node.isPresent(); node = node()) {
            String why =
                    "node %s is being deleted, but its finalizers %s have not finished"
                            .formatted(
                                    name,
                                    Names.printable(
                                            node.get().at("/metadata/finalizers").toString()));
            work.endIfCancelled(why);
            if (work.overdue()) {
                throw StepEnded.blocked(
                        why,
                        "fix the Kubernetes controller that owns these finalizers, or remove them with `kubectl edit node %s`; then apply again"
                                .formatted(name));
            }
            work.progress(why);
            work.pause(POLL);
        }
    }

    private Optional<String> forgetPassword() throws StepEnded, InterruptedException {
        Answer secret =
                api.send(
                        Request.delete(
                                "/api/v1/namespaces/kube-system/secrets/%s.node-password.k3s"
                                        .formatted(name)));
        if (secret.status() == 404) {
            return Optional.empty();
        }
        ApiCalls.need(secret, "delete the node password Secret of node " + name);
        return Optional.of("deleted the node password Secret of node " + name);
    }

    /**
     * The node as it is now; empty when there is none.
     *
     * @throws StepEnded if it is another one than the plan was made for
     */
    Optional<JsonNode> node() throws StepEnded, IOException, InterruptedException {
        Answer answer = api.send(Request.get(path()));
        if (answer.status() == 404) {
            return Optional.empty();
        }
        ApiCalls.need(answer, "read node " + name);
        JsonNode node = ApiCalls.json(answer);
        String there = node.path("metadata").path("uid").asString("");
        if (!uid.isEmpty() && !there.equals(uid)) {
            throw another("its UID is " + there + ", but the plan was made for " + uid);
        }
        return Optional.of(node);
    }

    private StepEnded another(String why) {
        return StepEnded.stale("node " + name + " was re-created: " + why);
    }

    private String path() {
        return "/api/v1/nodes/" + name;
    }
}
