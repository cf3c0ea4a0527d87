package io.davit.controller.engine.observe;

import io.davit.common.HostId;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.fleet.session.HostAwayException;
import io.davit.controller.model.observed.ObservedCluster;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.spec.ClusterSpec;
import io.davit.controller.model.spec.HostReference;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.ProbeCall;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Asks nodes whether the files that the spec refers to are missing. The probe succeeds only for a
 * missing file, so an older agent without the probe reports none.
 */
record FileReadings(Agents agents) {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    ObservedCluster readInto(ObservedCluster observed, ClusterSpec spec, Approval approval)
            throws InterruptedException {
        var pathsByAddress = new HashMap<String, List<String>>();
        spec.hosts().stream()
                .filter(host -> approval.touches(host.name()))
                .forEach(host ->
                        pathsByAddress.put(
                                host.address(),
                                HostReference.of(spec, host).stream()
                                        .filter(it -> it.kind() == HostReference.Kind.FILE)
                                        .map(HostReference::value)
                                        .toList()));
        var asked = new HashMap<HostId, Future<Set<String>>>();
        var missing = new HashMap<HostId, Set<String>>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (ObservedHost host : observed.hosts().values()) {
                var paths = pathsByAddress.getOrDefault(host.peerAddress(), List.of());
                if (host.connected() && host.enrolment().approved() && !paths.isEmpty()) {
                    asked.put(host.hostId(), threads.submit(() -> missing(host.hostId(), paths)));
                }
            }
            for (var answer : asked.entrySet()) {
                missing.put(answer.getKey(), answer.getValue().get());
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException("cannot check files on the hosts: " + e.getCause(), e);
        }
        return observed.withMissingFiles(missing);
    }

    private Set<String> missing(HostId host, List<String> paths) throws InterruptedException {
        var missing = new TreeSet<String>();
        try {
            for (String path : paths) {
                var call = new ProbeCall("file-missing", Map.of("path", path));
                if (agents.probe(host, "host", call, TIMEOUT).ok()) {
                    missing.add(path);
                }
            }
        } catch (HostAwayException e) {
            // The remaining files stay unchecked.
        }
        return missing;
    }
}
