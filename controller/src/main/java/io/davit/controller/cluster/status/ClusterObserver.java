package io.davit.controller.cluster.status;

import io.davit.controller.artifact.releases.VersionConcerns;
import io.davit.controller.cluster.accepted.AcceptedClusters;
import io.davit.controller.cluster.snapshot.Safekeeping;
import io.davit.controller.engine.operation.Progress;
import io.davit.controller.engine.operation.StepRecord;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.fleet.health.HealthReports;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.plan.step.Drift;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Puts together what is known of how clusters do, and asks their hosts anew. */
public final class ClusterObserver {

    private final AcceptedClusters clusters;
    private final Agents agents;
    private final HealthReports reports;
    private final Function<String, Optional<Drift>> drifts;
    private final VersionConcerns versions;
    private final Function<String, Safekeeping.Problems> snapshots;
    private final Function<String, List<StepRecord>> steps;
    private final Clock clock;

    /**
     * @param snapshots what is wrong with those of a cluster
     */
    public ClusterObserver(
            AcceptedClusters clusters,
            Agents agents,
            HealthReports reports,
            Function<String, Optional<Drift>> drifts,
            VersionConcerns versions,
            Function<String, Safekeeping.Problems> snapshots,
            Function<String, List<StepRecord>> steps,
            Clock clock) {
        this.steps = steps;
        this.clusters = clusters;
        this.agents = agents;
        this.reports = reports;
        this.drifts = drifts;
        this.versions = versions;
        this.snapshots = snapshots;
        this.clock = clock;
    }

    /** Probes each of these clusters, and returns all that is known about it. */
    public List<ClusterReadings> of(List<AcceptedCluster> asked) throws InterruptedException {
        var hosts = agents.hosts();
        var readings = new ArrayList<ClusterReadings>();
        for (AcceptedCluster cluster : asked) {
            readings.add(of(cluster, hosts, new RoleProbes(agents).read(cluster)));
        }
        return readings;
    }

    /** Returns the findings that do not affect the cluster's health. It asks no host. */
    public List<Finding> notices(AcceptedCluster cluster) {
        var readings = of(cluster, agents.hosts(), new RoleProbes.Reading(Map.of(), List.of()));
        return Findings.of(readings).stream()
                .filter(it -> it.severity() == Health.HEALTHY)
                .toList();
    }

    private ClusterReadings of(
            AcceptedCluster cluster, List<ObservedHost> all, RoleProbes.Reading roles) {
        var bound = Set.copyOf(cluster.bindings().byName().values());
        var own = all.stream().filter(it -> bound.contains(it.hostId())).toList();
        var hosts = ClusterReadings.ofHosts(cluster, own, reports, roles, clock.instant());
        var spec = cluster.spec().cluster();
        var running = clusters.running(spec.name());
        return new ClusterReadings(
                cluster,
                hosts.seen(),
                hosts.reports(),
                hosts.health(),
                hosts.virtualIpHolders(),
                hosts.endpoint(),
                drifts.apply(spec.name()),
                running,
                running.map(steps).map(Progress::of).orElse(""),
                clusters.paused(spec.name()),
                versions.of(spec.k3sVersion(), spec.workerVersion(), spec.etcdVersion()),
                snapshots.apply(spec.name()),
                clusters.standIns(spec.name()),
                hosts.now());
    }
}
