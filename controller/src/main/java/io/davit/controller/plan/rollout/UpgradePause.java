package io.davit.controller.plan.rollout;

import io.davit.controller.model.spec.ClusterSpec;
import io.davit.controller.model.spec.Role;
import io.davit.controller.model.spec.UpgradeStage;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.context.RunningVersions;
import io.davit.controller.plan.step.ControllerWork;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.Milestone;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import io.davit.controller.plan.step.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Pauses an upgrade between two stages, where the spec wants it: somebody looks, and resumes the
 * operation. There is no pause where nothing follows, and none after a stage that is through.
 */
public final class UpgradePause {

    private UpgradePause() {}

    /** The next stage waits for it, too. */
    public static void afterEtcd(PlanContext context, PlanBuilder draft) {
        var running = new RunningVersions(context);
        if (context.hosts(Role.ETCD).stream().anyMatch(running::isOtherEtcd)
                && context.hosts().values().stream().anyMatch(running::isOtherK3s)) {
            extend(context, draft, UpgradeStage.ETCD, Milestone.ETCD_SETTLED);
        }
    }

    /** The workers wait for it, too. */
    public static void afterServers(PlanContext context, PlanBuilder draft) {
        var running = new RunningVersions(context);
        if (context.hosts(Role.CONTROL_PLANE).stream().anyMatch(running::isOtherK3s)
                && context.hosts().values().stream()
                        .anyMatch(host ->
                                !host.has(Role.CONTROL_PLANE) && running.isOtherK3s(host))) {
            extend(context, draft, UpgradeStage.SERVERS, Milestone.ENDPOINT_SETTLED);
        }
    }

    private static void extend(
            PlanContext context, PlanBuilder draft, UpgradeStage stage, Milestone milestone) {
        if (draft.reaches(milestone)) {
            var before = draft.after(milestone);
            var then = new ArrayList<>(before);
            then.addAll(draft(context, draft, stage, before));
            draft.reached(milestone, then);
        }
    }

    /**
     * Drafts a pause, if the spec wants one after this stage.
     *
     * @param after ids of the steps by which the stage is through
     * @return the id to wait for
     */
    public static List<String> draft(
            PlanContext context, PlanBuilder draft, UpgradeStage stage, List<String> after) {
        if (context.upgrade().pauseAfter().filter(stage::equals).isEmpty()) {
            return List.of();
        }
        draft.add(pause(stage).after(after));
        return List.of(pause(stage).id());
    }

    /**
     * The pause at the end of a version that others follow, where the stage is its last.
     *
     * @param steps all of its plan
     */
    public static Optional<Step> beforeNextVersion(ClusterSpec spec, List<Step> steps) {
        return spec.upgrade()
                .pauseAfter()
                .filter(_ ->
                        steps.stream().noneMatch(it -> it.work() instanceof ControllerWork.Pause))
                .filter(stage -> steps.stream().anyMatch(step -> ends(stage, step, spec)))
                .map(stage -> pause(stage).after(steps.stream().map(Step::id).toList()));
    }

    private static boolean ends(UpgradeStage stage, Step step, ClusterSpec spec) {
        boolean server = step.role().equals(Role.CONTROL_PLANE.text());
        return switch (stage) {
            case ETCD -> step.replaced("etcd").isPresent();
            case SERVERS -> server && step.replaced("k3s").isPresent();
            case CANARY ->
                    !server
                            && step.replaced("k3s").isPresent()
                            && spec.hosts().stream()
                                            .filter(it ->
                                                    it.isNode() && !it.has(Role.CONTROL_PLANE))
                                            .limit(2)
                                            .count()
                                    == 1;
        };
    }

    private static Step pause(UpgradeStage stage) {
        return Step.of(
                "cluster/pause-after-" + stage.text(),
                new ControllerWork.Pause(stage),
                new Reason(Why.ASKED, "upgrade.pauseAfter"),
                Deadlines.CONTROLLER);
    }
}
