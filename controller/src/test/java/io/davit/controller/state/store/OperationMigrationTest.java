package io.davit.controller.state.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.Releases;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.plan.step.AgentWork.Disposal;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.plan.step.LeastVersions;
import io.davit.controller.plan.step.Restored;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Migrates an operation of each mode that a release with state format 1 could store. */
class OperationMigrationTest {

    private static final String FIRST = "6719f907";
    private static final String SECOND = "147a85a3";

    /** For each release, the approval of an apply that selects no other mode. */
    private static final Map<String, String> APPLY =
            Map.of(
                    FIRST,
                    """
                    {"downtime": true, "forceDrain": false, "unreachable": ["w2"], "takeDown": null,
                     "only": [], "agentToken": 2, "snapshot": null}
                    """,
                    SECOND,
                    """
                    {"allowDowntime": true, "forceDrain": false, "unreachableHosts": ["w2"],
                     "takeDown": null, "onlyHosts": [], "snapshot": null, "certificatesOnly": false,
                     "leastVersions": {"agentToken": 2, "serverCredentials": 0},
                     "restore": null, "reboot": null}
                    """);

    /** An apply of a release in which these fields select another mode. */
    record Mode(String release, String fields, Intent intent) {}

    static Stream<Mode> modes() {
        var workers = new Intent.ChangeWorkers(Set.of("w1"));
        var keep = new Intent.TakeDown(Disposal.KEEP);
        var destroy = new Intent.TakeDown(Disposal.DESTROY);
        var snapshot = new Intent.Snapshot("daily", "e1");
        String taken = "'snapshot': {'name': 'daily', 'host': 'e1'}";
        return Stream.of(
                new Mode(FIRST, "", new Intent.Apply()),
                new Mode(FIRST, "'only': ['w1']", workers),
                new Mode(FIRST, "'takeDown': 'KEEP'", keep),
                new Mode(FIRST, "'takeDown': 'DESTROY'", destroy),
                new Mode(FIRST, "'only': ['e1'], " + taken, snapshot),
                new Mode(SECOND, "", new Intent.Apply()),
                new Mode(SECOND, "'onlyHosts': ['w1']", workers),
                new Mode(SECOND, "'takeDown': 'KEEP'", keep),
                new Mode(SECOND, "'takeDown': 'DESTROY'", destroy),
                new Mode(SECOND, "'onlyHosts': ['e1'], " + taken, snapshot),
                new Mode(SECOND, "'certificatesOnly': true", new Intent.RenewCertificates()),
                new Mode(
                        SECOND,
                        "'reboot': {'boots': {'w1': 'boot-0'}}",
                        new Intent.Reboot(Map.of("w1", "boot-0"))),
                new Mode(
                        SECOND,
                        """
                        'restore': {'name': 'daily', 'takenAt': '1970-01-01T00:00:00Z',
                          'sha256': 'f94e', 'sizeBytes': 7, 'revisions': 100, 'joined': {},
                          'after': {'times': 1, 'revision': 141, 'serverToken': 3}, 'off': ['s2']}
                        """,
                        new Intent.Restore(
                                "daily",
                                Instant.EPOCH,
                                "f94e",
                                7,
                                100,
                                new Restored(1, 141, 3),
                                Map.of(),
                                Set.of("s2"))));
    }

    @ParameterizedTest
    @MethodSource("modes")
    void theModeBecomesAnIntentAndTheAcceptedRisksStay(Mode mode, @TempDir Path directory)
            throws Exception {
        var json = new Json();
        var documents = StateFiles.documents(Releases.file(mode.release(), "stored"));
        var example = documents.tailMap("operation/").firstEntry();
        var approval = json.tree(Objects.requireNonNull(APPLY.get(mode.release())), "apply");
        approval.setAll(json.tree("{" + mode.fields().replace('\'', '"') + "}", "mode"));
        var operation = json.tree(example.getValue(), example.getKey());
        operation.set(mode.release().equals(FIRST) ? "consent" : "approval", approval);
        documents.put(example.getKey(), operation.toString());
        Path file = StateFiles.write(directory.resolve("state.db"), 1, documents);

        SqliteStore.open(file).close();

        String migrated = Objects.requireNonNull(StateFiles.read(file).get(example.getKey()));
        boolean erases = mode.fields().contains("DESTROY");
        assertThat(json.read(migrated, OperationRecord.class, "operation").approval())
                .isEqualTo(
                        new Approval(
                                mode.intent(),
                                true,
                                false,
                                erases,
                                Set.of("w2"),
                                new LeastVersions(2, 0)));
    }
}
