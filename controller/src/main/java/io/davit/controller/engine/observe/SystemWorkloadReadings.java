package io.davit.controller.engine.observe;

import io.davit.common.HostId;
import io.davit.common.ProbeDetails.Workload;
import io.davit.common.ProbeDetails.Workloads;
import io.davit.controller.engine.operation.Cancellation;
import io.davit.controller.engine.ports.Timer;
import io.davit.controller.fleet.health.Watched;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.fleet.session.HostAwayException;
import io.davit.controller.fleet.session.StepOutcome;
import io.davit.controller.model.observed.ObservedCluster;
import io.davit.controller.model.spec.ClusterSpec;
import io.davit.controller.plan.step.ControllerWork.AwaitSystemWorkloads;
import io.davit.controller.plan.step.ProbeCall;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * What lacks Pods in kube-system, before an upgrade of k3s and at its end. Nodes are Ready also
 * where the CoreDNS or Traefik of the next version does not start (k3s-io/k3s#12800).
 */
public final class SystemWorkloadReadings {

    private static final Duration POLL = Duration.ofSeconds(2);
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final Agents agents;
    private final Timer timer;

    public SystemWorkloadReadings(Agents agents, Timer timer) {
        this.agents = agents;
        this.timer = timer;
    }

    /** Unchanged where all nodes say the version that is wanted, or no server can tell. */
    ObservedCluster readInto(ObservedCluster observed, ClusterSpec spec, List<HostId> servers)
            throws InterruptedException {
        boolean upgrade =
                spec.hosts().stream()
                        .anyMatch(host ->
                                observed.nodes()
                                        .map(nodes -> nodes.get(host.name()))
                                        .filter(node ->
                                                !node.kubeletVersion()
                                                        .equals(spec.k3sVersion(host).toString()))
                                        .isPresent());
        return !upgrade
                ? observed
                : lacking(servers)
                        .map(it ->
                                observed.withLackingWorkloads(
                                        it.stream()
                                                .map(Workload::name)
                                                .collect(Collectors.toSet())))
                        .orElse(observed);
    }

    /** Ends well once nothing lacks Pods that did not before. */
    public StepOutcome await(
            AwaitSystemWorkloads await, Consumer<String> saying, Cancellation cancellation)
            throws InterruptedException {
        var begun = timer.moment();
        while (true) {
            String missing =
                    lacking(await.via())
                            .map(it -> text(it, await.lackingBefore()))
                            .orElse("no server reports the state of kube-system");
            if (missing.isEmpty()) {
                return new StepOutcome.Unchanged();
            }
            saying.accept(missing);
            if (cancellation.asked()) {
                return Cancellation.outcome(missing);
            }
            if (timer.isOver(begun, await.deadline())) {
                return new StepOutcome.Blocked(
                        "after the upgrade, " + missing,
                        "run `kubectl -n kube-system get pods` for details; fix the cause and apply"
                            + " again, or roll back. The next apply does not wait for these Pods");
            }
            timer.sleep(POLL);
        }
    }

    private static String text(List<Workload> lacking, List<String> except) {
        return lacking.stream()
                .filter(it -> !except.contains(it.name()))
                .map(it ->
                        "kube-system/%s has %d of %d Pods (%s)"
                                .formatted(it.name(), it.available(), it.wanted(), it.why()))
                .collect(Collectors.joining(", "));
    }

    /** As the first of them tells that can. */
    private Optional<List<Workload>> lacking(List<HostId> servers) throws InterruptedException {
        for (HostId server : servers) {
            try {
                var reading =
                        agents.probe(
                                server,
                                Watched.CONTROL_PLANE,
                                ProbeCall.of(Watched.WORKLOADS),
                                PATIENCE);
                if (reading.ok() && reading.details() instanceof Workloads told) {
                    return Optional.of(told.lacking());
                }
            } catch (HostAwayException e) {
                // another one may tell
            }
        }
        return Optional.empty();
    }
}
