package io.davit.controller.simulate;

import io.davit.controller.Facts;
import io.davit.controller.fleet.session.StepOutcome;
import io.davit.controller.plan.step.AgentWork.Reboot;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Machines that boot anew: all that runs there ends, the host is away for a while, and systemd
 * starts what is enabled with what lies there. Called with the fleet's lock held.
 */
final class SimulatedReboots {

    private static final Set<String> ALONE = Set.of("etcd", "load-balancer", "control-plane");

    private final Collection<SimulatedHost> hosts;
    private final SimulatedWorld world;

    /** Those that stand alone in a role, and that nobody has found ready since they booted. */
    private final Set<String> unseen = new TreeSet<>();

    SimulatedReboots(Collection<SimulatedHost> hosts, SimulatedWorld world) {
        this.hosts = hosts;
        this.world = world;
    }

    /** It shuts down. */
    StepOutcome begin(SimulatedHost host, Reboot work, Instant now) {
        if (!host.facts.bootId().equals(work.bootId())) {
            return new StepOutcome.Unchanged();
        }
        if (!work.allowDowntime()) {
            world.etcd().restarts(host, false, now);
            if (host.runs("control-plane", "k3s")) {
                world.behindItsBalancers(host);
            }
            if (!world.nodes().isEmptied(host)) {
                world.violation(host.address + " reboots with Pods on it");
            }
            boolean alone = ALONE.stream().anyMatch(role -> host.role(role).installed);
            if (alone && !unseen.isEmpty()) {
                world.violation(host.address + " reboots before " + unseen + " was seen ready");
            }
            if (alone) {
                unseen.add(host.address);
            }
        }
        host.roles.values().stream()
                .flatMap(role -> role.units.values().stream())
                .forEach(unit -> unit.started = false);
        host.connected = false;
        host.bootsAt = Optional.of(now.plus(host.bootsFor));
        return new StepOutcome.Changed("shuts down");
    }

    /** A probe of its own has succeeded there. */
    void seen(SimulatedHost host) {
        unseen.remove(host.address);
    }

    /** Hosts whose time has come boot. */
    void pass(Instant now, SimulatedFleet fleet) {
        for (SimulatedHost host : hosts) {
            if (host.bootsAt.filter(it -> !it.isAfter(now)).isPresent()) {
                boot(host, fleet);
            }
        }
    }

    /** It is up again, in another boot. */
    static void boot(SimulatedHost host, SimulatedFleet fleet) {
        host.bootsAt = Optional.empty();
        host.reboots++;
        host.facts =
                Facts.with(
                        host.facts,
                        Map.of("bootId", "boot-" + host.reboots, "rebootBecause", List.of()));
        host.connected = true;
        var agent = fleet.agent(host);
        for (var role : Map.copyOf(host.roles).entrySet()) {
            role.getValue().drained.clear();
            role.getValue()
                    .units
                    .forEach((name, unit) -> {
                        if (unit.enabled) {
                            agent.start(role.getKey(), name, unit);
                        }
                    });
        }
    }
}
