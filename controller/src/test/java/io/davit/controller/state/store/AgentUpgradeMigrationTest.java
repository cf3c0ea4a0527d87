package io.davit.controller.state.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.Releases;
import io.davit.common.Secret;
import io.davit.controller.cluster.accepted.StoredOperations;
import io.davit.controller.cluster.agentupgrade.HostUpgrade;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.FleetWork;
import io.davit.controller.plan.step.FleetWork.UpgradeAgent;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.security.audit.Changes;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The agent upgrades that a release stored become operations. */
class AgentUpgradeMigrationTest {

    private static final String RELEASE = "147a85a3";
    private static final String RUNNING = "20261217-100000-aaaa";

    @TempDir Path directory;

    private SqliteStore migrated() throws Exception {
        var documents = StateFiles.documents(Releases.file(RELEASE, "stored"));
        return SqliteStore.open(StateFiles.write(directory.resolve("state.db"), 1, documents));
    }

    private static StoredOperations operations(StateStore store) {
        var changes = new Changes(store, Secret.of(new byte[32]), Clock.systemUTC());
        return new StoredOperations(changes, store);
    }

    @Test
    void eachUpgradeKeepsItsStateAndParameters() throws Exception {
        try (var store = migrated()) {
            var upgrades =
                    operations(store).all().reversed().stream()
                            .filter(it -> it.cluster().isEmpty())
                            .toList();

            assertThat(upgrades)
                    .map(OperationRecord::state)
                    .containsExactly(
                            OperationState.RUNNING,
                            OperationState.RUNNING,
                            OperationState.DONE,
                            OperationState.FAILED,
                            OperationState.INCOMPLETE,
                            OperationState.CANCELLED);
            var first = upgrades.getFirst();
            assertThat(first.id()).isEqualTo(RUNNING);
            assertThat(first.operator()).isEqualTo("operator/anna");
            assertThat(first.causes()).hasSize(1);
            assertThat(first.approval())
                    .isEqualTo(
                            Approval.of(
                                    new Intent.UpgradeAgents(
                                            "0.2.0", true, Map.of("small", "HEALTHY"), false)));
            assertThat(upgrades.get(1).approval().intent())
                    .isEqualTo(
                            new Intent.UpgradeAgents(
                                    "0.2.0", false, Map.of("small", "WAITING_FOR_CNI"), true));
            assertThat(store.list("agent-upgrade/")).isEmpty();
            assertThat(store.list("agent-upgrade-host/")).isEmpty();
        }
    }

    @Test
    void aRunningUpgradeKeepsItsHostsAndTheirOrders() throws Exception {
        try (var store = migrated()) {
            var steps = operations(store).steps(RUNNING);

            assertThat(steps)
                    .map(it -> new HostUpgrade(it, (UpgradeAgent) it.step().work()).state().name())
                    .containsExactly(
                            "WAITING", "SENT", "DONE", "RETURNED", "REFUSED", "LOST", "AWAY");
            assertThat(steps).map(it -> it.step().id()).doesNotHaveDuplicates();
            assertThat(steps.getFirst().startedAt())
                    .contains(Instant.parse("2026-12-17T09:30:00Z"));
            var sent = steps.get(1);
            assertThat(sent.attempt()).isEqualTo(1);
            assertThat(sent.detail()).isEqualTo("it runs the new build");
            assertThat(sent.logLines()).containsExactly("started");
            assertThat(sent.step().work())
                    .isEqualTo(
                            new UpgradeAgent(
                                    "3f9a01c24be7d0586a1b2c3d4e5f6071",
                                    "small/e1",
                                    "small",
                                    1,
                                    0,
                                    new FleetWork.Build(
                                            "0.2.0",
                                            "0.2.0-3f9a01c24be7",
                                            "f94eb9d624f13d9bd3ac0954226367167008aed2ed80259688fe775d7e157c2d",
                                            76021760),
                                    new FleetWork.Baseline(
                                            "0.1.0",
                                            "0.1.0-a1b2c3d4e5f6",
                                            List.of("etcd/health"),
                                            7)));
        }
    }
}
