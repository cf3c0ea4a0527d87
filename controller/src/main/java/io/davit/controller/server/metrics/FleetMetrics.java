package io.davit.controller.server.metrics;

import io.davit.common.HostId;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.fleet.health.HealthReports.Reported;
import io.davit.controller.fleet.health.HostHealth;
import io.davit.controller.fleet.health.ProbeState;
import io.davit.controller.fleet.health.Watched;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.Role;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The controller's page: itself, and every cluster as a whole. */
final class FleetMetrics {

    static final Metric INFO =
            Metric.of(
                    "davit_controller_version",
                    "Version of the running controller. Always 1.",
                    "version");
    static final Metric EPOCH =
            Metric.of(
                    "davit_controller_epoch",
                    "Epoch of the controller. It increases each time the controller starts.");
    static final Metric CONTROLLER_CERTIFICATE =
            Metric.of(
                    "davit_controller_certificate_not_after_timestamp_seconds",
                    "Expiry time of the controller's own certificate, as a Unix timestamp.");
    static final Metric REFUSED =
            Metric.of(
                    "davit_controller_connections_refused",
                    "Number of connections refused by a connection limit since the controller"
                            + " started.",
                    "port");
    static final Metric HOSTS = Metric.of("davit_controller_hosts", "Number of enrolled hosts.");
    static final Metric CONNECTED =
            Metric.of(
                    "davit_controller_hosts_connected",
                    "Number of hosts whose agent is connected.");

    static final Metric AGENTS =
            Metric.of(
                    "davit_controller_agents",
                    "Number of connected agents, by version.",
                    "version");

    static final Metric CLUSTER =
            Metric.of(
                    "davit_cluster_version",
                    "Versions of the cluster's components, as labels. Always 1.",
                    "cluster",
                    "k3s_version",
                    "etcd_version");
    static final Metric OLD_VERSION =
            Metric.of(
                    "davit_cluster_version_outdated",
                    "Present if a cluster component lacks fixes. The value of the label `why` is"
                        + " `unsupported`, `known-holes` (known vulnerabilities) or `newer-patch`."
                        + " Absent if no problem is known or no release information is available.",
                    "cluster",
                    "program",
                    "why");
    static final Metric GENERATION =
            Metric.of(
                    "davit_cluster_generation",
                    "Generation of the last applied spec. It increases when a changed spec is"
                            + " applied.",
                    "cluster");
    static final Metric HOST_UP =
            Metric.of(
                    "davit_cluster_host_up",
                    "1 if the host has a machine assigned and the agent on that machine is"
                            + " reporting, otherwise 0.",
                    "cluster",
                    "host");
    static final Metric HOST_DRIFT =
            Metric.of(
                    "davit_cluster_host_drift",
                    "Number of files, units, packages, certificates and labels on the host that"
                        + " differ from the last applied spec. A stopped service is not counted."
                        + " Absent while the state is unknown or an operation is running on the"
                        + " cluster.",
                    "cluster",
                    "host");
    static final Metric REBOOT_NEEDED =
            Metric.of(
                    "davit_cluster_host_reboot_needed",
                    "1 if the host needs a reboot after a package upgrade, otherwise 0. Absent"
                            + " until the host has reported since the controller started.",
                    "cluster",
                    "host");
    static final Metric MEMBERS =
            Metric.of(
                    "davit_cluster_etcd_members", "Number of etcd members in the spec.", "cluster");
    static final Metric MEMBERS_OK =
            Metric.of(
                    "davit_cluster_etcd_members_ok",
                    "Number of etcd members that serve reads, as reported by their hosts.",
                    "cluster");
    static final Metric MEMBERS_SPARE =
            Metric.of(
                    "davit_cluster_etcd_members_spare",
                    "Number of additional etcd members that can fail without loss of quorum."
                            + " Negative if the quorum is lost.",
                    "cluster");
    static final Metric SERVERS =
            Metric.of("davit_cluster_servers", "Number of K3s servers in the spec.", "cluster");
    static final Metric SERVERS_OK =
            Metric.of(
                    "davit_cluster_servers_ok",
                    "Number of K3s servers whose API is ready, as reported by their hosts.",
                    "cluster");
    static final Metric WORKERS =
            Metric.of("davit_cluster_workers", "Number of workers in the spec.", "cluster");
    static final Metric WORKERS_OK =
            Metric.of(
                    "davit_cluster_workers_ok",
                    "Number of workers whose kubelet is healthy, as reported by their hosts.",
                    "cluster");
    static final Metric VIRTUAL_IP_HOLDERS =
            Metric.of(
                    "davit_cluster_virtual_ip_holders",
                    "Number of hosts that have the cluster's virtual IP. It should be 1. Absent if"
                            + " the cluster has no virtual IP.",
                    "cluster");
    static final Metric SYSTEM_PODS_LACKING =
            Metric.of(
                    "davit_cluster_system_pods_lacking",
                    "Number of unavailable Pods of a kube-system workload. Absent if all Pods are"
                            + " available or no server reports them.",
                    "cluster",
                    "workload");
    static final Metric OPERATION_RUNNING =
            Metric.of(
                    "davit_cluster_operation_running",
                    "1 if an operation is running on the cluster, otherwise 0.",
                    "cluster");
    static final Metric OPERATION_STARTED =
            Metric.of(
                    "davit_cluster_operation_started_timestamp_seconds",
                    "Start time of the latest operation, as a Unix timestamp.",
                    "cluster");
    static final Metric OPERATION_WAITS =
            Metric.of(
                    "davit_cluster_operation_needs_person",
                    "1 if the latest operation is waiting for a user's action, or if it stopped"
                            + " before the cluster matched the spec, otherwise 0.",
                    "cluster",
                    "state");
    static final Metric SNAPSHOT_TAKEN =
            Metric.of(
                    "davit_etcd_snapshot_last_success_timestamp_seconds",
                    "Time when the cluster's newest etcd snapshot was stored, as a Unix timestamp."
                            + " Absent before the first snapshot.",
                    "cluster");
    static final Metric SNAPSHOT_SIZE =
            Metric.of(
                    "davit_etcd_snapshot_last_size_bytes",
                    "Size of the cluster's newest etcd snapshot. Absent before the first snapshot.",
                    "cluster");

    static final Metric SNAPSHOT_COPIED =
            Metric.of(
                    "davit_etcd_snapshot_copy_last_success_timestamp_seconds",
                    "Time of the newest snapshot that has an off-site copy, as a Unix timestamp, or"
                            + " 0 if there is none. Absent if off-site copies are not configured.",
                    "cluster");
    static final Metric SNAPSHOT_TRIED =
            Metric.of(
                    "davit_etcd_snapshot_trial_last_success_timestamp_seconds",
                    "Time of the last successful test restore of a snapshot of the cluster, as a"
                        + " Unix timestamp, or 0 if none succeeded. Absent before the first test"
                        + " restore.",
                    "cluster");

    static final List<Metric> ALL =
            List.of(
                    INFO,
                    EPOCH,
                    CONTROLLER_CERTIFICATE,
                    REFUSED,
                    HOSTS,
                    CONNECTED,
                    AGENTS,
                    CLUSTER,
                    OLD_VERSION,
                    GENERATION,
                    HOST_UP,
                    HOST_DRIFT,
                    REBOOT_NEEDED,
                    MEMBERS,
                    MEMBERS_OK,
                    MEMBERS_SPARE,
                    SERVERS,
                    SERVERS_OK,
                    WORKERS,
                    WORKERS_OK,
                    VIRTUAL_IP_HOLDERS,
                    SYSTEM_PODS_LACKING,
                    OPERATION_RUNNING,
                    OPERATION_STARTED,
                    OPERATION_WAITS,
                    SNAPSHOT_TAKEN,
                    SNAPSHOT_SIZE,
                    SNAPSHOT_COPIED,
                    SNAPSHOT_TRIED);

    private static final Set<OperationState> FOR_A_PERSON =
            EnumSet.of(
                    OperationState.NEEDS_APPROVAL,
                    OperationState.NEEDS_ATTENTION,
                    OperationState.FAILED,
                    OperationState.INCOMPLETE);

    private final Sheet sheet = new Sheet();
    private final FleetView view;
    private final Map<HostId, ObservedHost> hosts;

    private FleetMetrics(FleetView view) {
        this.view = view;
        this.hosts =
                view.hosts().stream()
                        .collect(Collectors.toMap(ObservedHost::hostId, Function.identity()));
    }

    static String page(FleetView view) {
        var metrics = new FleetMetrics(view);
        var controller = view.controller();
        metrics.sheet
                .put(INFO, 1, controller.version())
                .put(EPOCH, controller.epoch())
                .put(CONTROLLER_CERTIFICATE, controller.certificateEnds())
                .put(HOSTS, metrics.hosts.size())
                .put(
                        CONNECTED,
                        metrics.hosts.values().stream().filter(ObservedHost::connected).count());
        controller
                .refusedConnections()
                .forEach((port, count) -> metrics.sheet.put(REFUSED, count, port));
        metrics.agents();
        view.clusters().all().forEach(metrics::cluster);
        return metrics.sheet.text();
    }

    private void agents() {
        var versions = new TreeMap<String, Integer>();
        hosts.values().stream()
                .filter(ObservedHost::connected)
                .flatMap(host -> view.agentVersion(host.hostId()).stream())
                .forEach(version -> versions.merge(version, 1, Integer::sum));
        versions.forEach((version, count) -> sheet.put(AGENTS, count, version));
    }

    private void cluster(AcceptedCluster cluster) {
        var spec = cluster.spec().cluster();
        String name = spec.name();
        sheet.put(CLUSTER, 1, name, spec.k3sVersion().toString(), spec.etcdVersion().toString());
        view.clusters()
                .versions(cluster)
                .forEach(it -> sheet.put(OLD_VERSION, 1, name, it.program(), it.kind().text()));
        sheet.put(GENERATION, cluster.spec().generation(), name);
        for (HostSpec host : spec.hosts()) {
            sheet.put(HOST_UP, report(cluster, host).isPresent(), name, host.name());
            cluster.bindings()
                    .host(host.name())
                    .map(hosts::get)
                    .flatMap(ObservedHost::observation)
                    .map(it -> !it.facts().rebootBecause().isEmpty())
                    .ifPresent(needs -> sheet.put(REBOOT_NEEDED, needs, name, host.name()));
        }
        view.clusters()
                .drift(name)
                .ifPresent(drift ->
                        drift.hosts()
                                .forEach((host, differences) ->
                                        sheet.put(HOST_DRIFT, differences.size(), name, host)));
        int members = spec.hosts(Role.ETCD).size();
        long serving = count(cluster, Role.ETCD, Watched.ETCD, Watched.ETCD_HEALTH);
        sheet.put(MEMBERS, members, name);
        sheet.put(MEMBERS_OK, serving, name);
        sheet.put(MEMBERS_SPARE, serving - (members / 2 + 1), name);
        sheet.put(SERVERS, spec.hosts(Role.CONTROL_PLANE).size(), name);
        sheet.put(
                SERVERS_OK,
                count(cluster, Role.CONTROL_PLANE, Watched.CONTROL_PLANE, Watched.READYZ),
                name);
        List<HostSpec> workers =
                spec.hosts(Role.WORKER).stream()
                        .filter(host -> !host.has(Role.CONTROL_PLANE))
                        .toList();
        sheet.put(WORKERS, workers.size(), name);
        sheet.put(WORKERS_OK, count(cluster, workers, Watched.WORKER, Watched.KUBELET), name);
        if (spec.endpoint().virtualIp().isPresent()) {
            sheet.put(VIRTUAL_IP_HOLDERS, holders(cluster), name);
        }
        systemPods(cluster);
        operation(name);
        view.clusters()
                .lastSnapshot(name)
                .ifPresent(last -> {
                    sheet.put(SNAPSHOT_TAKEN, last.at(), name);
                    sheet.put(SNAPSHOT_SIZE, last.sizeBytes(), name);
                    view.clusters()
                            .lastSnapshotCopy(name)
                            .ifPresent(at -> sheet.put(SNAPSHOT_COPIED, at, name));
                });
        view.clusters()
                .lastSnapshotTrial(name)
                .ifPresent(at -> sheet.put(SNAPSHOT_TRIED, at, name));
    }

    private Optional<HostHealth> report(AcceptedCluster cluster, HostSpec host) {
        return cluster.bindings()
                .host(host.name())
                .map(hosts::get)
                .flatMap(view::freshReport)
                .map(Reported::health);
    }

    private long count(AcceptedCluster cluster, Role role, String profile, String probe) {
        return count(cluster, cluster.spec().cluster().hosts(role), profile, probe);
    }

    private long count(
            AcceptedCluster cluster, List<HostSpec> hosts, String profile, String probe) {
        return hosts.stream()
                .flatMap(host -> report(cluster, host).stream())
                .flatMap(health -> health.probe(profile, probe).stream())
                .filter(it -> it.state() == ProbeState.OK)
                .count();
    }

    private long holders(AcceptedCluster cluster) {
        return cluster.spec().cluster().hosts(Role.LOAD_BALANCER).stream()
                .flatMap(host -> report(cluster, host).stream())
                .flatMap(health -> health.probe(Watched.LOAD_BALANCER, Watched.VIRTUAL_IP).stream())
                .filter(probe -> probe.details().holdsVirtualIp())
                .count();
    }

    /** As the first server tells that can. */
    private void systemPods(AcceptedCluster cluster) {
        var spec = cluster.spec().cluster();
        spec.hosts(Role.CONTROL_PLANE).stream()
                .flatMap(host -> report(cluster, host).stream())
                .flatMap(health -> health.systemWorkloads().stream())
                .findFirst()
                .ifPresent(told ->
                        told.lacking()
                                .forEach(it ->
                                        sheet.put(
                                                SYSTEM_PODS_LACKING,
                                                it.wanted() - it.available(),
                                                spec.name(),
                                                it.name())));
    }

    private void operation(String cluster) {
        var newest = view.clusters().newestOperation(cluster);
        sheet.put(
                OPERATION_RUNNING,
                newest.filter(it -> it.state() == OperationState.RUNNING).isPresent(),
                cluster);
        newest.ifPresent(operation -> {
            sheet.put(OPERATION_STARTED, operation.startedAt(), cluster);
            sheet.put(
                    OPERATION_WAITS,
                    FOR_A_PERSON.contains(operation.state()),
                    cluster,
                    operation.state().name().toLowerCase(Locale.ROOT));
        });
    }
}
