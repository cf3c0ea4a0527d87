package io.davit.controller.engine.observe;

import io.davit.common.HostId;
import io.davit.controller.fleet.health.Watched;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.fleet.session.HostAwayException;
import io.davit.controller.model.observed.ObservedCluster;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.spec.ClusterSpec;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.step.ProbeCall;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Whether a virtual IP that no load balancer has is free: a printer or a lease of DHCP may have it,
 * and joining would fail now and then. The load balancers are asked, who are in its network.
 */
final class VirtualIpReadings {

    private static final Duration PATIENCE = Duration.ofSeconds(8);

    private final Agents agents;

    VirtualIpReadings(Agents agents) {
        this.agents = agents;
    }

    /** Unchanged where nobody answers there, or one of them, who may have it, is away. */
    ObservedCluster readInto(ObservedCluster observed, ClusterSpec spec)
            throws InterruptedException {
        var virtualIp = spec.endpoint().virtualIp();
        var balancers = balancers(observed, spec);
        if (virtualIp.isEmpty()
                || balancers.size() < spec.hosts(Role.LOAD_BALANCER).size()
                || balancers.stream().anyMatch(host -> has(host, virtualIp.get()))) {
            return observed;
        }
        var question = new ProbeCall(Watched.ADDRESS_TAKEN, Map.of("address", virtualIp.get()));
        return isTrue(balancers.getFirst().hostId(), question)
                        && !isHeldByNow(balancers, virtualIp.get())
                ? observed.withTakenAddress(virtualIp.get())
                : observed;
    }

    private static List<ObservedHost> balancers(ObservedCluster observed, ClusterSpec spec) {
        List<String> addresses =
                spec.hosts(Role.LOAD_BALANCER).stream().map(HostSpec::address).toList();
        return observed.hosts().values().stream()
                .filter(host -> host.connected() && host.enrolment().approved())
                .filter(host -> addresses.contains(host.peerAddress()))
                .toList();
    }

    private static boolean has(ObservedHost host, String address) {
        return host.observation()
                .filter(it -> it.facts().addresses().contains(address))
                .isPresent();
    }

    /** One of them has taken it since it was observed. */
    private boolean isHeldByNow(List<ObservedHost> balancers, String address)
            throws InterruptedException {
        for (ObservedHost host : balancers) {
            if (VirtualIpHolders.holds(agents, host.hostId(), address)) {
                return true;
            }
        }
        return false;
    }

    private boolean isTrue(HostId host, ProbeCall question) throws InterruptedException {
        try {
            return agents.probe(host, "host", question, PATIENCE).ok();
        } catch (HostAwayException e) {
            return false;
        }
    }
}
