package io.davit.controller.cluster.status;

import io.davit.controller.cluster.status.Finding.CertificateEnds;
import io.davit.controller.cluster.status.Finding.ClockOff;
import io.davit.controller.cluster.status.Finding.DiskNearlyFull;
import io.davit.controller.cluster.status.Finding.NotAsApplied;
import io.davit.controller.cluster.status.Finding.OldVersion;
import io.davit.controller.cluster.status.Finding.OperationPaused;
import io.davit.controller.cluster.status.Finding.RebootNeeded;
import io.davit.controller.cluster.status.Finding.RoleNotOk;
import io.davit.controller.cluster.status.Finding.ServicesChangedByOthers;
import io.davit.controller.cluster.status.Finding.SnapshotNotRestored;
import io.davit.controller.cluster.status.Finding.SnapshotsNotCopied;
import io.davit.controller.cluster.status.Finding.SteppedIn;
import io.davit.controller.cluster.status.Finding.SystemWorkloadLacks;
import io.davit.controller.cluster.status.Finding.VirtualIpMisplaced;
import io.davit.controller.fleet.health.HostHealth;
import io.davit.controller.model.observed.AddressMismatch;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.step.Blocker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/** Finds what is wrong with a cluster; the limits are those of the alerts. */
final class Findings {

    /** Below this share of a file system k3s and etcd are near the point where they stop. */
    private static final int LEAST_FREE_PERCENT = 10;

    private static final Duration CLOCK_OFF = Duration.ofSeconds(5);

    /** To load its image and start, after a bring-up or when its node went. */
    private static final Duration TIME_TO_START = Duration.ofMinutes(2);

    private static final Duration CERTIFICATE_NEAR = Duration.ofDays(14);

    private final ClusterReadings readings;
    private final List<Finding> found = new ArrayList<>();

    private Findings(ClusterReadings readings) {
        this.readings = readings;
    }

    /**
     * Changed addresses come first, because they explain failed roles. Roles follow; each kind in
     * the spec's order.
     */
    static List<Finding> of(ClusterReadings readings) {
        var findings = new Findings(readings);
        var hosts = readings.cluster().spec().cluster().hosts();
        hosts.forEach(findings::address);
        hosts.forEach(findings::roles);
        findings.virtualIp();
        findings.systemWorkloads();
        for (HostSpec host : hosts) {
            readings.freshReport(host)
                    .ifPresent(report -> {
                        findings.disks(host.name(), report.health());
                        findings.certificates(host.name(), report.health());
                    });
            findings.clock(host);
        }
        findings.paused();
        findings.drift();
        findings.reboots();
        readings.versions().stream().map(OldVersion::new).forEach(findings.found::add);
        findings.snapshots();
        readings.standIns().stream().map(SteppedIn::new).forEach(findings.found::add);
        return findings.found;
    }

    private void address(HostSpec host) {
        readings.seen(host)
                .flatMap(machine -> AddressMismatch.of(host, machine))
                .ifPresent(it -> found.add(new Finding.AddressChanged(host.name(), it)));
    }

    private void roles(HostSpec host) {
        readings.roles(host).stream()
                .filter(role -> !role.ok())
                // The worker role of a server only repeats the state of its control plane.
                .filter(role -> role.role() != Role.WORKER || !host.has(Role.CONTROL_PLANE))
                .map(role -> new RoleNotOk(host.name(), role, readings.since(host, role)))
                .forEach(found::add);
    }

    private void virtualIp() {
        var holders = readings.virtualIpHolders();
        readings.cluster()
                .spec()
                .cluster()
                .endpoint()
                .virtualIp()
                .filter(_ -> holders.size() != 1)
                .ifPresent(address -> found.add(new VirtualIpMisplaced(address, holders)));
    }

    /**
     * As the first server tells that can; without a CNI no Pod starts, and that is told already.
     */
    private void systemWorkloads() {
        boolean waits =
                readings.health().values().stream()
                        .flatMap(List::stream)
                        .anyMatch(role -> role.state() == RoleHealth.State.WAITING_FOR_CNI);
        if (!waits) {
            readings.cluster().spec().cluster().hosts(Role.CONTROL_PLANE).stream()
                    .flatMap(host -> readings.freshReport(host).stream())
                    .flatMap(it -> it.health().systemWorkloads().stream())
                    .findFirst()
                    .ifPresent(told ->
                            told.lacking().stream()
                                    .filter(it -> it.lasting().compareTo(TIME_TO_START) >= 0)
                                    .map(SystemWorkloadLacks::new)
                                    .forEach(found::add));
        }
    }

    private void disks(String host, HostHealth health) {
        health.fileSystems().stream()
                .filter(disk ->
                        disk.sizeBytes() > 0
                                && disk.freeBytes() < disk.sizeBytes() / 100 * LEAST_FREE_PERCENT)
                .forEach(disk -> found.add(new DiskNearlyFull(host, disk)));
    }

    private void certificates(String host, HostHealth health) {
        for (var certificate : health.certificates()) {
            var left = Duration.between(readings.now(), certificate.notAfter());
            if (left.compareTo(CERTIFICATE_NEAR) < 0) {
                found.add(new CertificateEnds(host, certificate, left));
            }
        }
    }

    private void clock(HostSpec host) {
        readings.seen(host)
                .filter(ObservedHost::connected)
                .map(ObservedHost::clockOffset)
                .filter(offset -> offset.abs().compareTo(CLOCK_OFF) > 0)
                .ifPresent(offset -> found.add(new ClockOff(host.name(), offset)));
    }

    private void reboots() {
        var because = new TreeSet<String>();
        var needing = new ArrayList<String>();
        var spec = readings.cluster().spec().cluster();
        for (HostSpec host : spec.hosts()) {
            var causes =
                    readings.seen(host)
                            .flatMap(ObservedHost::observation)
                            .map(it -> it.facts().rebootBecause())
                            .orElse(List.of());
            if (!causes.isEmpty()) {
                needing.add(host.name());
                because.addAll(causes);
            }
        }
        if (!needing.isEmpty()) {
            found.add(new RebootNeeded(spec.name(), needing, List.copyOf(because)));
        }
    }

    private void paused() {
        readings.paused()
                .map(it ->
                        new OperationPaused(
                                it.id(),
                                it.causes().stream()
                                        .map(Blocker::cause)
                                        .findFirst()
                                        .orElse("paused"),
                                it.endedAt().orElse(it.startedAt())))
                .ifPresent(found::add);
    }

    private void drift() {
        readings.drift()
                .ifPresent(drift -> {
                    drift.hosts()
                            .forEach((host, differences) -> {
                                if (!differences.isEmpty()) {
                                    found.add(new NotAsApplied(host, differences));
                                }
                            });
                    drift.unhealthyAddons()
                            .forEach((name, why) ->
                                    found.add(new Finding.AddonUnhealthy(name, why)));
                    drift.additions()
                            .forEach((host, additions) ->
                                    found.add(new ServicesChangedByOthers(host, additions)));
                });
    }

    private void snapshots() {
        var problems = readings.snapshots();
        problems.copying().map(SnapshotsNotCopied::new).ifPresent(found::add);
        problems.trial().map(SnapshotNotRestored::new).ifPresent(found::add);
    }
}
