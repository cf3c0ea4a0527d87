package io.davit.controller.state.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.davit.common.Releases;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** What happens to a state file that is not in today's format. */
class StateFormatTest {

    private static final String HOST = "3f9a01c24be7d0586a1b2c3d4e5f6071";

    @TempDir private Path directory;

    private static Map<String, String> firstRelease() throws Exception {
        return StateFiles.documents(Releases.file("6719f907", "stored"));
    }

    private Path state(int format, Map<String, String> documents) throws Exception {
        return StateFiles.write(directory.resolve("state.db"), format, documents);
    }

    private void assertRefusedAndUntouched(Path file, String cause) throws Exception {
        byte[] before = Files.readAllBytes(file);

        assertThatThrownBy(() -> SqliteStore.open(file))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining(file.toString())
                .hasMessageContaining(cause);

        assertThat(file).hasBinaryContent(before);
        try (var files = Files.list(directory)) {
            assertThat(files.filter(Files::isRegularFile)).containsExactly(file);
        }
    }

    @Test
    void theOldStateIsCopiedBeforeItIsMigrated() throws Exception {
        Path file = state(1, firstRelease());
        Path copy = directory.resolve("state.db.format-1");

        try (var store = SqliteStore.open(file)) {
            assertThat(store.beforeMigration()).contains(copy);
        }
        try (var again = SqliteStore.open(file)) {
            assertThat(again.beforeMigration()).isEmpty();
        }

        assertThat(StateFiles.read(copy)).isEqualTo(firstRelease());
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(copy)))
                .isEqualTo("rw-------");
    }

    @Test
    void aStateThatCannotBeCopiedIsNotMigrated() throws Exception {
        Files.createDirectories(directory.resolve("state.db.format-1/in-the-way"));

        assertRefusedAndUntouched(state(1, firstRelease()), "before its migration");
    }

    @ParameterizedTest
    @CsvSource({
        "99, 'its format is 99, and this Davit reads formats 1 to '",
        "0, not a Davit state"
    })
    void anotherFormatNumberIsRefused(int format, String cause) throws Exception {
        assertRefusedAndUntouched(state(format, firstRelease()), cause);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    epoch/current | {"number":3} | it has an unknown table "epoch"
                    reign/current | {"number":3} | reign/current has the fields [number], expected [epoch]
                    """)
    void formatOneFromABuildBetweenTheReleasesIsRefused(String key, String content, String cause)
            throws Exception {
        var documents = firstRelease();
        documents.put(key, content);

        assertRefusedAndUntouched(state(1, documents), cause);
    }

    @Test
    void aFileThatIsNotADatabaseIsRefused() throws Exception {
        Path file = Files.writeString(directory.resolve("state.db"), "text\n".repeat(100));

        assertRefusedAndUntouched(file, "not a database");
    }

    @Test
    void tablesWithMoreDocumentsThanOnePageAreMigratedCompletely() throws Exception {
        var documents = firstRelease();
        for (int i = 0; i < 1_001; i++) {
            documents.put("reign/" + i, "{\"epoch\":" + i + "}");
        }

        try (var store = SqliteStore.open(state(1, documents))) {
            assertThat(store.list("reign/")).isEmpty();
            assertThat(store.list("epoch/"))
                    .hasSize(1_002)
                    .allMatch(it -> it.content().startsWith("{\"number\":"));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "epoch/example-00, /number, 7",
        "cluster/example-01, /record/etcd/kind, Bootstrapping",
        "cluster/example-01, /record/firstServer/kind, Starting",
        "cluster/example-02, /record/etcd/kind, Bootstrapped",
        "cluster/example-02, /record/firstServer/kind, Started",
        "cluster/example-02, /record/etcd/members/0/dataDirectory, incarnation-" + HOST,
        "pool-member/example-00, /hostId, " + HOST,
        "operation/example-00, /approval/leastVersions/agentToken, 2",
        "operation/example-02, /approval/intent/onlyHosts/0, only",
        "operation/example-00, /approval/unreachableHosts/0, unreachable",
        "operation/agents-example-00, /approval/intent/health/key, DOWN",
        "chosen-version/example-00, /k3sVersion, beside",
        "etcd-snapshot/example-00, /origin/serverToken, 1",
    })
    void valuesOfTheFirstReleaseKeepTheirMeaning(String key, String pointer, String expected)
            throws Exception {
        try (var store = SqliteStore.open(state(1, firstRelease()))) {
            JsonNode document =
                    JsonMapper.shared().readTree(store.read(key).orElseThrow().content());
            assertThat(document.at(pointer).asString()).isEqualTo(expected);
        }
    }
}
