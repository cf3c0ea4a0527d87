package io.davit.agent.step.kube;

import io.davit.agent.json.Json;
import io.davit.agent.step.context.StepContext;
import io.davit.agent.step.context.StepEnded;
import io.davit.agent.system.KubeApi;
import io.davit.agent.system.KubeApi.Request;
import io.davit.agent.system.Printable;
import io.davit.common.Digests;
import io.davit.proto.agent.v1.AddonGoal;
import io.davit.proto.agent.v1.EnsureAddon;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Applies, awaits or removes one add-on. Objects are recorded before they are created, and the
 * digest only after the add-on is healthy, so an interrupted step is planned again.
 */
public final class AddonChange {
    private static final Duration POLL = Duration.ofSeconds(2);
    private static final String UNMANAGED = "helmcharts.helm.cattle.io/unmanaged";

    private final StepContext work;
    private final EnsureAddon addon;
    private final String name;
    private final ApiCalls calls;
    private final KubeObjects api;
    private final AddonInspection inspection;

    public AddonChange(StepContext work, EnsureAddon addon) {
        this.work = work;
        this.addon = addon;
        this.name = addon.getName();
        this.calls = new ApiCalls(work);
        this.api = new KubeObjects(calls::send);
        this.inspection = new AddonInspection(api, name);
    }

    /** Returns what was done, or empty if nothing had to change. */
    public Optional<String> run() throws StepEnded, IOException, InterruptedException {
        var stored = AddonRecord.read(api, name);
        var before = stored.orElse(AddonRecord.NONE);
        if (addon.getGoal() == AddonGoal.ADDON_GOAL_AWAIT) {
            awaitHealthy(before);
            return Optional.empty();
        }
        if (addon.getGoal() == AddonGoal.ADDON_GOAL_REMOVE) {
            delete(before.objects());
            api.delete(AddonRecord.path(name));
            return stored.map(_ -> "removed add-on " + name);
        }
        if (addon.getOnce() && before.handedOver()) {
            return Optional.empty();
        }
        String digest =
                Digests.sha256Hex(
                        addon.getNamespace()
                                + "\n"
                                + addon.getObjects()
                                + addon.getSecretValues().toStringUtf8());
        boolean unchanged =
                digest.equals(before.digest())
                        && !before.handedOver()
                        && inspection.drift(before).isEmpty();
        if (unchanged && !addon.getOnce()) {
            return Optional.empty();
        }
        var applied = unchanged ? before : apply(before);
        awaitHealthy(applied);
        finish(applied, digest);
        return Optional.of("applied add-on " + name);
    }

    private AddonRecord apply(AddonRecord before)
            throws StepEnded, IOException, InterruptedException {
        var objects =
                Json.read(addon.getObjects()).valueStream().map(ObjectNode.class::cast).toList();
        String namespace = objects.stream().anyMatch(this::isOwnChart) ? addon.getNamespace() : "";
        if (!namespace.isEmpty()
                && !before.releaseNamespace().isEmpty()
                && !namespace.equals(before.releaseNamespace())) {
            throw StepEnded.blocked(
                    "cannot move the Helm release of add-on %s from namespace %s to %s"
                            .formatted(name, before.releaseNamespace(), namespace),
                    "keep the namespace, or first apply the add-on with remove: true");
        }
        var release = new HelmRelease(api, name, namespace);
        var known = new LinkedHashMap<String, KubeObject>();
        before.objects().forEach(it -> known.put(it.id(), it));
        var wanted = new ArrayList<KubeObject>();
        // Until the upgrade succeeds, Helm's errors can also quote the earlier values.
        boolean sensitive = before.sensitive() || !addon.getSecretValues().isEmpty();
        createNamespace();
        for (ObjectNode object : objects) {
            var target = locate(object);
            refuseIfPackaged(target);
            wanted.add(target);
            if (known.put(target.id(), target) == null || wanted.size() == 1) {
                new AddonRecord(
                                "",
                                before.text(),
                                namespace,
                                sensitive,
                                false,
                                List.copyOf(known.values()),
                                before.workloads())
                        .write(api, name);
            }
            work.endIfCancelled("applying " + target.id());
            if (isOwnChart(object)) {
                install(new HelmRun(api, release, sensitive), target, object);
            } else {
                api.apply(target, prepared(object));
            }
        }
        wanted.forEach(it -> known.remove(it.id()));
        delete(List.copyOf(known.values()));
        var applied =
                new AddonRecord(
                        "",
                        AddonText.of(addon),
                        namespace,
                        !addon.getSecretValues().isEmpty(),
                        false,
                        wanted,
                        namespace.isEmpty() ? List.of() : release.workloads());
        applied.write(api, name);
        return applied;
    }

    private boolean isOwnChart(JsonNode object) {
        return object.path("kind").asString("").equals("HelmChart")
                && object.at("/metadata/name").asString("").equals(name)
                && object.at("/metadata/namespace").asString("").equals("kube-system")
                && object.at("/spec/targetNamespace").asString("").equals(addon.getNamespace());
    }

    private void install(HelmRun run, KubeObject target, ObjectNode chart)
            throws StepEnded, IOException, InterruptedException {

        run.prepare(
                chart,
                work.operationId() + "." + work.step().getAttempt() + " at " + work.host().now());
        api.apply(target, chart);
        setUnmanaged(target, false);
        for (var pending = run.pending(); pending.isPresent(); pending = run.pending()) {
            pause(
                    pending.get(),
                    "run `kubectl -n kube-system describe job/helm-install-%s`".formatted(name));
        }
    }

    /** The API server tracks no owner for stringData, so it is sent as data. */
    private ObjectNode prepared(ObjectNode object) {
        object.remove("status");
        if (object.path("kind").asString("").equals("Secret")
                && object.path("stringData") instanceof ObjectNode strings) {
            if (!addon.getSecretValues().isEmpty() && AddonText.isValues(object, addon)) {
                strings.put("values.yaml", addon.getSecretValues().toStringUtf8());
            }
            var data =
                    object.path("data") instanceof ObjectNode given
                            ? given
                            : object.putObject("data");
            strings.forEachEntry((key, value) ->
                    data.put(
                            key,
                            Base64.getEncoder()
                                    .encodeToString(
                                            value.asString("").getBytes(StandardCharsets.UTF_8))));
            object.remove("stringData");
        }
        return object;
    }

    /** The namespace is not recorded, so a removal leaves it, unless the manifest contains it. */
    private void createNamespace() throws StepEnded, InterruptedException {
        var namespace = Json.object().put("apiVersion", "v1").put("kind", "Namespace");
        namespace.putObject("metadata").put("name", addon.getNamespace());
        var answer =
                calls.send(
                        new Request(
                                "POST", "/api/v1/namespaces", KubeApi.JSON, Json.write(namespace)));
        if (answer.status() != 409) {
            ApiCalls.need(answer, "create namespace " + addon.getNamespace());
        }
    }

    /** Waits for the kind, because its CustomResourceDefinition may be only seconds old. */
    private KubeObject locate(JsonNode object) throws StepEnded, IOException, InterruptedException {
        while (true) {
            var target = api.locate(object, addon.getNamespace());
            if (target.isPresent()) {
                return target.get();
            }
            pause(
                    Printable.line(
                            "the API server does not serve the kind %s in %s"
                                    .formatted(
                                            object.path("kind").asString(""),
                                            object.path("apiVersion").asString("")),
                            300),
                    "check the spelling, and that an earlier add-on installs its"
                            + " CustomResourceDefinition");
        }
    }

    private void refuseIfPackaged(KubeObject target)
            throws StepEnded, IOException, InterruptedException {
        if (target.isHelmChart()
                && api.metadata(target.path())
                        .filter(it ->
                                it.at("/metadata/annotations")
                                        .path("objectset.rio.cattle.io/owner-gvk")
                                        .asString("")
                                        .contains("Kind=Addon"))
                        .isPresent()) {
            throw StepEnded.blocked(
                    "K3s manages "
                            + target.id()
                            + " from its manifests directory, and would revert the change",
                    "list the component in k3s.server.disable, or give the add-on another name");
        }
    }

    private void awaitHealthy(AddonRecord applied)
            throws StepEnded, IOException, InterruptedException {
        for (var problems = inspection.unhealthy(applied);
                !problems.isEmpty();
                problems = inspection.unhealthy(applied)) {
            pause(
                    String.join("; ", problems),
                    "run `kubectl describe` for the workload and read the logs of its Pods");
        }
    }

    /**
     * Reads the owned fields last, because a starting operator may take some, such as a caBundle.
     */
    private void finish(AddonRecord applied, String digest)
            throws StepEnded, IOException, InterruptedException {
        var objects = new ArrayList<KubeObject>();
        for (KubeObject object : applied.objects()) {
            if (addon.getOnce()) {
                setUnmanaged(object, true);
            }
            objects.add(
                    new KubeObject(
                            object.id(),
                            object.path(),
                            api.metadata(object.path()).map(KubeObject::ownedFields).orElse("")));
        }
        new AddonRecord(
                        digest,
                        applied.text(),
                        applied.releaseNamespace(),
                        applied.sensitive(),
                        addon.getOnce(),
                        objects,
                        applied.workloads())
                .write(api, name);
    }

    /** A managed HelmChart is installed again by each K3s upgrade, which would undo GitOps. */
    private void setUnmanaged(KubeObject object, boolean unmanaged)
            throws StepEnded, IOException, InterruptedException {
        if (object.isHelmChart()
                && api.metadata(object.path())
                        .filter(it -> it.at("/metadata/annotations").has(UNMANAGED) != unmanaged)
                        .isPresent()) {
            var patch = Json.object();
            patch.putObject("metadata")
                    .putObject("annotations")
                    .put(UNMANAGED, unmanaged ? "true" : null);
            ApiCalls.need(
                    calls.send(
                            new Request(
                                    "PATCH",
                                    object.path(),
                                    KubeApi.MERGE_PATCH,
                                    Json.write(patch))),
                    "annotate " + object.id());
        }
    }

    /** Deletes in reverse order, so that an operator outlives the objects that it finalizes. */
    private void delete(List<KubeObject> objects)
            throws StepEnded, IOException, InterruptedException {
        for (KubeObject object : objects) {
            if (!addon.getDeletesList().contains(object.id())) {
                throw StepEnded.blocked(
                        "add-on %s no longer contains %s, but its deletion was not approved"
                                .formatted(name, object.id()),
                        "apply again, and confirm the deletion");
            }
        }
        for (KubeObject object : objects.reversed()) {
            setUnmanaged(object, false);
            api.delete(object.path());
            while (api.metadata(object.path()).isPresent()) {
                pause(
                        object.id() + " is still being deleted",
                        object.isHelmChart()
                                ? "run `kubectl -n kube-system logs job/helm-delete-%s`"
                                        .formatted(name)
                                : "check the object's finalizers");
            }
        }
    }

    private void pause(String why, String remedy) throws StepEnded, InterruptedException {
        if (work.overdue()) {
            throw StepEnded.blocked(
                    "add-on %s did not finish within %d s: %s"
                            .formatted(name, work.deadline().toSeconds(), why),
                    remedy + "; fix the cause or raise the add-on's timeout, and apply again");
        }
        calls.await(POLL, why);
    }
}
