package io.davit.controller.model.observed;

import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import java.util.Optional;

/** A host's agent connects from another address than the spec has. Plans and status report it. */
public record AddressMismatch(String cause, String remedy) {

    /** Returns empty if the machine is offline or connects from the spec's address. */
    public static Optional<AddressMismatch> of(HostSpec host, ObservedHost machine) {
        String now = machine.peerAddress();
        if (!machine.connected() || now.equals(host.address())) {
            return Optional.empty();
        }
        String cause =
                "the host's agent connects from %s, but the spec has the address %s"
                        .formatted(now, host.address());
        return machine.observation()
                .map(it -> new AddressMismatch(cause, remedy(host, now, it.facts())))
                .or(() ->
                        Optional.of(
                                new AddressMismatch(
                                        cause,
                                        "wait for the agent's first report, then run `davit"
                                                + " status`")));
    }

    private static String remedy(HostSpec host, String now, HostFacts facts) {
        if (facts.lacksAddress(now)) {
            return HostFacts.NAT_REMEDY;
        }
        String follow =
                host.pool().isPresent()
                        ? "a pool member cannot change its address, so run `davit hosts remove %s` and enroll the machine again"
                                .formatted(host.name())
                        : "set the address of %s to %s in the spec, then run `davit apply -f FILE`; the host keeps its data"
                                .formatted(host.name(), now);
        return facts.addresses().contains(host.address())
                ? "the host has both addresses: make it reach the controller from %s, or remove that address from the host and %s"
                        .formatted(host.address(), follow)
                : follow;
    }
}
