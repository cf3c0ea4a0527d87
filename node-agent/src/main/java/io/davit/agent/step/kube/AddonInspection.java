package io.davit.agent.step.kube;

import io.davit.agent.step.context.StepEnded;
import io.davit.agent.system.KubeApi;
import io.davit.proto.agent.v1.AddonState;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares an add-on's objects with its record. It reads only objects that Davit applied, and
 * reports none of their content, because a viewer can request a plan for any spec.
 */
public final class AddonInspection {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_REPORTED = 5;

    private final KubeObjects api;
    private final String name;

    public AddonInspection(KubeApi api, String name) {
        this(new KubeObjects(request -> api.send(request, TIMEOUT)), name);
    }

    AddonInspection(KubeObjects api, String name) {
        this.api = api;
        this.name = name;
    }

    /** Returns the state. {@code diff} turns the last applied text into the state's diff. */
    public AddonState state(UnaryOperator<String> diff)
            throws StepEnded, IOException, InterruptedException {
        var stored = AddonRecord.read(api, name);
        var applied = stored.orElse(AddonRecord.NONE);
        var state =
                AddonState.newBuilder()
                        .setExists(stored.isPresent())
                        .setDigest(applied.digest())
                        .setHandedOver(applied.handedOver())
                        .setDiff(diff.apply(applied.text()));
        applied.objects().forEach(it -> state.addObjects(it.id()));
        if (!applied.releaseNamespace().isEmpty()) {
            String workloads =
                    applied.workloads().stream()
                            .map(KubeObject::id)
                            .collect(Collectors.joining(", "));
            state.setRelease(
                    "%s with all its objects%s"
                            .formatted(
                                    release(applied),
                                    workloads.isEmpty() ? "" : ", including " + workloads));
        }
        if (!applied.handedOver()) {
            state.addAllDrift(shortened(drift(applied))).addAllUnhealthy(unhealthy(applied));
        }
        return state.build();
    }

    private HelmRelease release(AddonRecord applied) {
        return new HelmRelease(api, name, applied.releaseNamespace());
    }

    List<String> drift(AddonRecord applied) throws StepEnded, IOException, InterruptedException {
        var drift = new ArrayList<String>();
        for (KubeObject object :
                Stream.concat(applied.objects().stream(), applied.workloads().stream()).toList()) {
            var live = api.metadata(object.path());
            // A finished Job may delete itself, and must not run again for that reason.
            if (live.isEmpty() && !object.id().startsWith("Job.batch ")) {
                drift.add(object.id() + " was deleted");
            } else if (live.isPresent()
                    && !object.fields().isEmpty()
                    && !KubeObject.ownedFields(live.get()).equals(object.fields())) {
                drift.add(object.id() + " was changed");
            }
        }
        if (!applied.releaseNamespace().isEmpty()
                && release(applied).revisions().stream()
                        .findFirst()
                        .filter(it -> !it.is("failed"))
                        .isEmpty()) {
            drift.add(release(applied) + " is failed or missing");
        }
        return drift;
    }

    List<String> unhealthy(AddonRecord applied)
            throws StepEnded, IOException, InterruptedException {
        var problems = new ArrayList<String>();
        if (!applied.releaseNamespace().isEmpty()) {
            var newest =
                    release(applied).revisions().stream()
                            .findFirst()
                            .filter(it -> !it.is("deployed"));
            if (newest.isPresent()) {
                problems.add(release(applied).describe(newest.get(), applied.sensitive()));
            }
        }
        for (KubeObject object :
                Stream.concat(applied.objects().stream(), applied.workloads().stream())
                        .filter(KubeObject::isWorkload)
                        .toList()) {
            var live = api.get(object.path());
            if (live.isEmpty()) {
                problems.add(object.id() + " does not exist");
            } else {
                WorkloadHealth.problem(api, object.id(), live.get(), applied.sensitive())
                        .ifPresent(problems::add);
            }
        }
        return shortened(problems);
    }

    private static List<String> shortened(List<String> all) {
        return all.size() <= MAX_REPORTED
                ? all
                : Stream.concat(
                                all.stream().limit(MAX_REPORTED),
                                Stream.of("and %d more".formatted(all.size() - MAX_REPORTED)))
                        .toList();
    }
}
