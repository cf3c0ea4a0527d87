package io.davit.controller.engine.observe;

import io.davit.common.HostId;
import io.davit.common.ProbeDetails.EtcdMember;
import io.davit.controller.fleet.health.Watched;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.fleet.session.HostAwayException;
import io.davit.controller.fleet.session.ProbeReading;
import io.davit.controller.model.observed.ObservedCluster;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.observed.RoleInventory.UnitState;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.step.Bindings;
import io.davit.controller.plan.step.ProbeCall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;

/** Probes the hosts that a repair depends on. systemd also reports a hung service as active. */
final class RepairReadings {

    private static final Duration PATIENCE = Duration.ofSeconds(8);

    private static final Map<Role, String> UNITS =
            Map.of(Role.ETCD, "etcd", Role.LOAD_BALANCER, "haproxy", Role.CONTROL_PLANE, "k3s");

    private final Agents agents;

    RepairReadings(Agents agents) {
        this.agents = agents;
    }

    /** Returns the observation in which a service that does not serve is not active. */
    ObservedCluster readInto(ObservedCluster observed, Bindings bindings)
            throws InterruptedException {
        var checks = new ArrayList<Callable<ObservedHost>>();
        bindings.byName().values().stream()
                .flatMap(id -> observed.host(id).stream())
                .filter(ObservedHost::connected)
                .forEach(host -> checks.add(() -> check(host)));
        var result = observed;
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var host : threads.invokeAll(checks)) {
                result = result.with(host.get());
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException("cannot probe the hosts: " + e.getCause(), e);
        }
        return result;
    }

    private ObservedHost check(ObservedHost host) throws InterruptedException {
        var result = host;
        for (Role role : Role.values()) {
            if (isActive(host, role) && !serves(host, role)) {
                result = result.withUnready(role.text(), UNITS.getOrDefault(role, ""));
            }
        }
        return result;
    }

    /** Returns whether the service of an etcd member, load balancer or server is active. */
    static boolean isActive(ObservedHost host, Role role) {
        return host.connected()
                && host.role(role.text())
                        .unit(UNITS.getOrDefault(role, ""))
                        .filter(UnitState::active)
                        .isPresent();
    }

    private boolean serves(ObservedHost host, Role role) throws InterruptedException {
        return switch (role) {
            // Unlike the health probe, a read also succeeds during a NOSPACE alarm.
            case ETCD ->
                    read(host.hostId(), role, ProbeCall.of(Watched.MEMBER))
                            .filter(it ->
                                    it.details() instanceof EtcdMember member
                                            && member.servedRead())
                            .isPresent();
            case LOAD_BALANCER ->
                    passes(host.hostId(), role, ProbeCall.of(Watched.HAPROXY))
                            && (host.role(role.text())
                                            .unit("keepalived")
                                            .filter(UnitState::isWanted)
                                            .isEmpty()
                                    || passes(
                                            host.hostId(),
                                            role,
                                            ProbeCall.of("keepalived-serving")));
            case CONTROL_PLANE -> passes(host.hostId(), role, ProbeCall.of(Watched.READYZ));
            case WORKER -> true;
        };
    }

    boolean passes(HostId host, Role role, ProbeCall probe) throws InterruptedException {
        return read(host, role, probe).filter(ProbeReading::ok).isPresent();
    }

    /** Returns the probe's result, or empty if the host is offline. */
    Optional<ProbeReading> read(HostId host, Role role, ProbeCall probe)
            throws InterruptedException {
        try {
            return Optional.of(agents.probe(host, role.text(), probe, PATIENCE));
        } catch (HostAwayException e) {
            return Optional.empty();
        }
    }
}
