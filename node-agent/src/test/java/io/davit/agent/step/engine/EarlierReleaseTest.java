package io.davit.agent.step.engine;

import static io.davit.agent.step.engine.EngineHarness.prepare;
import static io.davit.agent.step.engine.EngineHarness.step;
import static io.davit.agent.step.engine.EngineHarness.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.davit.agent.journal.Journal;
import io.davit.agent.journal.Ledger;
import io.davit.agent.journal.LedgerStore;
import io.davit.agent.json.Json;
import io.davit.agent.profile.Catalogue;
import io.davit.agent.profile.Unit;
import io.davit.agent.system.KubeNode;
import io.davit.common.Releases;
import io.davit.proto.agent.v1.DesiredState;
import io.davit.proto.agent.v1.EnsureService;
import io.davit.proto.agent.v1.Outcome;
import io.davit.proto.agent.v1.Step;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Today's agent on a host where the agent of a release has worked. */
final class EarlierReleaseTest {

    private static final String UNIT = "k3s-agent";
    private static final String UNIT_FILE = "/etc/systemd/system/k3s-agent.service";
    private static final String DROP_INS = "/etc/rancher/k3s/config.yaml.d/";
    private static final String OLD_LABELS = DROP_INS + "50-davit-marks.yaml";
    private static final String NEW_LABELS = DROP_INS + "50-davit-labels-and-taints.yaml";

    @TempDir private Path directory;

    private static Path fixture(String release, String name) {
        return Releases.file(release, "lab/" + name);
    }

    private static Step service() {
        return step("worker", "service")
                .setEnsureService(
                        EnsureService.newBuilder()
                                .setUnit(UNIT)
                                .setDesired(DesiredState.DESIRED_STATE_RUNNING))
                .build();
    }

    private EngineHarness workerWithUnitFileOf(String release) throws Exception {
        var harness = new EngineHarness(directory);
        byte[] program = "k3s".getBytes(StandardCharsets.UTF_8);
        String config = Files.readString(fixture(release, "w1-config.yaml"));
        String token = "K10" + "a".repeat(64) + "::node:" + "b".repeat(64) + "\n";
        assertThat(
                        harness.run(
                                prepare("worker"),
                                harness.artifact("worker", "k3s", "v1.34.1+k3s1", program, "k3s"),
                                write("worker", "worker.config", config, ""),
                                write("worker", "worker.token", token, ""),
                                service()))
                .allMatch(Outcome::hasChanged);
        harness.host.write(UNIT_FILE, Files.readString(fixture(release, "k3s-agent.service")));
        return harness;
    }

    private static void assertUpdatesWithoutARestart(EngineHarness harness) throws Exception {
        String invocation = harness.host.systemd().unit(UNIT).invocationId();

        assertThat(harness.one(service())).matches(it -> it.hasChanged() || it.hasUnchanged());

        assertThat(harness.one(service())).matches(Outcome::hasUnchanged);
        assertThat(harness.host.systemd().unit(UNIT).invocationId()).isEqualTo(invocation);
    }

    @ParameterizedTest
    @MethodSource(Releases.ALL)
    void aServiceThatTheOldAgentStartedIsNotRestarted(String release) throws Exception {
        Ledger old = LedgerStore.open(fixture(release, "w1-ledger")).ledger();
        try (var harness = workerWithUnitFileOf(release)) {
            var entry = harness.ledger().ledger().units().getOrDefault(UNIT, none());
            var inputs = new TreeMap<>(entry.startedWith());
            inputs.put(
                    "template",
                    old.units().getOrDefault(UNIT, none()).startedWith().get("template"));
            harness.ledger()
                    .change(it -> it.withUnit(UNIT, entry.started(entry.invocation(), inputs)));

            assertUpdatesWithoutARestart(harness);
        }
    }

    private static Ledger.UnitEntry none() {
        return Ledger.UnitEntry.stopped("", Map.of());
    }

    @ParameterizedTest
    @MethodSource(Releases.ALL)
    void aServiceThatStartedAtBootIsNotRestarted(String release) throws Exception {
        try (var harness = workerWithUnitFileOf(release)) {
            harness.host
                    .systemd()
                    .restartByHand(UNIT, harness.host.changed(UNIT_FILE).plusNanos(1));

            assertUpdatesWithoutARestart(harness);
        }
    }

    @ParameterizedTest
    @MethodSource(Releases.ALL)
    void theUnitFilesOfTheReleaseAreKnown(String release) throws IOException {
        var units =
                Catalogue.compiledIn().profiles().stream()
                        .flatMap(profile -> profile.units().stream())
                        .filter(unit -> Files.exists(fixture(release, unit.serviceName())))
                        .toList();
        assertThat(units).hasSize(4);
        for (Unit unit : units) {
            Map<String, String> parameters =
                    unit.name().equals("k3s") ? Map.of("users-anew", "true") : Map.of();
            assertThat(Stream.concat(Stream.of(unit), unit.earlierVersions().stream()))
                    .extracting(it -> it.render(parameters))
                    .contains(Files.readString(fixture(release, unit.serviceName())));
        }
    }

    @Test
    void theEtcdUnitOfTheReleasesIsKnown() {
        var etcd = Catalogue.compiledIn().profile("etcd").orElseThrow().unit("etcd").orElseThrow();

        assertThat(etcd.earlierVersions())
                .extracting(Unit::templateDigest)
                .contains("0b04c06049f079dbeae5c4d45809b66e29860a395f3b6d0c3ba2bdd4e1a5a82b");
    }

    @ParameterizedTest
    @MethodSource(Releases.ALL)
    void theJournalKeepsTheEpochAndItsId(String release) throws IOException {
        Path file = Files.copy(fixture(release, "w1-journal"), directory.resolve("journal"));

        try (var journal = Journal.open(file)) {
            assertThat(journal.epoch().number()).isEqualTo(1);
            assertThat(journal.epoch().id()).hasSize(32);
        }
    }

    @Test
    void labelsThatTheFirstReleaseSetOnANodeAreStillDavits() {
        var node = Json.read("{\"metadata\":{\"annotations\":{\"davit.io/marks\":\"disk=ssd;\"}}}");

        assertThat(KubeNode.owned(node).labels()).containsExactly(Map.entry("disk", "ssd"));
    }

    @Test
    void theLabelsFileOfTheFirstReleaseIsRenamed() throws IOException {
        try (var harness = new EngineHarness(directory)) {
            harness.host.write(OLD_LABELS, "node-label: [disk=ssd]\n");
            harness.restart();
            assertThat(harness.host.exists(NEW_LABELS)).as("Davit did not write it").isFalse();
            Ledger old = LedgerStore.open(fixture("6719f907", "w1-ledger")).ledger();
            harness.ledger().change(_ -> old);

            harness.restart();

            assertThat(harness.host.read(NEW_LABELS)).isEqualTo("node-label: [disk=ssd]\n");
            assertThat(harness.host.exists(OLD_LABELS)).isFalse();
            assertThat(harness.ledger().ledger().claimants(NEW_LABELS)).containsExactly("worker");
            assertThat(harness.ledger().ledger().owns(OLD_LABELS)).isFalse();
        }
    }
}
