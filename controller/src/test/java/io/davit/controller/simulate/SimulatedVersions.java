package io.davit.controller.simulate;

import io.davit.controller.model.version.EtcdVersion;
import io.davit.controller.model.version.K3sMinor;
import io.davit.controller.model.version.K3sVersion;
import io.davit.controller.simulate.SimulatedHost.Role;
import io.davit.controller.simulate.SimulatedHost.Unit;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Which versions run, and what must not run beside what, or after what. Called with the fleet's
 * lock held.
 */
final class SimulatedVersions {

    private final Collection<SimulatedHost> hosts;
    private final List<String> violations;

    /** Of the newest API server that has ever written to etcd. */
    private Optional<K3sVersion> written = Optional.empty();

    /** There is a snapshot since that one came. */
    private boolean saved;

    /** Hosts whose server or member was restarted, and that nobody has found ready since. */
    private final Set<String> unseen = new HashSet<>();

    SimulatedVersions(Collection<SimulatedHost> hosts, List<String> violations) {
        this.hosts = hosts;
        this.violations = violations;
    }

    void saved() {
        saved = true;
    }

    /** The data are others, and who starts now writes the first of them; no server runs. */
    void forget() {
        written = Optional.empty();
        saved = true;
        hosts.stream()
                .flatMap(host -> host.unit("control-plane", "k3s").stream())
                .forEach(unit -> unit.program = "");
    }

    /** It has been found ready. */
    void seen(SimulatedHost host) {
        unseen.remove(host.address);
    }

    /** A unit starts with the program that is in place. */
    void starts(SimulatedHost host, Role role, String name, Unit unit) {
        String artifact = name.equals("etcd") ? "etcd" : "k3s";
        var placed = Optional.ofNullable(role.artifacts.get(artifact));
        if (placed.isEmpty()) {
            return;
        }
        if (unit.started && !name.equals("k3s-agent")) {
            if (!unseen.isEmpty() && !unseen.contains(host.address)) {
                violations.add(
                        "%s of %s restarts before %s was seen ready"
                                .formatted(name, host.address, unseen));
            }
            unseen.add(host.address);
        }
        var before = K3sVersion.parse(unit.program);
        unit.program = placed.get().version();
        switch (name) {
            case "etcd" -> member(host, EtcdVersion.parse(unit.program).orElseThrow());
            case "k3s" -> server(host, before, K3sVersion.parse(unit.program).orElseThrow());
            default -> kubelet(host, K3sVersion.parse(unit.program).orElseThrow());
        }
    }

    private void server(SimulatedHost host, Optional<K3sVersion> before, K3sVersion version) {
        before.filter(it -> it.minor() > version.minor())
                .ifPresent(it ->
                        violations.add(
                                "the server of %s goes back from %s to %s"
                                        .formatted(host.address, it, version)));
        if (written.isPresent() && written.get().compareTo(version) < 0) {
            if (!saved) {
                violations.add("no snapshot before the first server runs " + version);
            }
            saved = false;
        }
        written = written.filter(it -> it.compareTo(version) >= 0).or(() -> Optional.of(version));
        for (SimulatedHost other : hosts) {
            if (!other.connected) {
                continue; // it may be one that was given up, which asks etcd in vain
            }
            running(other, "control-plane", "k3s")
                    .filter(it -> other != host && Math.abs(it.minor() - version.minor()) > 1)
                    .ifPresent(it ->
                            violations.add("API servers of %s and %s".formatted(version, it)));
            running(other, "worker", "k3s-agent").ifPresent(it -> skew(other, it, version));
        }
    }

    private void kubelet(SimulatedHost host, K3sVersion version) {
        hosts.stream()
                .filter(server -> server.connected)
                .forEach(server ->
                        running(server, "control-plane", "k3s")
                                .ifPresent(it -> skew(host, version, it)));
    }

    private void skew(SimulatedHost host, K3sVersion kubelet, K3sVersion server) {
        if (K3sMinor.of(kubelet).compareTo(K3sMinor.of(server)) > 0
                || kubelet.minor() < server.minor() - 3) {
            violations.add(
                    "the kubelet of %s is of %s, an API server of %s"
                            .formatted(host.address, kubelet, server));
        }
    }

    private static Optional<K3sVersion> running(SimulatedHost host, String role, String unit) {
        return host.unit(role, unit)
                .filter(it -> it.started)
                .flatMap(it -> K3sVersion.parse(it.program));
    }

    private void member(SimulatedHost host, EtcdVersion version) {
        for (SimulatedHost other : hosts) {
            other.unit("etcd", "etcd")
                    .filter(it -> it.started && other != host)
                    .flatMap(it -> EtcdVersion.parse(it.program))
                    .filter(it -> Math.abs(it.minor() - version.minor()) > 1)
                    .ifPresent(it ->
                            violations.add("etcd members of %s and %s".formatted(version, it)));
        }
    }
}
