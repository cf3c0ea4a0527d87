package io.davit.controller.plan.host;

import io.davit.common.Names;
import io.davit.controller.model.observed.HostFacts;
import io.davit.controller.model.observed.HostFacts.NetworkInterface;
import io.davit.controller.model.observed.ObservedCluster;
import io.davit.controller.model.observed.RoleInventory.UnitState;
import io.davit.controller.model.spec.HostReference;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.Effect;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Checks that hosts have the addresses, interfaces and files that the spec names. */
public final class ReferenceChecks {

    private ReferenceChecks() {}

    /**
     * Checks a drafted plan. A missing reference blocks it if K3s has to start on that host. If K3s
     * keeps running there, it is only a warning.
     */
    public static void check(PlanContext context, ObservedCluster observed, PlanBuilder draft) {
        for (BoundHost host : context.touched()) {
            if (!host.here()) {
                continue;
            }
            var facts = host.observed().observation().orElseThrow().facts();
            checkOwnAddress(host, facts, draft);
            var files = observed.missingFiles().getOrDefault(host.id(), Set.of());
            for (HostReference reference : HostReference.of(context.spec(), host.spec())) {
                problem(reference, facts, files).ifPresent(it -> report(host, it, draft));
            }
        }
    }

    /** A host whose roles are all installed is exempt, so that an existing cluster stays usable. */
    private static void checkOwnAddress(BoundHost host, HostFacts facts, PlanBuilder draft) {
        boolean installs =
                host.ownRoles().stream().anyMatch(it -> !host.inventory(it.text()).installed());
        if (installs && facts.lacksAddress(host.address())) {
            HostChecks.block(
                    draft,
                    host,
                    "host",
                    "hosts[%s].address: %s is on none of the host's network interfaces (%s); the host is behind NAT"
                            .formatted(host.name(), host.address(), shortList(facts.addresses())),
                    HostFacts.NAT_REMEDY);
        }
    }

    private static Optional<Blocker> problem(
            HostReference reference, HostFacts facts, Set<String> missingFiles) {
        String value = reference.value();
        var interfaces =
                facts.interfaces().stream().map(NetworkInterface::name).distinct().toList();
        boolean missing =
                switch (reference.kind()) {
                    case FILE -> missingFiles.contains(value);
                    case INTERFACE -> !interfaces.isEmpty() && !interfaces.contains(value);
                    case ADDRESS -> facts.lacksAddress(value);
                };
        if (!missing) {
            return Optional.empty();
        }
        String setting = "%s: \"%s\" ".formatted(reference.field(), Names.printable(value));
        return Optional.of(
                switch (reference.kind()) {
                    case FILE ->
                            Blocker.of(
                                    setting + "does not exist on this host",
                                    "copy the file to the host, or correct the path");
                    case INTERFACE ->
                            Blocker.of(
                                    setting
                                            + "is not an active interface with an address on this"
                                            + " host; the host has "
                                            + shortList(interfaces),
                                    "bring the interface up, or remove the setting; flannel then"
                                            + " uses the interface that has the host's address");
                    case ADDRESS ->
                            Blocker.of(
                                    setting
                                            + "is not an address of this host; the host has "
                                            + shortList(facts.addresses()),
                                    "use 0.0.0.0 or 127.0.0.1, which are valid on every host");
                });
    }

    private static String shortList(List<String> items) {
        return items.size() > 8
                ? String.join(", ", items.subList(0, 8)) + ", …"
                : String.join(", ", items);
    }

    private static void report(BoundHost host, Blocker problem, PlanBuilder draft) {
        String role = host.k3sRole().text();
        boolean starts =
                host.k3s().filter(UnitState::active).isEmpty()
                        || draft.steps().stream()
                                .filter(it ->
                                        it.host().equals(host.name()) && it.role().equals(role))
                                .anyMatch(it ->
                                        it.effect() == Effect.START
                                                || it.effect() == Effect.RESTART);
        if (starts) {
            draft.block(problem.at(host.name(), role));
        } else {
            draft.warn(
                    "%s: the next start of K3s will fail: %s; %s"
                            .formatted(host.name(), problem.cause(), problem.remedy()));
        }
    }
}
