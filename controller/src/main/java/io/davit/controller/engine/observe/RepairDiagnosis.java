package io.davit.controller.engine.observe;

import io.davit.common.HostId;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.fleet.health.Watched;
import io.davit.controller.model.observed.ObservedCluster;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.observed.RoleInventory.UnitState;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.host.SetAside;
import io.davit.controller.plan.role.etcd.MemberRepair;
import io.davit.controller.plan.role.repair.HostRepair;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.EtcdState.Bootstrapped;
import io.davit.controller.plan.step.EtcdState.Member;
import io.davit.controller.plan.step.FirstServer;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.plan.step.ProbeCall;
import io.davit.controller.plan.step.RoleRepair;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which roles of a host to repair, and how. A role is not rebuilt if it fails only because
 * etcd or the Kubernetes API is down.
 */
public final class RepairDiagnosis {

    private final RepairReadings readings;
    private final AcceptedCluster cluster;
    private final ObservedCluster observed;
    private final BoundHost host;
    private final List<RoleRepair> repairs = new ArrayList<>();
    private final List<Blocker> refusals = new ArrayList<>();

    /** The repairs that can start, and the reasons why other roles cannot be repaired now. */
    public record Result(Intent.Repair repair, List<Blocker> refusals) {}

    /**
     * @param observed the result of {@link RepairReadings#readInto}
     */
    RepairDiagnosis(
            RepairReadings readings,
            AcceptedCluster cluster,
            ObservedCluster observed,
            BoundHost host) {
        this.readings = readings;
        this.cluster = cluster;
        this.observed = observed;
        this.host = host;
    }

    /**
     * @param requested the roles to repair even if they are healthy; empty for the unhealthy roles
     */
    Result decide(Set<Role> requested) throws InterruptedException {
        if (!host.here()) {
            refusals.add(HostRepair.offline(host.name()));
        }
        for (Role role : host.here() ? host.ownRoles() : List.<Role>of()) {
            boolean named =
                    requested.contains(role)
                            || (role == Role.CONTROL_PLANE && requested.contains(Role.WORKER));
            if (named || (requested.isEmpty() && !isHealthy(role))) {
                decide(role, named);
            }
        }
        return new Result(
                new Intent.Repair(host.name(), host.id(), repairs), List.copyOf(refusals));
    }

    private void decide(Role role, boolean named) throws InterruptedException {
        if (!host.inventory(role.text()).installed()
                || !(cluster.record().etcd() instanceof Bootstrapped etcd)) {
            refuse(role, "the role is not completely installed", "run `davit apply`");
            return;
        }
        switch (role) {
            case ETCD -> decideEtcd(etcd, named);
            case LOAD_BALANCER ->
                    repairs.add(restart(role, serves(role) && passes(role, Watched.BACKENDS)));
            case CONTROL_PLANE, WORKER -> decideK3s(role);
        }
    }

    private boolean isHealthy(Role role) throws InterruptedException {
        return switch (role) {
            case ETCD -> serves(role) && passes(role, Watched.ETCD_HEALTH);
            case LOAD_BALANCER -> serves(role) && forwardsToReadyServers() && !hasVirtualIpFault();
            case CONTROL_PLANE -> serves(role) && passes(role, Watched.KUBELET) && isNodeUp();
            case WORKER -> passes(role, Watched.KUBELET) && isNodeUp();
        };
    }

    private boolean forwardsToReadyServers() throws InterruptedException {
        var backends =
                host.inventory(Role.LOAD_BALANCER.text()).loadBalancer().stream()
                        .flatMap(state -> state.backends().values().stream());
        return backends.noneMatch(it -> it.drained() || it.status().startsWith("MAINT"))
                && (serving(Role.CONTROL_PLANE).isEmpty()
                        || passes(Role.LOAD_BALANCER, Watched.BACKENDS));
    }

    /** A hung keepalived keeps the virtual IP although another host takes it, or never takes it. */
    private boolean hasVirtualIpFault() {
        var address = cluster.spec().cluster().endpoint().virtualIp();
        var holders =
                online(Role.LOAD_BALANCER)
                        .filter(it ->
                                it.observation()
                                        .filter(seen ->
                                                address.filter(seen.facts().addresses()::contains)
                                                        .isPresent())
                                        .isPresent())
                        .map(ObservedHost::hostId)
                        .toList();
        boolean allOnline =
                online(Role.LOAD_BALANCER).count()
                        == cluster.spec().cluster().hosts(Role.LOAD_BALANCER).size();
        return address.isPresent()
                && (holders.isEmpty()
                        ? allOnline
                        : holders.size() > 1 && holders.contains(host.id()));
    }

    /** Without a CNI, a registered node is enough. */
    private boolean isNodeUp() {
        boolean noCni = cluster.spec().cluster().leavesCniToUser();
        return observed.nodes()
                .map(nodes -> nodes.get(host.name()))
                .filter(node ->
                        node.ready().equals("True") || (noCni && node.ready().equals("False")))
                .isPresent();
    }

    private void decideEtcd(Bootstrapped etcd, boolean named) throws InterruptedException {
        var member = MemberRepair.membership(etcd, host.id());
        var inventory = host.inventory(Role.ETCD.text());
        boolean othersServe = serving(Role.ETCD).stream().anyMatch(id -> !id.equals(host.id()));
        if (serves(Role.ETCD) && !named) {
            refuse(
                    Role.ETCD,
                    "the member serves reads but fails its health check; a rebuild does not clear"
                            + " an etcd alarm",
                    "run `davit why %s` for details".formatted(host.name()));
        } else if (othersServe) {
            repairs.add(
                    new RoleRepair.Rejoin(
                            member.map(Member::dataDirectory).orElse(""),
                            SetAside.nextName(inventory)));
        } else if (!serves(Role.ETCD) && restartCanRestoreQuorum(etcd)) {
            repairs.add(restart(Role.ETCD, false));
        } else if (etcd.members().size() == 1 && member.isPresent()) {
            refuse(
                    Role.ETCD,
                    "it is the only etcd member, so there is no other copy of its data",
                    "if its data is damaged, run `davit etcd restore SNAPSHOT`");
        } else {
            refusals.add(MemberRepair.noQuorum(host.name()));
        }
    }

    /**
     * A member counts if it has its data and is not crash-looping. Other members must be running.
     */
    private boolean restartCanRestoreQuorum(Bootstrapped etcd) {
        var able =
                etcd.members().stream()
                        .filter(member ->
                                observed.host(member.hostId())
                                        .filter(ObservedHost::connected)
                                        .map(it -> it.role(Role.ETCD.text()))
                                        .filter(it ->
                                                it.dataDirectories()
                                                        .contains(member.dataDirectory()))
                                        .flatMap(it -> it.unit("etcd"))
                                        .filter(unit ->
                                                unit.running() || member.hostId().equals(host.id()))
                                        .filter(unit -> !unit.subState().startsWith("auto-restart"))
                                        .isPresent())
                        .map(Member::hostId)
                        .toList();
        return able.contains(host.id()) && able.size() > etcd.members().size() / 2;
    }

    private void decideK3s(Role role) throws InterruptedException {
        if (!isEtcdHealthy()) {
            refuse(
                    role,
                    "etcd is unhealthy, and K3s cannot start without it",
                    "repair etcd first; run `davit why` for details");
        } else if (!(cluster.record().firstServer() instanceof FirstServer.Started)
                && !(cluster.record().firstServer() instanceof FirstServer.Starting first
                        && first.hostId().equals(host.id()))) {
            refuse(role, "the cluster's first server has not started yet", "run `davit apply`");
        } else if (role == Role.WORKER && serving(Role.CONTROL_PLANE).isEmpty()) {
            refuse(
                    role,
                    "no server is ready, and a worker cannot start without one",
                    "repair the control plane first; run `davit why` for details");
        } else if (role == Role.WORKER && isEndpointDown()) {
            refuse(
                    role,
                    "no load balancer is ready, and a worker cannot start without one",
                    "repair a load balancer first; run `davit why` for details");
        } else {
            String setAside = SetAside.nextName(host.inventory(role.text()));
            repairs.add(new RoleRepair.Reinstall(role, serves(role), setAside));
        }
    }

    private boolean isEtcdHealthy() throws InterruptedException {
        for (HostId member : serving(Role.ETCD)) {
            if (readings.passes(member, Role.ETCD, ProbeCall.of(Watched.ETCD_HEALTH))) {
                return true;
            }
        }
        return false;
    }

    private boolean isEndpointDown() {
        return online(Role.LOAD_BALANCER).findAny().isPresent()
                && serving(Role.LOAD_BALANCER).isEmpty();
    }

    private RoleRepair restart(Role role, boolean serving) {
        var invocations =
                host.inventory(role.text()).units().values().stream()
                        .map(UnitState::invocationId)
                        .collect(Collectors.toSet());
        return new RoleRepair.Restart(role, serving, invocations);
    }

    private boolean serves(Role role) {
        return RepairReadings.isActive(host.observed(), role);
    }

    private List<HostId> serving(Role role) {
        return observed.hosts().values().stream()
                .filter(it -> cluster.bindings().byName().containsValue(it.hostId()))
                .filter(it -> RepairReadings.isActive(it, role))
                .map(ObservedHost::hostId)
                .toList();
    }

    private Stream<ObservedHost> online(Role role) {
        return cluster.bindings().hosts(cluster.spec().cluster(), role).stream()
                .flatMap(id -> observed.host(id).stream())
                .filter(ObservedHost::connected);
    }

    private boolean passes(Role role, String probe) throws InterruptedException {
        return readings.passes(host.id(), role, ProbeCall.of(probe));
    }

    private void refuse(Role role, String cause, String remedy) {
        refusals.add(
                Blocker.of("cannot repair the %s role: %s".formatted(role.text(), cause), remedy)
                        .at(host.name(), role.text()));
    }
}
