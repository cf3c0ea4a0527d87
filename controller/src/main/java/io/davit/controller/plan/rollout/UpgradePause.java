package io.davit.controller.plan.rollout;

import io.davit.controller.model.spec.ClusterSpec;
import io.davit.controller.model.spec.Role;
import io.davit.controller.model.spec.UpgradeStage;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.context.RunningVersions;
import io.davit.controller.plan.step.AgentWork;
import io.davit.controller.plan.step.ControllerWork.Pause;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.Milestone;
import io.davit.controller.plan.step.PendingPause;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import io.davit.controller.plan.step.Step;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Plans the pause that {@code upgrade.pauseAfter} requests. A plan has the pause if it upgrades
 * that stage, or if the stage is finished and the cluster has a {@link PendingPause}. There is no
 * pause if nothing follows it.
 */
public final class UpgradePause {

    private static final String LEADING = "-before";

    private UpgradePause() {}

    public static void afterEtcd(PlanContext cluster, PlanBuilder plan) {
        var running = new RunningVersions(cluster);
        if (cluster.hosts().values().stream().anyMatch(running::isOtherK3s)) {
            boolean upgrades = cluster.hosts(Role.ETCD).stream().anyMatch(running::isOtherEtcd);
            delay(Milestone.ETCD_SETTLED, cluster, plan, UpgradeStage.ETCD, upgrades);
        }
    }

    public static void afterServers(PlanContext cluster, PlanBuilder plan) {
        var running = new RunningVersions(cluster);
        if (cluster.hosts().values().stream()
                .anyMatch(host -> !host.has(Role.CONTROL_PLANE) && running.isOtherK3s(host))) {
            boolean upgrades =
                    cluster.hosts(Role.CONTROL_PLANE).stream().anyMatch(running::isOtherK3s);
            delay(Milestone.ENDPOINT_SETTLED, cluster, plan, UpgradeStage.SERVERS, upgrades);
        }
    }

    private static void delay(
            Milestone milestone,
            PlanContext cluster,
            PlanBuilder plan,
            UpgradeStage stage,
            boolean upgrades) {
        if (plan.reaches(milestone)) {
            var steps = new ArrayList<>(plan.after(milestone));
            (upgrades ? add(cluster, plan, stage, steps) : addPending(cluster, plan, stage, steps))
                    .ifPresent(steps::add);
            plan.reached(milestone, steps);
        }
    }

    /**
     * Adds a pause after these steps if the spec requests one for the stage, and returns its ID.
     */
    public static Optional<String> add(
            PlanContext cluster, PlanBuilder plan, UpgradeStage stage, List<String> after) {
        var pause = step(stage, "").after(after);
        if (!cluster.upgrade().pauseAfter().equals(Optional.of(stage)) || plan.has(pause.id())) {
            return Optional.empty();
        }
        plan.add(pause);
        return Optional.of(pause.id());
    }

    /** Like {@link #add}, for a stage that an earlier plan finished without reaching its pause. */
    public static Optional<String> addPending(
            PlanContext cluster, PlanBuilder plan, UpgradeStage stage, List<String> after) {
        var id =
                pending(cluster)
                        .filter(it -> !it.endsVersion())
                        .flatMap(_ -> add(cluster, plan, stage, after));
        id.ifPresent(_ -> explain(stage, plan));
        return id;
    }

    /**
     * Pauses between two versions: at the end of the plan if the stage is its last, or at the start
     * if the previous version's pause is still pending.
     */
    public static void betweenVersions(
            PlanContext cluster, boolean hasNextVersion, PlanBuilder plan) {
        var steps = plan.steps();
        var versions = newVersions(steps);
        var pending = pending(cluster).filter(PendingPause::endsVersion);
        var previous =
                pending.filter(it ->
                        !versions.isEmpty() && Collections.disjoint(versions, it.afterVersions()));
        boolean stillPending = pending.isPresent() && previous.isEmpty();
        if (hasNextVersion && steps.stream().noneMatch(it -> it.is(Pause.class))) {
            cluster.upgrade()
                    .pauseAfter()
                    .filter(stage ->
                            stillPending
                                    || steps.stream()
                                            .anyMatch(it -> ends(stage, it, cluster.spec())))
                    .ifPresent(stage -> add(cluster, plan, stage, plan.idsSince(0)));
        }
        previous.ifPresent(it -> {
            plan.addFirst(step(it.stage(), LEADING));
            explain(it.stage(), plan);
        });
    }

    /**
     * Returns what to store while this pause of a plan has not been reached. Returns empty if the
     * plan has the pause only because of the stored one, which then stays valid.
     */
    public static Optional<PendingPause> pending(Step pause, List<Step> plan) {
        boolean last = plan.stream().noneMatch(it -> it.dependsOn().contains(pause.id()));
        var versions = last ? newVersions(plan) : Set.<String>of();
        return pause.id().endsWith(LEADING) || (last && versions.isEmpty())
                ? Optional.empty()
                : pause.as(Pause.class).map(it -> new PendingPause(it.after(), versions));
    }

    /** Returns the stored pause, unless the spec no longer requests it. */
    private static Optional<PendingPause> pending(PlanContext cluster) {
        return cluster.record()
                .pendingPause()
                .filter(it -> cluster.upgrade().pauseAfter().equals(Optional.of(it.stage())));
    }

    private static void explain(UpgradeStage stage, PlanBuilder plan) {
        plan.warn(
                "the previous operation stopped before its planned pause, so this operation will "
                        + new Pause(stage).what());
    }

    private static Set<String> newVersions(List<Step> steps) {
        return steps.stream()
                .filter(it -> it.versionChange() > 0)
                .flatMap(it -> it.as(AgentWork.EnsureArtifact.class).stream())
                .map(AgentWork.EnsureArtifact::version)
                .collect(Collectors.toSet());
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

    private static Step step(UpgradeStage stage, String suffix) {
        return Step.of(
                "cluster/pause-after-" + stage.text() + suffix,
                new Pause(stage),
                new Reason(Why.ASKED, "upgrade.pauseAfter"),
                Deadlines.CONTROLLER);
    }
}
