package io.davit.controller.engine.preflight;

import io.davit.common.ProbeDetails.HeldPod;
import io.davit.common.ProbeDetails.HeldPods;
import io.davit.controller.fleet.health.Watched;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.ProbeCall;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/**
 * Pods that would not leave the nodes that are to be drained.
 *
 * <p>A Pod that no controller would start anew ends each drain at once, so the plan is refused. A
 * PodDisruptionBudget that wants as many Pods as there are lets none go either, unless an operator
 * lifts it when its node is cordoned, as those of Longhorn and of databases do: so that is a
 * concern. One that lets none go at this moment is waited for.
 */
final class DrainLook {

    private static final int NAMED = 5;

    private final Servers servers;
    private final Findings findings;

    DrainLook(Servers servers, Findings findings) {
        this.servers = servers;
        this.findings = findings;
    }

    /** Of drains that stop at such Pods. */
    void look(List<String> nodes) throws InterruptedException {
        look(nodes, this::held);
    }

    /** Of drains that delete them: that was asked for, perhaps long ago and in a file. */
    void lookAtForced(List<String> nodes) throws InterruptedException {
        look(nodes, this::deleted);
    }

    private void deleted(String node, HeldPods held) {
        byBudget(held)
                .forEach((budget, pods) ->
                        findings.tell(
                                budget.isEmpty()
                                        ? "%s: the drain permanently deletes Pods that have no Kubernetes controller to re-create them: %s"
                                                .formatted(node, names(pods))
                                        : "%s: the drain deletes %s, even if that violates PodDisruptionBudget %s"
                                                .formatted(node, names(pods), budget)));
    }

    private static Map<String, List<HeldPod>> byBudget(HeldPods held) {
        return held.pods().stream()
                .collect(
                        Collectors.groupingBy(
                                DrainLook::budget, LinkedHashMap::new, Collectors.toList()));
    }

    private void look(List<String> nodes, BiConsumer<String, HeldPods> judge)
            throws InterruptedException {
        var answers =
                servers.askAbout(
                        nodes, node -> new ProbeCall(Watched.HELD_PODS, Map.of("name", node)));
        var unknown = new LinkedHashMap<Servers.Answer, List<String>>();
        for (int i = 0; i < nodes.size(); i++) {
            var answer = answers.get(i);
            if (answer.details() instanceof HeldPods held) {
                judge.accept(nodes.get(i), held);
            } else {
                unknown.computeIfAbsent(answer, _ -> new ArrayList<>()).add(nodes.get(i));
            }
        }
        unknown.forEach((answer, names) ->
                findings.notLookedFor(
                        "Pods that would block the drain of " + String.join(", ", names), answer));
    }

    private void held(String node, HeldPods held) {
        byBudget(held)
                .forEach((budget, pods) -> {
                    String names = names(pods);
                    var first = pods.getFirst();
                    if (budget.isEmpty()) {
                        findings.refuse(
                                Blocker.of(
                                                "cannot drain the node: these Pods have no controller to re-create them: %s"
                                                        .formatted(names),
                                                "delete the Pods yourself, or let Davit delete them"
                                                        + " with --force-drain")
                                        .at(node));
                    } else if (first.wanted() >= first.pods()) {
                        findings.concern(
                                Blocker.of(
                                                "PodDisruptionBudget %s requires %d of %d Pods to be available, so %s can never be evicted"
                                                        .formatted(
                                                                budget,
                                                                first.wanted(),
                                                                first.pods(),
                                                                names),
                                                "add a replica or change the budget (unless a"
                                                    + " Kubernetes operator does that when the node"
                                                    + " is cordoned), or delete the Pods with"
                                                    + " --force-drain")
                                        .at(node));
                    } else {
                        findings.tell(
                                "%s: the drain waits until PodDisruptionBudget %s allows the eviction of %s"
                                        .formatted(node, budget, names));
                    }
                });
    }

    /** "shop/db"; empty where none holds it. */
    private static String budget(HeldPod pod) {
        return pod.budget().isEmpty()
                ? ""
                : pod.pod().substring(0, pod.pod().indexOf('/') + 1) + pod.budget();
    }

    private static String names(List<HeldPod> pods) {
        String names = String.join(", ", pods.stream().limit(NAMED).map(HeldPod::pod).toList());
        return pods.size() > NAMED ? names + " …" : names;
    }
}
