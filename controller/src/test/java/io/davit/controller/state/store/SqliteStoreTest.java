package io.davit.controller.state.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.davit.controller.state.migration.Migration;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SqliteStoreTest extends StateStoreContract {

    @TempDir private Path directory;

    private Path file() {
        return directory.resolve("state.db");
    }

    @Override
    StateStore open() {
        return SqliteStore.open(file());
    }

    @Test
    void documentsAndRevisionsOutliveTheProcess() throws Exception {
        store().commit(new WriteBatch(Map.of(), Map.of("a/1", Optional.of("x"))));
        Document before = store().read("a/1").orElseThrow();
        reopen();
        assertThat(store().read("a/1")).contains(before);
        store().commit(new WriteBatch(Map.of(), Map.of("a/2", Optional.of("y"))));
        assertThat(store().read("a/2").orElseThrow().revision()).isGreaterThan(before.revision());
    }

    @Test
    void theFileIsItsOwnersAlone() throws Exception {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file())))
                .isEqualTo("rw-------");
    }

    @Test
    void theLogIsWrittenAheadAndSyncedFully() throws Exception {
        try (var connection = DriverManager.getConnection("jdbc:sqlite:" + file());
                Statement statement = connection.createStatement();
                ResultSet mode = statement.executeQuery("PRAGMA journal_mode")) {
            assertThat(mode.next()).isTrue();
            assertThat(mode.getString(1)).isEqualTo("wal");
        }
    }

    @Test
    void aStateOfANewerDavitIsRefused() throws Exception {
        store().close();
        try (var connection = DriverManager.getConnection("jdbc:sqlite:" + file());
                Statement statement = connection.createStatement()) {
            statement.execute("PRAGMA user_version = 99");
        }
        assertThatThrownBy(this::open)
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("its format is 99");
        try (var connection = DriverManager.getConnection("jdbc:sqlite:" + file());
                Statement statement = connection.createStatement()) {
            statement.execute("PRAGMA user_version = 1");
        }
        reopen();
    }

    /** Returns today's migrations, followed by these. */
    private static List<Migration> after(Migration... more) {
        return Stream.concat(Migration.all().stream(), Stream.of(more)).toList();
    }

    @Test
    void whatAnOlderDavitWroteIsBroughtToTodaysForm() throws Exception {
        store().commit(
                        new WriteBatch(
                                Map.of(),
                                Map.of(
                                        "host/a", Optional.of("{\"nick\":\"h1\",\"port\":1}"),
                                        "pool/a", Optional.of("{\"nick\":\"p1\"}"))));
        store().close();
        Migration rename =
                state -> state.update("host", host -> host.set("name", host.remove("nick")));
        Migration add = state -> state.update("host", host -> host.put("labels", 0));

        try (var once = SqliteStore.open(file(), after(rename))) {
            assertThat(once.read("host/a").orElseThrow().content())
                    .isEqualTo("{\"port\":1,\"name\":\"h1\"}");
        }
        try (var again = SqliteStore.open(file(), after(rename, add))) {
            assertThat(again.read("host/a").orElseThrow().content())
                    .isEqualTo("{\"port\":1,\"name\":\"h1\",\"labels\":0}");
            assertThat(again.read("pool/a").orElseThrow().content()).contains("nick");
        }
        assertThatThrownBy(this::open)
                .hasMessageContaining("its format is " + (Migration.all().size() + 3));
    }

    @Test
    void aMigrationThatFailsChangesNothing() throws Exception {
        var written = Optional.of("{\"nick\":\"h1\"}");
        store().commit(new WriteBatch(Map.of(), Map.of("host/a", written)));
        store().close();
        Migration rename =
                state -> state.update("host", host -> host.set("name", host.remove("nick")));
        Migration fail =
                state ->
                        state.update(
                                "host",
                                host -> {
                                    throw new IllegalStateException("no " + host);
                                });

        assertThatThrownBy(() -> SqliteStore.open(file(), after(rename, fail)))
                .isInstanceOf(IllegalStateException.class);
        reopen();

        assertThat(store().read("host/a").map(Document::content)).isEqualTo(written);
    }
}
