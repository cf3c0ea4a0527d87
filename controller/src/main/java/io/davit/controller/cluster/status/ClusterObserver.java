package io.davit.controller.cluster.status;

import io.davit.common.HostId;
import io.davit.controller.artifact.releases.VersionConcerns;
import io.davit.controller.cluster.accepted.AcceptedClusters;
import io.davit.controller.cluster.snapshot.Safekeeping;
import io.davit.controller.engine.operation.Progress;
import io.davit.controller.engine.operation.StepRecord;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.fleet.health.HealthReports;
import io.davit.controller.fleet.health.HealthReports.Reported;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.plan.role.Endpoint;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Puts together what is known of how clusters do, and asks their hosts anew. */
public final class ClusterObserver {

    private final AcceptedClusters clusters;
    private final Agents agents;
    private final HealthReports reports;
    private final DriftWatch drifts;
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
            DriftWatch drifts,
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

    /** What is known of each of these clusters. */
    public List<ClusterReadings> of(List<AcceptedCluster> asked) throws InterruptedException {
        Map<HostId, ObservedHost> seen =
                agents.hosts().stream()
                        .collect(Collectors.toMap(ObservedHost::hostId, Function.identity()));
        var health = new RoleProbes(agents);
        var readings = new ArrayList<ClusterReadings>();
        for (AcceptedCluster cluster : asked) {
            var reading = health.read(cluster);
            var running = clusters.running(cluster.spec().cluster().name());
            readings.add(
                    new ClusterReadings(
                            cluster,
                            seen,
                            reports(cluster),
                            reading.roles(),
                            reading.virtualIpHolders(),
                            Endpoint.of(cluster.spec().cluster()).url(),
                            drifts.of(cluster.spec().cluster().name()),
                            running,
                            running.map(steps).map(Progress::of).orElse(""),
                            clusters.paused(cluster.spec().cluster().name()),
                            versions.of(
                                    cluster.spec().cluster().k3sVersion(),
                                    cluster.spec().cluster().workerVersion(),
                                    cluster.spec().cluster().etcdVersion()),
                            snapshots.apply(cluster.spec().cluster().name()),
                            clusters.standIns(cluster.spec().cluster().name()),
                            clock.instant()));
        }
        return readings;
    }

    private Map<HostId, Reported> reports(AcceptedCluster cluster) {
        var found = new HashMap<HostId, Reported>();
        for (HostId id : cluster.bindings().byName().values()) {
            reports.find(id).ifPresent(report -> found.put(id, report));
        }
        return found;
    }
}
