package io.davit.controller.engine.observe;

import io.davit.common.HostId;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.fleet.session.HostAwayException;
import io.davit.controller.model.observed.ObservedCluster;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.ValidSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Asks hosts for a new observation. A host that is not asked keeps its last one. */
record HostObserver(Agents agents) {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Asks the cluster's hosts, and the unassigned hosts at the spec's addresses, in parallel. */
    ObservedCluster all(AcceptedCluster cluster) throws InterruptedException {
        var bound = Set.copyOf(cluster.bindings().byName().values());
        var addresses = addresses(cluster.spec());
        return inParallel(
                it -> bound.contains(it.hostId()) || addresses.contains(it.peerAddress()));
    }

    ObservedCluster inParallel(Predicate<ObservedHost> wanted) throws InterruptedException {
        var hosts = new ArrayList<ObservedHost>();
        var asked = new ArrayList<Future<ObservedHost>>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (ObservedHost host : agents.hosts()) {
                if (host.connected() && wanted.test(host)) {
                    asked.add(threads.submit(() -> ask(host, TIMEOUT)));
                } else {
                    hosts.add(host);
                }
            }
            for (Future<ObservedHost> answer : asked) {
                hosts.add(answer.get());
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException(
                    "cannot read the state of the hosts: " + e.getCause(), e);
        }
        return ObservedCluster.of(hosts);
    }

    ObservedCluster oneByOne(Set<HostId> wanted, Duration timeout) throws InterruptedException {
        var hosts = new ArrayList<ObservedHost>();
        for (ObservedHost host : agents.hosts()) {
            hosts.add(
                    host.connected() && wanted.contains(host.hostId()) ? ask(host, timeout) : host);
        }
        return ObservedCluster.of(hosts);
    }

    static Set<String> addresses(ValidSpec spec) {
        return spec.cluster().hosts().stream().map(HostSpec::address).collect(Collectors.toSet());
    }

    private ObservedHost ask(ObservedHost host, Duration timeout) throws InterruptedException {
        try {
            return agents.observe(host.hostId(), timeout);
        } catch (HostAwayException e) {
            return new ObservedHost(
                    host.hostId(),
                    host.peerAddress(),
                    false,
                    host.observation(),
                    host.age(),
                    host.clockOffset(),
                    host.enrolment());
        }
    }
}
