package io.davit.controller.plan.step;

import io.davit.common.HostId;
import io.davit.controller.model.observed.RoleInventory.UnitState;
import io.davit.controller.model.spec.ClusterSpec;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.Role;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What the controller itself remembers of a cluster, beyond spec and bindings: the marks that make
 * a bootstrap happen once.
 *
 * @param cluster its name
 * @param generation of the accepted spec that the next plan is for
 * @param joined "ROLE/HOST NAME" → the host that came up under this name once
 * @param restored whether the cluster's data ever came from a snapshot
 */
public record ClusterRecord(
        String cluster,
        long generation,
        EtcdState etcd,
        FirstServer firstServer,
        Map<String, HostId> joined,
        Restored restored,
        Optional<PendingPause> pendingPause) {

    public ClusterRecord {
        joined = Collections.unmodifiableSortedMap(new TreeMap<>(joined));
    }

    /** A cluster that does not exist yet. */
    public static ClusterRecord fresh(String cluster, long generation) {
        return new ClusterRecord(
                cluster,
                generation,
                new EtcdState.None(),
                new FirstServer.None(),
                Map.of(),
                Restored.NEVER,
                Optional.empty());
    }

    /** Has this very host come up in this role under this name? */
    public boolean hasJoined(String role, String host, HostId id) {
        return id.equals(joined.get(role + "/" + host));
    }

    /** All roles in which this very host has come up under this name. */
    public List<Role> joinedRoles(String host, HostId id) {
        return Stream.of(Role.values()).filter(role -> hasJoined(role.text(), host, id)).toList();
    }

    /** The data of a snapshot count, and no server has come up with them yet. */
    public boolean restoreIsUnderWay() {
        return restored.times() > 0 && !(firstServer instanceof FirstServer.Started);
    }

    public ClusterRecord withGeneration(long next) {
        return new ClusterRecord(cluster, next, etcd, firstServer, joined, restored, pendingPause);
    }

    public ClusterRecord withPendingPause(Optional<PendingPause> next) {
        return new ClusterRecord(cluster, generation, etcd, firstServer, joined, restored, next);
    }

    public ClusterRecord withEtcd(EtcdState next) {
        return new ClusterRecord(
                cluster, generation, next, firstServer, joined, restored, pendingPause);
    }

    public ClusterRecord withFirstServer(FirstServer next) {
        return new ClusterRecord(cluster, generation, etcd, next, joined, restored, pendingPause);
    }

    public ClusterRecord withJoined(String role, String host, HostId id) {
        var next = new TreeMap<>(joined);
        next.put(role + "/" + host, id);
        return new ClusterRecord(
                cluster, generation, etcd, firstServer, next, restored, pendingPause);
    }

    /** It may have left a node, whether or not anybody has seen it come up. */
    private ClusterRecord withNode(String host, HostId id, List<Role> given) {
        var record = this;
        for (Role role : given) {
            if (role == Role.WORKER || role == Role.CONTROL_PLANE) {
                record = record.withJoined(role.text(), host, id);
            }
        }
        return record;
    }

    /** This host has nothing of this role any more. */
    public ClusterRecord withoutJoined(String role, String host, HostId id) {
        var next = new TreeMap<>(joined);
        next.remove(role + "/" + host, id);
        return new ClusterRecord(
                cluster, generation, etcd, firstServer, next, restored, pendingPause);
    }

    /**
     * Returns the roles other than etcd that a host must lose: roles that it was given or has
     * joined with, and that the new spec omits. The host's own report does not count.
     *
     * @param given the host's roles in the last accepted spec
     */
    public List<Role> lostRoles(HostId host, List<Role> given, HostSpec wanted) {
        var roles = new TreeSet<>(BoundHost.ownRoles(given));
        roles.addAll(joinedRoles(wanted.name(), host));
        BoundHost.ownRoles(wanted.roles()).forEach(roles::remove);
        roles.remove(Role.ETCD);
        return List.copyOf(roles);
    }

    /**
     * Takes roles for joined that hosts lose by the next spec, or all of them: one may have come up
     * without anybody having seen it, and is to be ended in any case.
     *
     * @param before hosts that stay on their machines, with the roles that they were given
     */
    public ClusterRecord losing(Bindings before, ClusterSpec next) {
        var record = this;
        for (HostSpec host : next.hosts()) {
            var id = before.host(host.name());
            if (id.isPresent()) {
                var given = before.roles().getOrDefault(host.name(), List.of());
                for (Role role : lostRoles(id.get(), given, host)) {
                    record = record.withJoined(role.text(), host.name(), id.get());
                }
            }
        }
        for (var host : before.byName().entrySet()) {
            if (next.host(host.getKey()).isEmpty()) {
                var given = before.roles().getOrDefault(host.getKey(), List.of());
                record = record.withNode(host.getKey(), host.getValue(), given);
            }
        }
        return record;
    }

    /**
     * Another machine than this was the last to come up in this role under this name.
     *
     * @param id of the host that has the name now
     */
    public boolean wasAnothers(Role role, String host, HostId id) {
        var last = joined.get(role.text() + "/" + host);
        return last != null && !last.equals(id);
    }

    /**
     * Takes machines for joined that others replace: one that died before anybody saw it come up
     * may have left a node too.
     *
     * @param machines by name, all of them in the spec
     */
    public ClusterRecord replacing(Map<String, HostId> machines, ClusterSpec spec) {
        var next = this;
        for (var machine : machines.entrySet()) {
            String name = machine.getKey();
            var given = spec.host(name).map(HostSpec::roles).orElse(List.of());
            next = next.withNode(name, machine.getValue(), given);
            if (next.firstServer() instanceof FirstServer.Starting(var first, _)
                    && first.equals(name)) {
                next = next.withFirstServer(new FirstServer.None());
            }
        }
        return next;
    }

    /**
     * With the data of a snapshot. Nodes are those that it knows: whoever has joined since is new
     * to it, also as another kind of node, and a password of before is in it for who was replaced
     * or changed so.
     */
    public ClusterRecord restored(EtcdState.Bootstrapped members, Intent.Restore snapshot) {
        var next = new TreeMap<>(joined);
        next.keySet().removeIf(ClusterRecord::isOfNode);
        snapshot.joined()
                .forEach((key, host) -> {
                    if (isOfNode(key) && !isOtherNow(key, host)) {
                        next.put(key, host);
                    }
                });
        return new ClusterRecord(
                cluster,
                generation,
                members,
                new FirstServer.None(),
                next,
                snapshot.after(),
                Optional.empty());
    }

    /** The host has become a server since, or a worker. */
    private boolean isOtherNow(String joinedThen, HostId host) {
        String name = joinedThen.substring(joinedThen.indexOf('/'));
        return !host.equals(joined.get(joinedThen))
                && (host.equals(joined.get(Role.CONTROL_PLANE.text() + name))
                        || host.equals(joined.get(Role.WORKER.text() + name)));
    }

    /**
     * K3s ran on this host before the data of a snapshot came back, and they do not know it as such
     * a node: if as the other one, then by another password.
     */
    public boolean isNewToData(Role role, String host, HostId id, UnitState k3s) {
        return !hasJoined(role.text(), host, id) && restored.isNewTo(k3s.parameters());
    }

    /** Of "ROLE/HOST NAME": k3s runs there. */
    public static boolean isOfNode(String joined) {
        return joined.startsWith(Role.CONTROL_PLANE.text() + "/")
                || joined.startsWith(Role.WORKER.text() + "/");
    }

    /** It is not known that anything ever came up under this name. */
    public ClusterRecord withoutHost(String host) {
        var next = new TreeMap<>(joined);
        next.keySet().removeIf(key -> key.endsWith("/" + host));
        return new ClusterRecord(
                cluster, generation, etcd, firstServer, next, restored, pendingPause);
    }
}
