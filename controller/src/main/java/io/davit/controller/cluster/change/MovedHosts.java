package io.davit.controller.cluster.change;

import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.spec.ClusterSpec;
import io.davit.controller.plan.step.Bindings;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Decides which hosts may get another address without being replaced. */
final class MovedHosts {

    private MovedHosts() {}

    /**
     * Returns the hosts whose bound machine connects from the address in the new spec and has it on
     * an interface. The binding itself never changes, so no other machine gains the host's name.
     */
    static Set<String> of(ClusterSpec next, Bindings bindings, List<ObservedHost> machines) {
        var connected =
                machines.stream()
                        .filter(it ->
                                it.connected()
                                        && it.enrolment().approved()
                                        && !it.enrolment().retired())
                        .collect(Collectors.toMap(ObservedHost::hostId, it -> it));
        return next.hosts().stream()
                .filter(host ->
                        bindings.host(host.name())
                                .map(connected::get)
                                .filter(it -> it.peerAddress().equals(host.address()))
                                .flatMap(ObservedHost::observation)
                                .filter(it -> it.facts().addresses().contains(host.address()))
                                .isPresent())
                .map(ClusterSpec.HostSpec::name)
                .collect(Collectors.toSet());
    }
}
