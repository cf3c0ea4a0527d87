package io.davit.controller.cluster.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.HostId;
import io.davit.common.ProbeDetails.LocalPath;
import io.davit.controller.Specs;
import io.davit.controller.cluster.change.ClusterBench;
import io.davit.controller.cluster.change.ClusterLifecycle;
import io.davit.controller.fleet.enroll.HostBinding;
import io.davit.controller.fleet.enroll.HostRecord;
import io.davit.controller.fleet.enroll.HostState;
import io.davit.controller.fleet.enroll.Hosts;
import io.davit.controller.fleet.enroll.Retirement;
import io.davit.controller.fleet.session.StepOutcome;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.security.audit.Actor;
import io.davit.controller.security.audit.Change;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A worker that was given up comes back. */
class RetiredHostReconcilerTest {

    private ClusterBench bench;
    private Hosts hosts;
    private HostId gone;
    private RetiredHostReconciler retired;

    @BeforeEach
    void bringUp() throws Exception {
        bench = new ClusterBench();
        assertThat(bench.apply(Specs.SMALL, bench.planned(Specs.SMALL)))
                .isInstanceOf(ClusterLifecycle.Started.class);
        bench.idle();
        gone = bench.clusters.load("small").bindings().host("w2").orElseThrow();
        hosts = bench.hosts();
        retired = bench.newRetired(hosts);
        bench.fleet().connected(gone, false);
    }

    @AfterEach
    void stop() {
        bench.close();
    }

    /** What giving it up leaves behind. */
    private void retire(boolean wipe) {
        bench.changes.make(
                new Change(Actor.controller(), "test", "host/" + gone, ""),
                transaction -> {
                    Retirement.begin(transaction, record(), new HostBinding("small", "w2"), wipe);
                    return gone;
                });
        bench.fleet()
                .enrolment(gone, old -> new ObservedHost.Enrolment(false, "", Set.of(), "", ""));
    }

    private HostRecord record() {
        return ClusterBench.host(gone, HostState.ACTIVE, "w2");
    }

    private boolean works() {
        return bench.fleet().hosts().stream()
                .filter(host -> host.hostId().equals(gone))
                .anyMatch(host -> host.role("worker").installed());
    }

    private List<String> told() {
        return bench.events.since(Instant.EPOCH).stream()
                .filter(event -> event.host().equals(gone))
                .map(event -> event.kind().text() + ": " + event.text())
                .toList();
    }

    private Optional<Instant> wipedAt() {
        return hosts.retirement(gone).flatMap(Retirement::wipedAt);
    }

    @Test
    void itsWorkerRoleEndsByItselfOnce() throws Exception {
        retire(true);
        retired.reconcile(gone.value());
        assertThat(works()).as("it is away").isTrue();

        bench.fleet().connected(gone, true);
        retired.reconcile(gone.value());

        assertThat(works()).isFalse();
        assertThat(wipedAt()).isPresent();
        assertThat(told())
                .containsExactly(
                        "wiped: retired: uninstalled the worker role from the host, which was node"
                            + " w2 of cluster small; any local volumes remain in /var/lib/rancher");
        int steps = bench.fleet().applied().size();
        retired.reconcile(gone.value());
        bench.newRetired(hosts).reconcile(gone.value());
        assertThat(bench.fleet().applied()).as("and nothing more is done").hasSize(steps);
        assertThat(hosts.find(gone).orElseThrow().state()).isEqualTo(HostState.RETIRED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theWipeKeepsVolumes(boolean olderAgent) throws Exception {
        String volume = "/var/lib/rancher/k3s/storage/pvc-1_shop_db";
        bench.fleet().store(gone, new LocalPath(volume, LocalPath.Kind.VOLUME, 1, false));
        if (olderAgent) {
            bench.fleet().withoutFeatures(gone);
        }
        retire(true);
        bench.fleet().connected(gone, true);

        retired.reconcile(gone.value());

        assertThat(works()).isFalse();
        assertThat(bench.fleet().stored(gone)).containsExactly(volume);
    }

    @Test
    void whereNobodyApprovedItNothingIsTouched() throws Exception {
        retire(false);
        bench.fleet().connected(gone, true);
        retired.reconcile(gone.value());
        assertThat(works()).isTrue();
        assertThat(wipedAt()).isEmpty();
    }

    @Test
    void aHostOfAClusterIsNotLookedAt() throws Exception {
        bench.fleet().connected(gone, true);
        retired.reconcile(gone.value());
        assertThat(works()).isTrue();
    }

    @Test
    void aControllerThatDiesInItBeginsAnew() throws Exception {
        retire(true);
        bench.fleet().connected(gone, true);
        bench.fleet().loseContactAfter("retired/worker/remove");
        retired.reconcile(gone.value());
        assertThat(wipedAt()).as("nobody was told how it ended").isEmpty();
        bench.fleet().connected(gone, true);

        bench.newRetired(hosts).reconcile(gone.value());

        assertThat(wipedAt()).isPresent();
        assertThat(told())
                .satisfiesExactly(
                        first -> assertThat(first).contains("the agent returned no result"),
                        second -> assertThat(second).startsWith("wiped: "));
    }

    @Test
    void aFailureIsToldAndTriedAgainAfterAPause() throws Exception {
        retire(true);
        bench.fleet().connected(gone, true);
        bench.fleet()
                .fault(
                        "retired/worker/remove",
                        new StepOutcome.Blocked("a foreign mount point", "unmount it"));
        retired.reconcile(gone.value());
        retired.reconcile(gone.value());
        assertThat(told())
                .singleElement()
                .asString()
                .contains(
                        "failed: cannot clean up the host that was removed from its cluster: a"
                                + " foreign mount point");
        bench.clock.advance(Duration.ofMinutes(2));
        retired.reconcile(gone.value());
        assertThat(wipedAt()).isPresent();
    }

    @Test
    void anOlderDiskIsWipedAgainWhenItHasBeenAway() throws Exception {
        retire(true);
        bench.fleet().connected(gone, true);
        hosts.wiped(gone, bench.clock.instant());
        retired.reconcile(gone.value());
        assertThat(works()).as("it says so itself, not the state").isFalse();
    }
}
