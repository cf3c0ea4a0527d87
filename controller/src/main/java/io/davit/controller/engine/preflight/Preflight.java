package io.davit.controller.engine.preflight;

import io.davit.controller.fleet.session.Agents;
import io.davit.controller.model.spec.Role;
import io.davit.controller.model.spec.UpgradeCheck;
import io.davit.controller.model.spec.ValidSpec;
import io.davit.controller.plan.rollout.TurnGate;
import io.davit.controller.plan.step.AgentWork;
import io.davit.controller.plan.step.AgentWork.EnsureArtifact;
import io.davit.controller.plan.step.AgentWork.RunAction;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Bindings;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.ControllerWork.MarkEtcdRestored;
import io.davit.controller.plan.step.Plan;
import io.davit.controller.plan.step.Step;
import io.davit.controller.plan.step.Trait;
import java.util.List;

/**
 * Asks the cluster itself about a plan that somebody wants to begin.
 *
 * <ol>
 *   <li>Where servers are to run another version of K3s and none does yet: API versions in use that
 *       are dropped, webhooks that would hold up K3s' own Pods, charts that change ({@link
 *       UpgradeLook}).
 *   <li>Where nodes are to be drained: Pods that would not go ({@link DrainLook}).
 *   <li>Where roles are removed: the volumes and other user data on the hosts ({@link
 *       VolumeCheck}).
 *   <li>Where the spec has checks: whether they pass now. No Job is run for that.
 * </ol>
 *
 * Only what is certain to fail refuses the plan. What may break becomes one of its concerns, which
 * a person has to have seen; the rest is told. A server that does not answer within seconds stops
 * nothing: then the plan says what was not looked for. An operation that plans anew on its way asks
 * none of this again.
 */
public final class Preflight {

    private static final String K3S = "k3s";

    private final Agents agents;

    public Preflight(Agents agents) {
        this.agents = agents;
    }

    /**
     * The plan with what was found.
     *
     * @param spec that it is of; where an operation goes on to other versions, they count as well
     */
    public Plan look(Plan plan, ValidSpec spec, Bindings bindings, Approval approval)
            throws InterruptedException {
        var findings = new Findings();
        plan.steps().forEach(step -> lookAtAddon(step, findings));
        var volumes =
                new VolumeCheck(agents, plan, approval, findings)
                        .volumes(bindings.hosts(spec.cluster(), Role.CONTROL_PLANE));
        return lookAtCluster(plan.withVolumes(volumes), spec, bindings, findings);
    }

    private Plan lookAtCluster(Plan plan, ValidSpec spec, Bindings bindings, Findings findings)
            throws InterruptedException {
        boolean brings =
                !spec.next().isEmpty() || plan.steps().stream().anyMatch(Preflight::bringsK3s);
        var drained = drained(plan, false);
        var forced = drained(plan, true);
        boolean checks = plan.steps().stream().anyMatch(TurnGate::isCheck);
        lookAtOlderVersions(plan, findings);
        if (!brings && !checks && drained.isEmpty() && forced.isEmpty()) {
            return findings.on(plan);
        }
        var servers = Servers.of(agents, spec.cluster(), bindings);
        var running = servers.versions();
        var wanted = spec.goal().k3sVersion();
        if (brings && !running.isEmpty() && running.last().compareTo(wanted) < 0) {
            new UpgradeLook(servers, running.first(), wanted, findings).look();
        }
        new DrainLook(servers, findings).look(drained);
        new DrainLook(servers, findings).lookAtForced(forced);
        if (checks) {
            lookAtChecks(spec.cluster().upgrade().checks(), servers, findings);
        }
        return findings.on(plan);
    }

    /** One that fails now may pass by the time of its turn, so it refuses nothing. */
    private static void lookAtChecks(List<UpgradeCheck> checks, Servers servers, Findings findings)
            throws InterruptedException {
        for (UpgradeCheck check : checks) {
            String error = servers.askAny(TurnGate.question(check)).error();
            if (!error.isEmpty()) {
                findings.concern(
                        Blocker.of(
                                "the upgrade check of %s is failing, and no node is upgraded until it passes: %s"
                                        .formatted(check, error),
                                "fix the workload, or remove it from upgrade.checks"));
            }
        }
    }

    /** A restore says itself what goes back. */
    private static void lookAtOlderVersions(Plan plan, Findings findings) {
        if (plan.steps().stream().anyMatch(it -> it.work() instanceof MarkEtcdRestored)) {
            return;
        }
        plan.steps().stream()
                .filter(it -> it.versionChange() < 0)
                .map(it -> (EnsureArtifact) it.work())
                .map(it ->
                        Blocker.of(
                                "%s is downgraded to %s, without waiting for a maintenance window"
                                        .formatted(it.artifact(), it.version()),
                                "if you did not intend this (for example, the spec is an old copy), set %s.version to the version that the cluster runs now"
                                        .formatted(it.artifact())))
                .distinct()
                .forEach(findings::concern);
    }

    /** Deleting the objects of an add-on needs confirmation. */
    private static void lookAtAddon(Step step, Findings findings) {
        if (step.work() instanceof AgentWork.EnsureAddon addon && !addon.deletes().isEmpty()) {
            findings.concern(
                    Blocker.of(
                            "%s: the apply deletes %s%s"
                                    .formatted(
                                            addon.what(),
                                            String.join(", ", addon.deletes()),
                                            step.downtime().isEmpty()
                                                    ? ""
                                                    : ", and " + step.downtime()),
                            "check that no data is needed: deleting a Namespace,"
                                + " CustomResourceDefinition or PersistentVolumeClaim also deletes"
                                + " its contents"));
        }
    }

    private static boolean bringsK3s(Step step) {
        return step.role().equals(Role.CONTROL_PLANE.text())
                && step.work() instanceof EnsureArtifact it
                && it.artifact().equals(K3S);
    }

    /** Returns the nodes that are drained with force, or without it. */
    private static List<String> drained(Plan plan, boolean force) {
        return plan.steps().stream()
                .filter(step -> step.work().has(Trait.EVICTS_PODS))
                .map(step -> step.as(RunAction.class).orElseThrow().args())
                .filter(args ->
                        String.valueOf(force).equals(args.get("force"))
                                || (force ? "force" : "stop").equals(args.get("on-blocked")))
                .map(args -> args.getOrDefault("name", ""))
                .distinct()
                .sorted()
                .toList();
    }
}
