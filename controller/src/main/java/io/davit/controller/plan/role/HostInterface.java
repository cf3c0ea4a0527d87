package io.davit.controller.plan.role;

import io.davit.common.Cidr;
import io.davit.controller.model.observed.HostFacts.NetworkInterface;
import io.davit.controller.plan.step.BoundHost;
import java.util.Optional;

/**
 * The network interface that has a host's address in the spec, as its agent sees it. A machine may
 * have others, one of them with the default route (Vagrant's NAT, a public one).
 */
public final class HostInterface {

    private HostInterface() {}

    /** Empty where no interface has it: the host is behind address translation. */
    public static Optional<NetworkInterface> of(BoundHost host) {
        return host.observed().observation().stream()
                .flatMap(observation -> observation.facts().interfaces().stream())
                .filter(card -> card.address().equals(host.address()))
                .findFirst();
    }

    /**
     * Whether that interface has no other IPv4 address that stays. One alone (/32) comes and goes:
     * the virtual IP, and those of others like it.
     */
    public static boolean isAlone(BoundHost host) {
        var own = of(host);
        return own.isPresent()
                && host.observed().observation().stream()
                        .flatMap(observation -> observation.facts().interfaces().stream())
                        .filter(card -> card.name().equals(own.get().name()))
                        .filter(card -> card.prefix() < 32)
                        .map(NetworkInterface::address)
                        .filter(Cidr::isIpv4)
                        .allMatch(host.address()::equals);
    }
}
