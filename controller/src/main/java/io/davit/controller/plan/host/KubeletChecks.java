package io.davit.controller.plan.host;

import io.davit.common.HostNeeds;
import io.davit.controller.model.observed.HostFacts;
import io.davit.controller.model.observed.HostFacts.NetworkInterface;
import io.davit.controller.model.spec.PassedFlags;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.step.BoundHost;
import java.util.Comparator;
import java.util.Map;

/** What K3s and its kubelet ask of a host, with the settings that the spec gives them. */
public final class KubeletChecks {

    private KubeletChecks() {}

    private static String role(BoundHost host) {
        return (host.has(Role.CONTROL_PLANE) ? Role.CONTROL_PLANE : Role.WORKER).text();
    }

    public static void check(
            PlanContext context, BoundHost host, HostFacts facts, PlanBuilder draft) {
        var version = context.spec().k3sVersion(host.spec());
        boolean refusesV1 = version.atLeast(1, 35);
        if (refusesV1 && facts.cgroupVersion() == 1 && !toleratesCgroupV1(context, host)) {
            HostChecks.block(
                    draft,
                    host,
                    role(host),
                    "the host uses cgroup v1, which the kubelet of %s does not support"
                            .formatted(version),
                    "boot the host with cgroup v2, or add k3s.agent.kubelet-arg:"
                            + " [\"fail-cgroupv1=false\"] to the spec");
        }
        if (!facts.kernelDefaults().isEmpty() && protectsKernelDefaults(context, host)) {
            HostChecks.block(
                    draft,
                    host,
                    role(host),
                    "with protect-kernel-defaults, the kubelet does not start without these kernel"
                            + " settings: "
                            + String.join(", ", facts.kernelDefaults()),
                    "add the settings to /etc/sysctl.d/90-kubelet.conf on the host, one per line,"
                            + " then run `sysctl --system`");
        }
        if (host.has(Role.CONTROL_PLANE)
                && (facts.cpus() < HostNeeds.SERVER_CPUS
                        || facts.memoryBytes() < HostNeeds.SERVER_MEMORY_BYTES)) {
            draft.warn(
                    host.name()
                            + ": the host has "
                            + facts.cpus()
                            + " CPUs and "
                            + facts.memoryBytes() / (1L << 20)
                            + " MiB of memory; K3s recommends at least 2 CPUs and 2 GiB for a"
                            + " server");
        }
        if (!facts.hasDefaultRoute()) {
            route(context, host, draft);
        }
        if (choosesFlannelsInterface(context)
                && !context.spec().server().containsKey("flannel-external-ip")) {
            flannelsAddress(host, facts, draft);
        }
    }

    /** It is on the interface that has the host's address, and takes the first one there. */
    private static void flannelsAddress(BoundHost host, HostFacts facts, PlanBuilder draft) {
        var own =
                facts.interfaces().stream()
                        .filter(card -> card.address().equals(host.address()))
                        .findFirst();
        own.flatMap(it ->
                        facts.interfaces().stream()
                                .filter(card -> card.name().equals(it.name()) && card.place() > 0)
                                .filter(card -> card.prefix() < 32 || card.equals(it)) // it stays
                                .min(Comparator.comparingInt(NetworkInterface::place)))
                .filter(first -> !first.address().equals(host.address()))
                .ifPresent(first ->
                        draft.warn(
                                "%s: flannel uses %s, the first address of %s, for Pod traffic between nodes; either list %s first in the host's network configuration, or set the host's address in the spec to the address that flannel uses"
                                        .formatted(
                                                host.name(),
                                                first.address(),
                                                first.name(),
                                                host.address())));
    }

    private static boolean choosesFlannelsInterface(PlanContext context) {
        return context.spec().network().cni().equals("flannel")
                && !context.spec().server().containsKey("flannel-iface")
                && !context.spec().agent().containsKey("flannel-iface");
    }

    /**
     * Without one the kernel sends nothing to the addresses of services from the host itself (K3s'
     * documentation of air-gapped installation).
     */
    private static void route(PlanContext context, BoundHost host, PlanBuilder draft) {
        String role = role(host);
        if (choosesFlannelsInterface(context) && !host.inventory(role).installed()) {
            HostChecks.block(
                    draft,
                    host,
                    role,
                    "the host has no default route, so it cannot reach Service IP addresses",
                    "add a default route, even one without a gateway: `ip route add default dev"
                            + " INTERFACE metric 1000`; docs/air-gap.md shows how to make it"
                            + " permanent");
        } else {
            draft.warn(
                    "%s: the host has no default route; K3s needs one to start, even one without a gateway (see docs/air-gap.md)"
                            .formatted(host.name()));
        }
    }

    /** K3s' own flag, or the kubelet's. */
    private static boolean protectsKernelDefaults(PlanContext context, BoundHost host) {
        var keys = keys(context, host);
        return "true".equals(String.valueOf(keys.get("protect-kernel-defaults")))
                || is(keys, "protect-kernel-defaults", "true");
    }

    private static boolean toleratesCgroupV1(PlanContext context, BoundHost host) {
        return is(keys(context, host), "fail-cgroupv1", "false");
    }

    /** What this host's kubelet is given. */
    private static Map<String, Object> keys(PlanContext context, BoundHost host) {
        var spec = context.spec();
        return host.has(Role.CONTROL_PLANE) ? spec.serverKeys() : spec.agent();
    }

    private static boolean is(Map<String, Object> keys, String flag, String value) {
        return PassedFlags.value(keys, "kubelet-arg", flag).filter(value::equals).isPresent();
    }
}
