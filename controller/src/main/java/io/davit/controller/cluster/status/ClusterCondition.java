package io.davit.controller.cluster.status;

import io.davit.controller.cluster.status.Finding.RoleNotOk;
import io.davit.controller.fleet.health.HostHealth.CertificateLife;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * How a cluster does, judged once. Whatever is told of its health, and whatever is decided by it,
 * comes from here.
 *
 * @param findings all that is wrong; roles that are not ok come first
 * @param nearestExpiry empty if no certificate was reported
 * @param oldestReport empty if no host has reported
 */
public record ClusterCondition(
        Health health,
        List<Finding> findings,
        FaultTolerance faultTolerance,
        Optional<NearestExpiry> nearestExpiry,
        Optional<OldestReport> oldestReport) {

    /** The certificate that ends first. */
    public record NearestExpiry(String host, CertificateLife certificate) {}

    /** The host that was silent longest. */
    public record OldestReport(String host, Duration age) {}

    public ClusterCondition {
        findings = List.copyOf(findings);
    }

    /** Judges what is known: the same readings make the same condition. */
    public static ClusterCondition of(ClusterReadings readings) {
        var findings = Findings.of(readings);
        var faultTolerance = FaultTolerance.of(readings);
        return new ClusterCondition(
                faultTolerance.isExceeded() ? Health.DOWN : worst(findings),
                findings,
                faultTolerance,
                nearestExpiry(readings),
                oldestReport(readings));
    }

    private static Health worst(List<Finding> findings) {
        return findings.stream()
                .map(Finding::severity)
                .max(Comparator.naturalOrder())
                .orElse(Health.HEALTHY);
    }

    private static Optional<NearestExpiry> nearestExpiry(ClusterReadings readings) {
        return hosts(readings).stream()
                .flatMap(host ->
                        readings.report(host).stream()
                                .flatMap(report -> report.health().certificates().stream())
                                .map(life -> new NearestExpiry(host.name(), life)))
                .min(Comparator.comparing(it -> it.certificate().notAfter()));
    }

    private static Optional<OldestReport> oldestReport(ClusterReadings readings) {
        return hosts(readings).stream()
                .flatMap(host ->
                        readings.report(host).stream()
                                .map(report -> new OldestReport(host.name(), report.age())))
                .max(Comparator.comparing(OldestReport::age));
    }

    private static List<HostSpec> hosts(ClusterReadings readings) {
        return readings.cluster().spec().cluster().hosts();
    }

    /** Returns the condition as it would be if every host matched the applied spec. */
    public ClusterCondition withoutDrift() {
        var rest = findings.stream().filter(it -> !(it instanceof Finding.NotAsApplied)).toList();
        return new ClusterCondition(
                faultTolerance.isExceeded() ? Health.DOWN : worst(rest),
                rest,
                faultTolerance,
                nearestExpiry,
                oldestReport);
    }

    /** What is wrong beside the roles. */
    public List<Finding> problems() {
        return findings.stream().filter(finding -> !(finding instanceof RoleNotOk)).toList();
    }
}
