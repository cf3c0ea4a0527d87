package io.davit.controller.plan.host;

import io.davit.controller.model.observed.RoleInventory.ArtifactState;
import io.davit.controller.plan.step.AgentWork;
import io.davit.controller.plan.step.AgentWork.EnsureArtifact;
import io.davit.controller.plan.step.AgentWork.FetchArtifact;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.Catalog;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.Milestone;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import io.davit.controller.plan.step.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Drafts the published files of one role on one host.
 *
 * <ol>
 *   <li>What is not there comes, and is put in place.
 *   <li>Where a unit was started with another version of its program, the next one is only fetched:
 *       a service that dies meanwhile starts as it was.
 *   <li>It is put in place right before its unit restarts, together with what fits only that
 *       version.
 * </ol>
 */
public final class ArtifactWork {

    private final HostWork work;

    /** What fits only the version that starts next. */
    private final List<Step> beforeStart = new ArrayList<>();

    ArtifactWork(HostWork work) {
        this.work = work;
    }

    /**
     * Drafts a published file.
     *
     * @param input the unit restarts when it changes
     * @param optional nothing is in the way where it is not published
     */
    void draft(String name, String version, boolean input, boolean optional) {
        String arch = work.host().observed().observation().map(o -> o.facts().arch()).orElse("");
        var file = work.world().catalog().find(name, version, arch);
        var there = work.inventory().artifact(name);
        if (file.isEmpty()) {
            boolean right =
                    there.filter(a -> a.inPlace() && a.version().equals(version)).isPresent();
            if (right && input) {
                work.wantedInputs().put(name, there.map(ArtifactState::sha256));
            }
            if (!right && !optional) {
                work.draft()
                        .block(
                                notPublished(work.world().catalog(), name, version, arch)
                                        .at(
                                                work.host().name(),
                                                work.inventory().role(),
                                                work.stepId("artifact." + name)));
            }
            return;
        }
        if (input) {
            work.wantedInputs().put(name, Optional.of(file.get().sha256()));
        }
        boolean same = there.isPresent() && there.get().sha256().equals(file.get().sha256());
        if (same && there.get().inPlace() || work.draft().has(work.stepId("artifact." + name))) {
            return;
        }
        var ensure = EnsureArtifact.of(file.get());
        Why why = there.isEmpty() ? Why.ABSENT : Why.DIFFERS;
        String note =
                there.isEmpty()
                        ? ""
                        : same
                                ? "downloaded but not installed"
                                : Reason.VERSION + there.get().version();
        if (input && there.isPresent() && runsAnother(name, file.get().sha256())) {
            fetch(file.get(), there.get(), new Reason(why, note));
            beforeStart.add(step("artifact." + name, ensure, new Reason(why, note)));
            if (!same) {
                work.because(name, there.get().version() + " → " + version);
            }
            return;
        }
        work.draft().add(step("artifact." + name, ensure, new Reason(why, note)));
    }

    private boolean runsAnother(String program, String sha256) {
        return work.inventory().units().values().stream()
                .map(unit -> unit.startedWith().getOrDefault(program, sha256))
                .anyMatch(started -> !started.equals(sha256));
    }

    private void fetch(Catalog.ArtifactFile file, ArtifactState there, Reason reason) {
        String id = work.stepId("fetch." + file.artifact());
        boolean lies =
                there.sha256().equals(file.sha256()) || there.fetchedSha256().equals(file.sha256());
        if (!lies && !work.draft().has(id)) {
            work.draft().add(step("fetch." + file.artifact(), new FetchArtifact(file), reason));
        }
    }

    /**
     * Drafts what has to come right before the unit starts.
     *
     * @param after what the start waits for
     */
    void draftBeforeStart(List<String> after) {
        for (Step step : beforeStart) {
            work.draft()
                    .add(
                            step.after(
                                    Stream.of(
                                                    step.dependsOn(),
                                                    after,
                                                    work.draft().after(Milestone.MAY_UPGRADE))
                                            .flatMap(List::stream)
                                            .distinct()
                                            .toList()));
        }
        beforeStart.clear();
    }

    /** Why a file cannot be had that the catalogue does not have. */
    public static Blocker notPublished(Catalog catalog, String name, String version, String arch) {
        var problem =
                catalog.problem(name)
                        .orElseGet(() ->
                                new Catalog.Problem(
                                        "cannot find a published release of %s %s for %s"
                                                .formatted(name, version, arch),
                                        "check the version and the artifact sources in"
                                                + " controller.yaml"));
        return Blocker.of(problem.cause(), problem.remedy());
    }

    private Step step(String what, AgentWork artifact, Reason reason) {
        return Step.of(work.stepId(what), artifact, reason, Deadlines.ARTIFACT)
                .on(work.host(), work.inventory().role());
    }

    /** Drafts this now, or together with the program that it belongs to. */
    void draftWithProgram(Step step) {
        if (beforeStart.isEmpty()) {
            work.draft().add(step);
        } else {
            beforeStart.add(step);
        }
    }
}
