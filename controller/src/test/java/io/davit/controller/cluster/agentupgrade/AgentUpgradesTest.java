package io.davit.controller.cluster.agentupgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.davit.common.HostId;
import io.davit.common.Secret;
import io.davit.controller.Specs;
import io.davit.controller.cluster.accepted.StoredOperations;
import io.davit.controller.cluster.agentupgrade.AgentUpgrades.Request;
import io.davit.controller.cluster.status.ClusterCondition;
import io.davit.controller.cluster.status.TestReadings;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.engine.run.ExecutorBench;
import io.davit.controller.engine.run.Operations;
import io.davit.controller.fleet.health.EventLog;
import io.davit.controller.fleet.session.AgentBuilds;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.security.audit.Actor;
import io.davit.controller.security.audit.Change;
import io.davit.controller.security.audit.Changes;
import io.davit.controller.simulate.SimulatedAgents;
import io.davit.controller.simulate.SimulatedAgents.Behaviour;
import io.davit.controller.simulate.SimulatedTimer;
import io.davit.controller.state.store.ConflictException;
import io.davit.controller.state.store.Document;
import io.davit.controller.state.store.InMemoryStore;
import io.davit.controller.state.store.Records;
import io.davit.controller.state.store.StateStore;
import io.davit.controller.state.store.WriteBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** Upgrades of a simulated fleet: order, gate, the stop at the first failure, and restarts. */
class AgentUpgradesTest {

    private static final Actor ANNA = new Actor("operator/anna", "admin", "");
    private static final String OLD = "0.1.0-000000000000";
    private static final TestPackage NEXT = TestPackage.amd64("0.2.0", "next");

    @TempDir Path directory;

    private final SimulatedTimer timer = new SimulatedTimer(Instant.parse("2026-11-23T00:00:00Z"));
    private final SimulatedAgents agents = new SimulatedAgents(timer);
    private final TestFleet fleet = new TestFleet();
    private final FullDisk store = new FullDisk(new InMemoryStore());
    private final EventLog events = new EventLog(Clock.systemUTC());
    private final AtomicInteger ids = new AtomicInteger();
    private final Changes changes = new Changes(store, Secret.of(new byte[32]), Clock.systemUTC());
    private @Nullable AgentUpgrades made;
    private @Nullable Operations engine;

    /** Members, and clusters that do as a test says. */
    private static final class TestFleet implements Fleet {
        final Map<String, Member> members = new LinkedHashMap<>();
        volatile ClusterCondition condition = TestReadings.of(Specs.HA).condition();
        volatile Optional<String> operation = Optional.empty();
        volatile boolean broken;

        @Override
        public List<Member> members() {
            return List.copyOf(members.values());
        }

        @Override
        public Optional<ClusterCondition> condition(String cluster) {
            return Optional.of(condition);
        }

        @Override
        public Optional<String> runningOperation(String cluster) {
            if (broken) {
                throw new IllegalStateException("broken fleet");
            }
            return operation;
        }
    }

    /** A store that takes nothing for a number of commits. */
    private record FullDisk(StateStore disk, AtomicInteger refused) implements StateStore {

        FullDisk(StateStore disk) {
            this(disk, new AtomicInteger());
        }

        @Override
        public Optional<Document> read(String key) {
            return disk.read(key);
        }

        @Override
        public List<Document> list(String prefix) {
            return disk.list(prefix);
        }

        @Override
        public List<Document> last(String prefix, int limit) {
            return disk.last(prefix, limit);
        }

        @Override
        public List<Document> after(String prefix, String key, int limit) {
            return disk.after(prefix, key, limit);
        }

        @Override
        public void commit(WriteBatch batch) throws ConflictException {
            if (refused.getAndDecrement() > 0) {
                throw new IllegalStateException("the disk is full");
            }
            disk.commit(batch);
        }

        @Override
        public void close() {
            disk.close();
        }
    }

    @BeforeEach
    void lay() throws IOException {
        NEXT.write(directory.resolve("own"));
        made = begun(1);
        host("free", "");
        host("w1", "c", Role.WORKER);
        host("w2", "c", Role.WORKER);
        host("s1", "c", Role.CONTROL_PLANE);
        host("e1", "c", Role.ETCD);
    }

    private AgentUpgrades begun(long epoch) {
        var stored = new StoredOperations(changes, store);
        engine = new ExecutorBench(Specs.small(), 1).operationsOn(stored);
        return new AgentUpgrades(
                new AgentRollout(agents, fleet, events, timer, epoch),
                new AgentPackages(
                        directory.resolve("own"),
                        directory.resolve("imported"),
                        changes,
                        new Records(store)),
                engine,
                stored,
                changes,
                "0.2.0",
                () -> "u" + ids.incrementAndGet());
    }

    private AgentUpgrades upgrades() {
        return Objects.requireNonNull(made);
    }

    private Operations engine() {
        return Objects.requireNonNull(engine);
    }

    @AfterEach
    void stop() {
        engine().close();
    }

    private void host(String name, String cluster, Role... roles) {
        var id = new HostId(String.format("%032x", 1_000 + fleet.members.size()));
        fleet.members.put(
                name, new Member(id, name, cluster, cluster.isEmpty() ? "" : name, Set.of(roles)));
        agents.add(id, "0.1.0", OLD);
    }

    private HostId id(String name) {
        return Optional.ofNullable(fleet.members.get(name)).orElseThrow().id();
    }

    private String build(String name) {
        return agents.build(id(name));
    }

    private List<String> replaced() {
        var names = new ArrayList<String>();
        for (HostId id : agents.replaced()) {
            fleet.members.forEach((name, member) -> {
                if (member.id().equals(id)) {
                    names.add(name);
                }
            });
        }
        return names;
    }

    private AgentUpgrades.Answer begin(String... hosts) throws InterruptedException {
        return upgrades().begin(ANNA, new Request(List.of(hosts), "", false));
    }

    private AgentUpgrades.View ended() {
        await().atMost(Duration.ofSeconds(60))
                .until(() ->
                        upgrades()
                                .newest()
                                .filter(view -> view.upgrade().state().ended())
                                .isPresent());
        return upgrades().newest().orElseThrow();
    }

    private HostUpgrade of(String name) {
        return upgrades().newest().orElseThrow().hosts().stream()
                .filter(host -> host.work().hostId().equals(id(name).value()))
                .findFirst()
                .orElseThrow();
    }

    private List<String> causes() {
        return upgrades().newest().orElseThrow().upgrade().causes().stream()
                .map(Blocker::cause)
                .toList();
    }

    @Test
    void aWholeFleetGetsTheBuildInOrder() throws Exception {
        begin();
        assertThat(ended().upgrade().state()).isEqualTo(OperationState.DONE);
        assertThat(replaced()).containsExactly("free", "w1", "w2", "s1", "e1");
        assertThat(fleet.members.keySet())
                .allSatisfy(name -> assertThat(build(name)).isEqualTo(NEXT.build()));
        assertThat(begin()).isInstanceOf(AgentUpgrades.NothingToDo.class);
        assertThat(events.since(Instant.EPOCH)).hasSize(5);
    }

    @Test
    void theFirstHostThatGoesBackEndsItAndTheOthersAreUntouched() throws Exception {
        for (Behaviour bad :
                List.of(
                        Behaviour.FAILS,
                        Behaviour.SILENT,
                        Behaviour.WRONG_VERSION,
                        Behaviour.SICK)) {
            agents.behave(NEXT.build(), bad);
            begin();
            assertThat(ended().upgrade().state()).as("%s", bad).isEqualTo(OperationState.FAILED);
            assertThat(of("free").state()).as("%s", bad).isEqualTo(HostUpgrade.State.RETURNED);
            assertThat(of("free").step().logLines()).containsExactly("its last words");
            assertThat(of("w1").state()).isEqualTo(HostUpgrade.State.WAITING);
            assertThat(fleet.members.keySet())
                    .allSatisfy(name -> assertThat(build(name)).isEqualTo(OLD));
        }
        assertThat(replaced()).containsOnly("free");
        assertThat(causes().getFirst()).contains("etcd/etcd-health");
    }

    @Test
    void whyAVersionWasNotKeptIsTold() throws Exception {
        agents.behave(NEXT.build(), Behaviour.WRONG_VERSION);
        begin("w1");
        ended();
        assertThat(causes().getFirst()).contains("the agent reports version 9.9.9, expected 0.2.0");
    }

    @Test
    void hostsThatAreThroughStayWhenALaterOneGoesBack() throws Exception {
        begin("w1");
        ended();
        agents.behave(NEXT.build(), Behaviour.FAILS);
        begin();
        ended();
        assertThat(build("w1")).isEqualTo(NEXT.build());
        agents.behave(NEXT.build(), Behaviour.GOOD);
        begin();
        assertThat(ended().upgrade().state()).isEqualTo(OperationState.DONE);
        assertThat(replaced()).containsExactly("w1", "free", "free", "w2", "s1", "e1");
    }

    @Test
    void aHostThatIsAwayIsLeftOutAndTold() throws Exception {
        agents.connected(id("w1"), false);
        begin();
        assertThat(ended().upgrade().state()).isEqualTo(OperationState.INCOMPLETE);
        assertThat(build("w1")).isEqualTo(OLD);
        assertThat(build("e1")).isEqualTo(NEXT.build());
        assertThat(upgrades().newest().orElseThrow().upgrade().causes().getFirst().host())
                .isEqualTo("c/w1");
    }

    @Test
    void aHostThatCannotHoldsUpNobodyElseUnlessItWasMeantByName() throws Exception {
        agents.arch(id("w1"), "zzz");

        assertThat(begin("w1")).isInstanceOf(AgentUpgrades.Refused.class);

        begin();
        assertThat(ended().upgrade().state()).isEqualTo(OperationState.INCOMPLETE);
        assertThat(replaced()).containsExactly("free", "w2", "s1", "e1");
        assertThat(causes())
                .singleElement()
                .asString()
                .contains(
                        "the controller has no agent package of version 0.2.0 for the host's"
                                + " architecture zzz");
    }

    @Test
    void aHostWithAStepInHandIsAskedAgainLater() throws Exception {
        agents.busy(id("w1"), Duration.ofSeconds(40));
        begin("w1");
        assertThat(ended().upgrade().state()).isEqualTo(OperationState.DONE);
        assertThat(build("w1")).isEqualTo(NEXT.build());
    }

    @Test
    void anAgentThatDoesNotAnswerIsToldAndEndsIt() throws Exception {
        agents.deaf(id("w1"));
        begin("w1");
        assertThat(ended().upgrade().state()).isEqualTo(OperationState.FAILED);
        assertThat(causes().getFirst()).contains("does not respond");
    }

    @Test
    void anAgentThatSaysSomethingNewForEverEndsIt() throws Exception {
        agents.talksForEver(id("w1"));
        begin("w1");
        await().until(() -> of("w1").step().detail().startsWith("still at it"));
        upgrades().cancel(ANNA);
        timer.sleep(AgentSwitch.DEADLINE);
        assertThat(ended().upgrade().state()).isEqualTo(OperationState.CANCELLED);
        assertThat(of("w1").state()).isEqualTo(HostUpgrade.State.LOST);
        assertThat(of("w1").step().detail()).contains("45 minutes; last status: still at it");
    }

    @Test
    void theEndOfAnUpgradeThatTheStoreDoesNotTakeIsStoredLater() throws Exception {
        fleet.operation = Optional.of("op-1");
        begin("w1");
        await().until(() -> upgrades().newest().orElseThrow().waitsFor().contains("op-1"));
        store.refused.set(20);
        fleet.broken = true;
        assertThat(ended().upgrade().state()).isEqualTo(OperationState.FAILED);
        assertThat(causes().getFirst())
                .contains("internal error in the controller")
                .contains("broken fleet");
        assertThat(store.refused.get()).isNegative();
    }

    @Test
    void nothingBeginsWhileAnOperationRunsOnTheCluster() throws Exception {
        fleet.operation = Optional.of("op-1");
        begin();
        await().until(() -> upgrades().newest().orElseThrow().waitsFor().contains("op-1"));
        assertThat(replaced()).containsExactly("free");
        fleet.operation = Optional.empty();
        assertThat(ended().upgrade().state()).isEqualTo(OperationState.DONE);
    }

    @Test
    void nothingBeginsWhileAClusterIsWorseThanAsItBegan() throws Exception {
        begin("w1", "w2", "s1");
        await().until(() -> !replaced().isEmpty());
        fleet.condition = degraded();
        assertThat(ended().upgrade().state()).isEqualTo(OperationState.FAILED);
        assertThat(replaced()).containsExactly("w1");
        assertThat(causes().getFirst()).contains("cluster c is now degraded").contains("readyz");
    }

    @Test
    void filesThatTheNewVersionRendersDifferentlyDoNotStopTheUpgrade() throws Exception {
        begin("w1", "w2", "s1");
        await().until(() -> !replaced().isEmpty());
        fleet.condition = TestReadings.of(Specs.HA).notAsApplied("w1", "unit file").condition();
        assertThat(ended().upgrade().state()).isEqualTo(OperationState.DONE);
    }

    private static ClusterCondition degraded() {
        return TestReadings.of(Specs.HA)
                .failed("s1", Role.CONTROL_PLANE, "readyz", "503")
                .condition();
    }

    @Test
    void aClusterThatLacksOnlyACniIsNoReasonToWait() throws Exception {
        begin("w1", "w2");
        await().until(() -> !replaced().isEmpty());
        fleet.condition = TestReadings.of(Specs.HA).waitingForCni("w1", Role.WORKER).condition();
        assertThat(ended().upgrade().state()).isEqualTo(OperationState.DONE);
    }

    @Test
    void aClusterThatWasDegradedBeforeIsNoReasonToWait() throws Exception {
        fleet.condition = degraded();
        begin("w1");
        assertThat(ended().upgrade().state()).isEqualTo(OperationState.DONE);
    }

    @Test
    void aRestartedControllerGoesOnWhereHostsAre() throws Exception {
        begin();
        await().until(() -> replaced().size() == 2);
        engine().close();
        assertThat(upgrades().newest().orElseThrow().upgrade().state())
                .isEqualTo(OperationState.RUNNING);
        made = begun(2);
        engine().resumeAll();
        assertThat(ended().upgrade().state()).isEqualTo(OperationState.DONE);
        assertThat(replaced()).containsExactly("free", "w1", "w2", "s1", "e1");
    }

    @Test
    void aBuildThatNobodyCouldKeepWhileTheControllerWasAwayIsTriedAgain() throws Exception {
        begin("w1");
        await().until(() -> replaced().size() == 1);
        engine().close();
        timer.sleep(Duration.ofMinutes(5));
        assertThat(build("w1")).isEqualTo(OLD);
        made = begun(2);
        engine().resumeAll();
        assertThat(ended().upgrade().state()).isEqualTo(OperationState.DONE);
        assertThat(replaced()).containsExactly("w1", "w1");
        assertThat(build("w1")).isEqualTo(NEXT.build());
    }

    @Test
    void aCancelledUpgradeEndsAfterWhatHasBegun() throws Exception {
        begin();
        await().until(() -> replaced().size() == 1);
        upgrades().cancel(ANNA);
        assertThat(ended().upgrade().state()).isEqualTo(OperationState.CANCELLED);
        assertThat(build("free")).isEqualTo(NEXT.build());
        assertThat(replaced()).containsExactly("free");
    }

    private void restart() throws Exception {
        engine().close();
        made = begun(2);
        engine().resumeAll();
    }

    @Test
    void aCancellationSurvivesARestartAndTheStartedHostFinishes() throws Exception {
        begin();
        await().until(() -> replaced().size() == 1);
        engine().close();
        upgrades().cancel(ANNA);
        restart();
        assertThat(ended().upgrade().state()).isEqualTo(OperationState.CANCELLED);
        assertThat(of("free").state()).isEqualTo(HostUpgrade.State.DONE);
        assertThat(of("w1").state()).isEqualTo(HostUpgrade.State.WAITING);
        assertThat(of("w1").step().detail()).isEmpty();
        assertThat(replaced()).containsExactly("free");
    }

    @Test
    void theAuditLogNamesTheUpgradeAndTheOperatorWhoCancelledIt() throws Exception {
        fleet.operation = Optional.of("op-1");
        begin("w1");
        upgrades().cancel(ANNA);
        ended();
        assertThat(store.list("audit/"))
                .map(row -> JsonMapper.shared().readTree(row.content()).toString())
                .satisfiesExactly(
                        it -> assertThat(it).contains("Agents/Upgrade", ANNA.name()),
                        it -> assertThat(it).contains("agent-upgrade.cancelling", ANNA.name()),
                        it -> assertThat(it).contains("agent-upgrade.cancelled"))
                .allMatch(it -> it.contains("agent-upgrade/u1"));
    }

    @Test
    void anUpgradeIsNotListedAmongTheOperationsOfClusters() throws Exception {
        begin("w1");
        var upgrade = ended().upgrade();
        var stored = new StoredOperations(changes, store);
        assertThat(stored.all()).containsExactly(upgrade);
        assertThat(stored.list("", 10)).isEmpty();
        assertThat(upgrade.isOn(_ -> true)).isFalse();
    }

    @Test
    void aFailedBatchFinishesItsHostsAndNoLaterBatchStarts() throws Exception {
        for (int i = 0; i < 15; i++) {
            host("x" + i, "c", Role.WORKER);
        }
        agents.deaf(id("w2"));
        begin();
        assertThat(ended().upgrade().state()).isEqualTo(OperationState.FAILED);
        assertThat(of("x0").work().batch()).isEqualTo(of("w2").work().batch());
        assertThat(of("x0").state()).isEqualTo(HostUpgrade.State.DONE);
        assertThat(replaced()).containsExactly("free", "w1", "x0");
        assertThat(causes()).singleElement().asString().contains("does not respond");
    }

    @Test
    void aSecondOneDoesNotBeginBesideIt() throws Exception {
        begin("w1");
        assertThat(upgrades().begin(ANNA, new Request(List.of(), "0.1.0", false)))
                .isInstanceOf(AgentUpgrades.Refused.class);
        assertThat(begin("w1"))
                .as("the same is watched")
                .isInstanceOf(AgentUpgrades.Accepted.class);
        assertThat(begin("w2")).as("of other hosts").isInstanceOf(AgentUpgrades.Refused.class);
        assertThat(upgrades().begin(ANNA, new Request(List.of("w1"), "", true)))
                .as("also to what did not stand its trial")
                .isInstanceOf(AgentUpgrades.Refused.class);
        ended();
        assertThat(upgrades().newest().orElseThrow().hosts()).hasSize(1);
    }

    @Test
    void whatIsOnTrialIsNotThereYet() throws Exception {
        agents.behave(NEXT.build(), Behaviour.SICK);
        begin("w1");
        await().until(() ->
                agents.agent(id("w1")).filter(AgentBuilds.RunningAgent::onTrial).isPresent());
        assertThat(begin("w1")).isInstanceOf(AgentUpgrades.Accepted.class);
        ended();
    }

    @Test
    void theOneThatRunsIsKnownWhateverTheClockSaidBefore() throws Exception {
        begin("w1");
        var ofTomorrow = ended().upgrade();
        changes.make(
                new Change(ANNA, "test", "agent-upgrade", ""),
                transaction -> {
                    transaction.remove(StoredOperations.OPERATIONS, ofTomorrow.id());
                    transaction.put(StoredOperations.OPERATIONS, "z", ofTomorrow);
                    return ofTomorrow;
                });
        begin("w2");
        engine().close();
        made = begun(2);
        assertThat(begin("s1")).isInstanceOf(AgentUpgrades.Refused.class);
    }

    @Test
    void theControllerComesFirstAndNobodyFallsTwoVersionsBack() throws Exception {
        for (var each :
                Map.of(
                                "0.3.0",
                                "the controller first",
                                "0.0.9",
                                "cannot manage hosts with an agent this old")
                        .entrySet()) {
            TestPackage.amd64(each.getKey(), "x").write(directory.resolve("own"));
            var answer = upgrades().begin(ANNA, new Request(List.of(), each.getKey(), false));
            assertThat(answer)
                    .isInstanceOfSatisfying(
                            AgentUpgrades.Refused.class,
                            refused ->
                                    assertThat(refused.why().getFirst().remedy())
                                            .contains(each.getValue()));
        }
        assertThat(upgrades().newest()).isEmpty();
    }

    @Test
    void onlyTheHostThatWasOrderedToMayFetchTheArchive() throws Exception {
        agents.busy(id("w1"), Duration.ofMinutes(10));
        begin("w1");
        String sha256 = of("w1").work().target().sha256();
        await().until(() -> upgrades().mayFetch(id("w1"), sha256));
        assertThat(upgrades().mayFetch(id("w2"), sha256)).isFalse();
        assertThat(upgrades().mayFetch(id("w1"), "0".repeat(64))).isFalse();
        upgrades().cancel(ANNA);
        ended();
        assertThat(upgrades().mayFetch(id("w1"), sha256)).isFalse();
    }
}
