package io.davit.controller.cluster.reconcile;

import io.davit.common.HostId;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.model.observed.HostFacts;
import io.davit.controller.model.observed.Observation;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Which machines could take a worker's place. What else has to be so there, like room on its disks,
 * the plan finds out.
 *
 * @param bound machines that have a place in any cluster
 * @param awaited addresses at which any cluster's file wants a machine
 */
record FittingSpares(Set<HostId> bound, Set<String> awaited) {

    /** The same memory is told a little differently from one kernel to the next. */
    private static final double SAME = 0.95;

    FittingSpares {
        bound = Set.copyOf(bound);
        awaited = Set.copyOf(awaited);
    }

    /** Beside what these clusters have and wait for. */
    static FittingSpares beside(List<AcceptedCluster> clusters) {
        var bound = new HashSet<HostId>();
        var awaited = new HashSet<String>();
        for (AcceptedCluster cluster : clusters) {
            bound.addAll(cluster.bindings().byName().values());
            cluster.spec().cluster().hosts().stream().map(HostSpec::address).forEach(awaited::add);
        }
        return new FittingSpares(bound, awaited);
    }

    /** Enrolled, approved, connected, and of no use elsewhere. */
    boolean isFree(ObservedHost host) {
        var enrolment = host.enrolment();
        return host.connected()
                && enrolment.approved()
                && !enrolment.retired()
                && enrolment.cluster().isEmpty()
                && enrolment.noSteps().isEmpty()
                && !bound.contains(host.hostId())
                && !awaited.contains(host.peerAddress());
    }

    /**
     * Those of the same architecture that have as much memory, the smallest first: a large one may
     * be needed for a large one.
     *
     * @param hosts all that there are, with what they said last
     * @param lost the machine that has the place
     */
    List<ObservedHost> of(List<ObservedHost> hosts, AcceptedCluster cluster, HostId lost) {
        var before = hosts.stream().filter(it -> it.hostId().equals(lost)).findFirst();
        var machine = before.flatMap(FittingSpares::facts);
        var archs = new HashSet<String>();
        machine.map(HostFacts::arch).ifPresent(archs::add);
        if (archs.isEmpty()) { // nobody remembers: it has been away since the controller's start
            hosts.stream()
                    .filter(it -> cluster.bindings().byName().containsValue(it.hostId()))
                    .forEach(it -> facts(it).map(HostFacts::arch).ifPresent(archs::add));
        }
        double memory = SAME * machine.map(HostFacts::memoryBytes).orElse(0L);
        return hosts.stream()
                .filter(it -> archs.size() == 1 && isFree(it))
                .filter(it ->
                        facts(it)
                                .filter(facts -> archs.contains(facts.arch()))
                                .filter(facts -> facts.memoryBytes() >= memory)
                                .isPresent())
                .sorted(
                        Comparator.comparing(FittingSpares::memory)
                                .thenComparing(it -> it.hostId().value()))
                .toList();
    }

    private static Optional<HostFacts> facts(ObservedHost host) {
        return host.observation().map(Observation::facts);
    }

    private static long memory(ObservedHost host) {
        return facts(host).map(HostFacts::memoryBytes).orElse(0L);
    }
}
