package io.davit.controller.server.api;

import com.google.protobuf.Duration;
import io.davit.common.HostId;
import io.davit.controller.cluster.status.ClusterReadings;
import io.davit.controller.cluster.status.RoleHealth;
import io.davit.controller.fleet.health.HealthReports.Reported;
import io.davit.controller.fleet.health.WatchedProbe;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.Role;
import io.davit.controller.security.access.Answers;
import io.davit.proto.operator.v1.FileSystemStatus;
import io.davit.proto.operator.v1.HostStatus;
import io.davit.proto.operator.v1.ProbeStatus;
import io.davit.proto.operator.v1.RoleStatus;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/**
 * A host of a cluster in one message: its roles as asked now, with what its own watch remembers.
 */
final class HostMessages {

    private final ClusterReadings readings;

    HostMessages(ClusterReadings readings) {
        this.readings = readings;
    }

    HostStatus host(HostSpec host) {
        var id = readings.id(host);
        var seen = readings.seen(host);
        var message =
                HostStatus.newBuilder()
                        .setName(host.name())
                        .setAddress(host.address())
                        .setHostId(id.map(HostId::value).orElse(""))
                        .addAllRoles(host.roles().stream().map(Role::text).toList())
                        .setConnection(connection(host));
        seen.filter(h -> h.observation().isPresent())
                .ifPresent(h -> message.setObservationAge(duration(h.age())));
        seen.filter(ObservedHost::connected)
                .ifPresent(h -> message.setClockOffset(duration(h.clockOffset())));
        readings.report(host).ifPresent(report -> numbers(report, message));
        readings.roles(host).forEach(role -> message.addRoleStatus(role(host, role)));
        return message.build();
    }

    String connection(HostSpec host) {
        if (readings.id(host).isEmpty()) {
            return "unbound";
        }
        return readings.connected(host.name()).isPresent() ? "connected" : "away";
    }

    private static void numbers(Reported report, HostStatus.Builder message) {
        message.setReportAge(duration(report.age()))
                .setMemoryBytes(report.health().memoryBytes())
                .setMemoryAvailableBytes(report.health().memoryAvailableBytes());
        report.health()
                .fileSystems()
                .forEach(disk ->
                        message.addFileSystems(
                                FileSystemStatus.newBuilder()
                                        .setDirectory(disk.directory())
                                        .setSizeBytes(disk.sizeBytes())
                                        .setFreeBytes(disk.freeBytes())));
    }

    private RoleStatus role(HostSpec host, RoleHealth role) {
        var report = readings.freshReport(host);
        var message =
                RoleStatus.newBuilder()
                        .setRole(role.role().text())
                        .setOk(role.ok())
                        .setState(role.state().text())
                        .setStanding(role.state().text())
                        .setDetail(role.text());
        if (report.isEmpty()) {
            return message.build();
        }
        Instant reportedAt = readings.now().minus(report.get().age());
        List<WatchedProbe> probes = report.get().health().role(role.role().text());
        readings.since(host, role).ifPresent(since -> message.setSince(Answers.timestamp(since)));
        probes.stream()
                .filter(probe -> !probe.lastError().isEmpty())
                .min(Comparator.comparing(WatchedProbe::lastErrorAge))
                .ifPresent(probe ->
                        message.setLastError(probe.name() + ": " + probe.lastError())
                                .setLastErrorAt(
                                        Answers.timestamp(reportedAt.minus(probe.lastErrorAge()))));
        probes.forEach(probe -> message.addProbes(probe(probe, reportedAt)));
        return message.build();
    }

    private static ProbeStatus probe(WatchedProbe probe, Instant reportedAt) {
        String state =
                switch (probe.state()) {
                    case OK -> "ok";
                    case FAILED -> "failed";
                    case UNKNOWN -> "unknown";
                };
        return ProbeStatus.newBuilder()
                .setProbe(probe.name())
                .setState(state)
                .setStanding(state)
                .setSince(Answers.timestamp(reportedAt.minus(probe.since())))
                .setLastError(probe.lastError())
                .putAllDetails(ProbeText.of(probe.details()))
                .build();
    }

    static Duration duration(java.time.Duration length) {
        return Duration.newBuilder()
                .setSeconds(length.toMillis() / 1000)
                .setNanos((int) (length.toMillis() % 1000) * 1_000_000)
                .build();
    }
}
