package io.davit.controller.cluster.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.ProbeDetails.Workload;
import io.davit.controller.cluster.accepted.StandIn;
import io.davit.controller.cluster.snapshot.Safekeeping;
import io.davit.controller.fleet.health.EventLog;
import io.davit.controller.fleet.health.HealthReports;
import io.davit.controller.fleet.health.HostHealth;
import io.davit.controller.model.observed.AddressMismatch;
import io.davit.controller.model.spec.Role;
import io.davit.controller.model.version.VersionConcern;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.simulate.SimulatedFleet;
import io.davit.controller.simulate.SimulatedTimer;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Holds the rule that status and apply agree, for every kind of finding. */
class RemainingProblemsTest {

    private static final Instant NOW = Instant.parse("2026-12-01T10:00:00Z");

    private final RemainingProblems problems =
            new RemainingProblems(
                    new SimulatedFleet(new SimulatedTimer(NOW)),
                    new HealthReports(new EventLog(Clock.systemUTC())),
                    Clock.systemUTC());

    static List<Finding> findings() {
        return List.of(
                unhealthy("connection refused"),
                unhealthy("an error that Davit does not know"),
                new Finding.VirtualIpMisplaced("198.18.0.100", List.of()),
                new Finding.VirtualIpMisplaced("198.18.0.100", List.of("a", "b")),
                new Finding.SystemWorkloadLacks(
                        new Workload("coredns", 0, 1, "ErrImagePull", Duration.ofHours(1))),
                new Finding.AddonUnhealthy(
                        "web", "Deployment.apps shop/web has 0 of 1 Pods available"),
                new Finding.DiskNearlyFull("w1", new HostHealth.FileSystem("/var", 100, 1)),
                new Finding.CertificateEnds(
                        "w1",
                        new HostHealth.CertificateLife("worker", "k3s", NOW),
                        Duration.ofDays(1)),
                new Finding.AddressChanged("w1", new AddressMismatch("moved", "set the address")),
                new Finding.ClockOff("w1", Duration.ofSeconds(9)),
                new Finding.NotAsApplied("w1", List.of("worker config")),
                new Finding.OperationPaused("op", "paused", NOW),
                new Finding.OldVersion(
                        new VersionConcern(
                                "k3s", VersionConcern.Kind.NEWER_PATCH, "old", "upgrade")),
                new Finding.RebootNeeded("prod", List.of("w1"), List.of("linux")),
                new Finding.ServicesChangedByOthers("w1", List.of("a drop-in")),
                new Finding.SnapshotsNotCopied("disk full"),
                new Finding.SnapshotNotRestored(
                        new Safekeeping.Tried("s", NOW, "damaged", Optional.empty())),
                new Finding.SteppedIn(new StandIn("w1", "198.18.0.2", "198.18.0.3", NOW)));
    }

    private static Finding unhealthy(String error) {
        return new Finding.RoleNotOk("w1", RoleHealth.notOk(Role.WORKER, error), Optional.empty());
    }

    @Test
    void everyKindOfFindingHasAnExample() {
        assertThat(findings())
                .<Class<?>>map(Finding::getClass)
                .contains(Finding.class.getPermittedSubclasses());
    }

    @ParameterizedTest
    @MethodSource("findings")
    void everyFindingHasARemedyThatIsNotJustAnotherApply(Finding finding) {
        Blocker blocker = problems.blocker("prod", finding, List.of());

        assertThat(blocker.remedy())
                .isNotBlank()
                .doesNotStartWith("run `davit apply")
                .doesNotStartWith("apply again");
    }

    @Test
    void theLogSelectsTheCauseAndTheRemedyNamesTheHost() {
        var blocker =
                problems.blocker(
                        "prod",
                        unhealthy("connection refused"),
                        List.of("containerd exited: exit status 1"));

        assertThat(blocker.cause())
                .isEqualTo("files of the K3s installation are damaged (connection refused)");
        assertThat(blocker.remedy()).startsWith("run `davit repair prod/w1`");
    }
}
