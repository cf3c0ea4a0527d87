package io.davit.controller.server.metrics;

import io.davit.common.ProbeDetails;
import io.davit.common.ProbeDetails.Backend;
import io.davit.common.ProbeDetails.EtcdMember;
import io.davit.common.ProbeDetails.EtcdNumbers;
import io.davit.common.ProbeDetails.EtcdStorage;
import io.davit.common.ProbeDetails.HeldPods;
import io.davit.common.ProbeDetails.LogLines;
import io.davit.common.ProbeDetails.Node;
import io.davit.common.ProbeDetails.NodeConditions;
import io.davit.common.ProbeDetails.None;
import io.davit.common.ProbeDetails.PackagedCharts;
import io.davit.common.ProbeDetails.RequestedApis;
import io.davit.common.ProbeDetails.VirtualIp;
import io.davit.common.ProbeDetails.Webhooks;
import io.davit.common.ProbeDetails.Workloads;
import io.davit.controller.fleet.health.HealthReports.Reported;
import io.davit.controller.fleet.health.HostHealth;
import io.davit.controller.fleet.health.ProbeState;
import io.davit.controller.fleet.health.WatchedProbe;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** One host's page, from its newest report. */
final class HostMetrics {

    static final Metric ROLE_OK =
            Metric.of(
                    "davit_host_role_ok",
                    "1 if all probes (health checks) of the role pass, otherwise 0. Absent until"
                            + " every probe has a result.",
                    "role");
    static final Metric PROBE_OK =
            Metric.of(
                    "davit_host_probe_ok",
                    "State of the probe (health check): 0 after two consecutive failures, 1 after"
                            + " one success.",
                    "role",
                    "probe");
    static final Metric PROBE_CHANGED =
            Metric.of(
                    "davit_host_probe_changed_timestamp_seconds",
                    "Time of the last state change of the probe (health check), as a Unix"
                            + " timestamp.",
                    "role",
                    "probe");
    static final Metric ETCD_HAS_LEADER =
            Metric.of(
                    "davit_host_etcd_has_leader",
                    "1 if the etcd member has a leader, otherwise 0.");
    static final Metric ETCD_LEADER =
            Metric.of("davit_host_etcd_leader", "1 if the etcd member is the leader, otherwise 0.");
    static final Metric ETCD_BYTES =
            Metric.of("davit_host_etcd_database_bytes", "Size of the etcd member's database.");
    static final Metric ETCD_IN_USE =
            Metric.of(
                    "davit_host_etcd_database_in_use_bytes",
                    "Size of the part of the etcd database that is in use. Defragmentation frees"
                            + " the rest.");
    static final Metric ETCD_QUOTA =
            Metric.of(
                    "davit_host_etcd_database_quota_bytes",
                    "Database size at which etcd stops accepting writes (alarm NOSPACE).");
    static final Metric BACKEND_UP =
            Metric.of(
                    "davit_host_backend_up",
                    "1 if the API server passes the load balancer's health check, otherwise 0.",
                    "server");
    static final Metric VIRTUAL_IP =
            Metric.of(
                    "davit_host_virtual_ip_held",
                    "1 if the host has the virtual IP on an interface, otherwise 0.",
                    "address");
    static final Metric NODE_READY =
            Metric.of(
                    "davit_host_node_ready",
                    "1 if this server's API reports the node as Ready, otherwise 0. Covers the"
                            + " first 1,000 nodes by name.",
                    "node");
    static final Metric DISK_SIZE =
            Metric.of(
                    "davit_host_filesystem_size_bytes",
                    "Size of the file system that contains the directory.",
                    "directory");
    static final Metric DISK_FREE =
            Metric.of(
                    "davit_host_filesystem_free_bytes",
                    "Free space available to unprivileged users on the file system that contains"
                            + " the directory.",
                    "directory");
    static final Metric MEMORY =
            Metric.of("davit_host_memory_size_bytes", "Total memory of the host.");
    static final Metric MEMORY_AVAILABLE =
            Metric.of(
                    "davit_host_memory_available_bytes",
                    "Memory available to programs without swapping.");
    static final Metric CLOCK =
            Metric.of(
                    "davit_host_clock_offset_seconds",
                    "The host's clock minus the controller's clock, measured from heartbeats.");
    static final Metric CERTIFICATE =
            Metric.of(
                    "davit_host_certificate_not_after_timestamp_seconds",
                    "Expiry time of a certificate, as a Unix timestamp. The label `slot` names the"
                            + " certificate.",
                    "role",
                    "slot");
    static final Metric REPORT_AGE =
            Metric.of(
                    "davit_host_report_age_seconds",
                    "Age of the agent report that these metrics come from.");

    /** In the order in which they are documented. */
    static final List<Metric> ALL =
            List.of(
                    ROLE_OK,
                    PROBE_OK,
                    PROBE_CHANGED,
                    ETCD_HAS_LEADER,
                    ETCD_LEADER,
                    ETCD_BYTES,
                    ETCD_IN_USE,
                    ETCD_QUOTA,
                    BACKEND_UP,
                    VIRTUAL_IP,
                    NODE_READY,
                    DISK_SIZE,
                    DISK_FREE,
                    MEMORY,
                    MEMORY_AVAILABLE,
                    CLOCK,
                    CERTIFICATE,
                    REPORT_AGE);

    private final Sheet sheet = new Sheet();

    private HostMetrics() {}

    static String page(Reported report, Duration clockOffset, Instant now) {
        var metrics = new HostMetrics();
        HostHealth health = report.health();
        Instant reportedAt = now.minus(report.age());
        health.roles().forEach((role, probes) -> metrics.role(role, probes, reportedAt));
        metrics.machine(health);
        metrics.sheet
                .put(CLOCK, clockOffset.toMillis() / 1000.0)
                .put(REPORT_AGE, report.age().toMillis() / 1000.0);
        return metrics.sheet.text();
    }

    private void role(String role, List<WatchedProbe> probes, Instant reportedAt) {
        boolean known = true;
        boolean ok = true;
        for (WatchedProbe probe : probes) {
            details(probe.details());
            known &= probe.state() != ProbeState.UNKNOWN;
            ok &= !probe.failed();
            if (probe.state() != ProbeState.UNKNOWN) {
                sheet.put(PROBE_OK, !probe.failed(), role, probe.name());
                sheet.put(PROBE_CHANGED, reportedAt.minus(probe.since()), role, probe.name());
            }
        }
        if (known || !ok) {
            sheet.put(ROLE_OK, ok, role);
        }
    }

    private void details(ProbeDetails details) {
        switch (details) {
            case EtcdNumbers numbers -> {
                sheet.put(ETCD_HAS_LEADER, numbers.hasLeader());
                sheet.put(ETCD_LEADER, numbers.isLeader());
                bytes(ETCD_BYTES, numbers.dbSizeBytes());
                bytes(ETCD_IN_USE, numbers.dbSizeInUseBytes());
                bytes(ETCD_QUOTA, numbers.dbSizeQuotaBytes());
            }
            case Backend backend ->
                    backend.servers()
                            .forEach(server -> sheet.put(BACKEND_UP, server.up(), server.name()));
            case VirtualIp virtual -> sheet.put(VIRTUAL_IP, virtual.held(), virtual.address());
            case NodeConditions nodes ->
                    nodes.ready()
                            .forEach((node, ready) -> sheet.put(NODE_READY, ready.isTrue(), node));
            case None _,
                    EtcdMember _,
                    EtcdStorage _,
                    Node _,
                    ProbeDetails.Page _,
                    Workloads _,
                    RequestedApis _,
                    Webhooks _,
                    PackagedCharts _,
                    HeldPods _,
                    LogLines _ -> {}
        }
    }

    /** Nothing where the host does not say. */
    private void bytes(Metric metric, long number) {
        if (number > 0) {
            sheet.put(metric, number);
        }
    }

    private void machine(HostHealth health) {
        for (HostHealth.FileSystem disk : health.fileSystems()) {
            sheet.put(DISK_SIZE, disk.sizeBytes(), disk.directory());
            sheet.put(DISK_FREE, disk.freeBytes(), disk.directory());
        }
        if (health.memoryBytes() > 0) {
            sheet.put(MEMORY, health.memoryBytes());
            sheet.put(MEMORY_AVAILABLE, health.memoryAvailableBytes());
        }
        for (HostHealth.CertificateLife life : health.certificates()) {
            sheet.put(CERTIFICATE, life.notAfter(), life.role(), life.slot());
        }
    }
}
