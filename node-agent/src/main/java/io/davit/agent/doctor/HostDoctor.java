package io.davit.agent.doctor;

import io.davit.agent.health.Probes;
import io.davit.agent.journal.Ledger;
import io.davit.agent.link.Address;
import io.davit.agent.observe.FactsReader;
import io.davit.agent.observe.LiveHost;
import io.davit.agent.observe.SlotDigests;
import io.davit.agent.profile.Catalogue;
import io.davit.agent.profile.Profile;
import io.davit.agent.system.HostClock;
import io.davit.agent.system.HostSystem;
import io.davit.agent.system.Printable;
import io.davit.common.Diagnosis;
import io.davit.common.DoctorFinding;
import io.davit.proto.agent.v1.HostFacts;
import java.io.IOException;
import java.net.UnknownHostException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Looks at a machine that is to be a host, in this order:
 *
 * <ol>
 *   <li>the machine: OS, systemd, cgroups, CPUs, memory, clock, identity, route, firewall, swap,
 *       security modules ({@link MachineChecks});
 *   <li>the controller's listeners;
 *   <li>for each role what is in its way ({@link RoleChecks}), its room, its packages;
 *   <li>what other installers left.
 * </ol>
 *
 * Nothing is written, no unit is made, no package list is fetched.
 */
public final class HostDoctor {

    private final Catalogue catalogue;
    private final Ledger ledger;
    private final ControllerProbe controller;
    private final HostClock clock;
    private final FactsReader facts;
    private final MachineChecks machine;
    private final RoleChecks roleChecks;
    private final Findings found = new Findings();

    /**
     * Makes one.
     *
     * @param ledger what Davit made here; empty before it made anything
     */
    public HostDoctor(
            HostSystem system,
            Catalogue catalogue,
            Ledger ledger,
            String agentVersion,
            ControllerProbe controller) {
        var quiet = system.withNetwork(new DirectNetwork(system.network(), system.processes()));
        var reader = new MachineReader(quiet);
        var host =
                new LiveHost(
                        quiet,
                        new Probes(catalogue, quiet),
                        () -> ledger,
                        new SlotDigests(Optional.empty()));
        this.catalogue = catalogue;
        this.ledger = ledger;
        this.controller = controller;
        this.clock = quiet.clock();
        this.facts = new FactsReader(quiet, catalogue, agentVersion);
        this.machine = new MachineChecks(reader, found);
        this.roleChecks = new RoleChecks(reader, host, found);
    }

    /**
     * Everything at once.
     *
     * @param roles that the machine is to have; empty: any
     * @param listeners of the controller, as far as they are known
     */
    public Diagnosis look(List<String> roles, List<Address> listeners) throws InterruptedException {
        List<Profile> wanted =
                catalogue.profiles().stream()
                        .filter(profile -> !profile.role().equals("host"))
                        .filter(profile -> roles.isEmpty() || roles.contains(profile.role()))
                        .toList();
        HostFacts seen = facts.read();
        machine.look(seen, wanted);
        listeners.forEach(this::controller);
        for (Profile profile : wanted) {
            roleChecks.role(profile);
        }
        roleChecks.room(seen, wanted);
        roleChecks.packages(wanted);
        if (wanted.stream().anyMatch(it -> it.role().equals("load-balancer"))) {
            roleChecks.nft();
        }
        if (wanted.stream().anyMatch(RoleChecks::runsK3s)) {
            roleChecks.vxlan();
        }
        machine.leftovers(ledger);
        return found.diagnosis();
    }

    private void controller(Address listener) {
        String what = "controller " + listener;
        Instant now = clock.now();
        try {
            var seen = controller.at(listener);
            if (now.isBefore(seen.notBefore()) || now.isAfter(seen.notAfter())) {
                found.add(
                        DoctorFinding.fail(
                                what,
                                "responds, but its certificate is valid from %s to %s, and this machine's clock says %s"
                                        .formatted(seen.notBefore(), seen.notAfter(), now),
                                "set the clock; " + MachineChecks.TIME_SERVICE));
            } else {
                found.add(DoctorFinding.ok(what, "answers"));
            }
        } catch (IOException e) {
            found.add(
                    DoctorFinding.fail(
                            what,
                            "cannot be reached: %s"
                                    .formatted(Printable.line(String.valueOf(e.getMessage()), 200)),
                            e.getCause() instanceof UnknownHostException
                                    ? "fix this machine's DNS, add the name to /etc/hosts, or use"
                                            + " another name or the IP address"
                                    : "on the controller host, run `systemctl status davit` and"
                                          + " `davit doctor controller`, and open the port for this"
                                          + " machine"));
        }
    }
}
