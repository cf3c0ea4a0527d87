package io.davit.controller.cluster.status;

import io.davit.common.HostId;
import io.davit.controller.cluster.accepted.StandIn;
import io.davit.controller.cluster.snapshot.Safekeeping;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.fleet.health.HealthReports;
import io.davit.controller.fleet.health.HealthReports.Reported;
import io.davit.controller.fleet.health.WatchedProbe;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.version.VersionConcern;
import io.davit.controller.plan.role.Endpoint;
import io.davit.controller.plan.step.Drift;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Everything that is known of how a cluster does.
 *
 * @param seen the bound hosts by identity
 * @param reports their newest health reports
 * @param health per spec host name, one entry a role, as asked now
 * @param virtualIpHolders spec host names
 * @param drift what is not as applied, as the watch saw it last; empty while that cannot be told
 * @param running the operation that acts on it now
 * @param progress how far that is, for people
 * @param paused the one that goes on later
 * @param versions what speaks against those that run
 * @param snapshots what is wrong with those of its etcd
 * @param standIns spare machines that have stepped in by themselves and that no file names yet
 */
public record ClusterReadings(
        AcceptedCluster cluster,
        Map<HostId, ObservedHost> seen,
        Map<HostId, Reported> reports,
        Map<String, List<RoleHealth>> health,
        List<String> virtualIpHolders,
        String endpoint,
        Optional<Drift> drift,
        Optional<String> running,
        String progress,
        Optional<OperationRecord> paused,
        List<VersionConcern> versions,
        Safekeeping.Problems snapshots,
        List<StandIn> standIns,
        Instant now) {

    public ClusterReadings {
        seen = Map.copyOf(seen);
        reports = Map.copyOf(reports);
        health = Map.copyOf(health);
        virtualIpHolders = List.copyOf(virtualIpHolders);
        versions = List.copyOf(versions);
        standIns = List.copyOf(standIns);
    }

    /** Returns only what the hosts report, without drift, operations, versions or snapshots. */
    static ClusterReadings ofHosts(
            AcceptedCluster cluster,
            List<ObservedHost> hosts,
            HealthReports reports,
            RoleProbes.Reading roles,
            Instant now) {
        var found = new HashMap<HostId, Reported>();
        for (HostId id : cluster.bindings().byName().values()) {
            reports.find(id).ifPresent(report -> found.put(id, report));
        }
        return new ClusterReadings(
                cluster,
                hosts.stream().collect(Collectors.toMap(ObservedHost::hostId, it -> it)),
                found,
                roles.roles(),
                roles.virtualIpHolders(),
                Endpoint.of(cluster.spec().cluster()).url(),
                Optional.empty(),
                Optional.empty(),
                "",
                Optional.empty(),
                List.of(),
                Safekeeping.Problems.NONE,
                List.of(),
                now);
    }

    public Optional<HostId> id(HostSpec host) {
        return cluster.bindings().host(host.name());
    }

    public Optional<ObservedHost> seen(HostSpec host) {
        return id(host).map(seen::get);
    }

    public Optional<Reported> report(HostSpec host) {
        return id(host).map(reports::get);
    }

    /** The machine that is bound to a spec host, if its agent has a session. */
    public Optional<HostId> connected(String host) {
        return cluster.bindings()
                .host(host)
                .filter(id -> seen.containsKey(id) && seen.get(id).connected());
    }

    /** Its newest report, if that says how the host is now. */
    public Optional<Reported> freshReport(HostSpec host) {
        return report(host).filter(Reported::fresh).filter(_ -> connected(host.name()).isPresent());
    }

    /** How its roles do. */
    public List<RoleHealth> roles(HostSpec host) {
        return health.getOrDefault(host.name(), List.of());
    }

    /**
     * Since when a role does as it does now. One that does well has done so since its last probe
     * did; one that does not, since its first probe did not. Empty where the host's own watch has
     * not seen yet what was asked now.
     */
    public Optional<Instant> since(HostSpec host, RoleHealth role) {
        return freshReport(host)
                .flatMap(report ->
                        length(role, report.health().role(role.role().text()))
                                .map(length -> now.minus(report.age()).minus(length)));
    }

    private static Optional<Duration> length(RoleHealth role, List<WatchedProbe> probes) {
        if (role.ok()) {
            return probes.stream().anyMatch(WatchedProbe::failed)
                    ? Optional.empty()
                    : probes.stream().map(WatchedProbe::since).min(Comparator.naturalOrder());
        }
        return probes.stream()
                .filter(WatchedProbe::failed)
                .map(WatchedProbe::since)
                .max(Comparator.naturalOrder());
    }
}
