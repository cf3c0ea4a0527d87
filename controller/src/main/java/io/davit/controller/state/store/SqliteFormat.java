package io.davit.controller.state.store;

import io.davit.common.AtomicFiles;
import io.davit.controller.state.migration.Migration;
import io.davit.controller.state.migration.UnknownFormatException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a state file to today's format, which SQLite's {@code user_version} records.
 *
 * <ol>
 *   <li>A file in a newer or unknown format is refused before anything is written.
 *   <li>A file in an older format is copied to {@code state.db.format-N}.
 *   <li>All migrations run in one transaction, so a crash leaves the old format.
 * </ol>
 */
final class SqliteFormat {

    private static final Logger LOG = LoggerFactory.getLogger(SqliteFormat.class);

    private final Connection connection;
    private final Path file;
    private final List<Migration> migrations;
    private final int newest;

    SqliteFormat(Connection connection, Path file, List<Migration> migrations) {
        this.connection = connection;
        this.file = file;
        this.migrations = List.copyOf(migrations);
        this.newest = 1 + migrations.size();
    }

    /**
     * Creates the schema in an empty file or migrates an older one, and turns off auto-commit.
     *
     * @return the copy of the old state, if the file was migrated
     */
    Optional<Path> prepare() throws SQLException, IOException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("PRAGMA busy_timeout = 5000");
            int format = number(statement, "PRAGMA user_version");
            boolean empty = number(statement, "SELECT count(*) FROM sqlite_schema") == 0;
            if (!empty) {
                requireKnown(format);
            }
            Optional<Path> copy =
                    !empty && format < newest ? Optional.of(keepCopy(format)) : Optional.empty();
            statement.execute("PRAGMA journal_mode = WAL");
            statement.execute("PRAGMA synchronous = FULL");
            connection.setAutoCommit(false);
            if (empty) {
                createSchema(statement);
            } else if (copy.isPresent()) {
                migrate(statement, format);
            }
            return copy;
        } catch (UnknownFormatException e) {
            throw refusal(
                    "it was not written by a Davit release: " + e.getMessage(),
                    "Run the development build of Davit that wrote it, or restore a backup that a"
                            + " released version created");
        }
    }

    private void requireKnown(int format) {
        if (format > newest) {
            throw refusal(
                    "its format is %d, and this Davit reads formats 1 to %d"
                            .formatted(format, newest),
                    "Install the newer version of Davit again, or restore a backup from before the"
                            + " upgrade");
        }
        if (format < 1) {
            throw refusal(
                    "it is a SQLite database, but not a Davit state",
                    "Check the setting \"state\" in controller.yaml");
        }
        if (format < newest) {
            migrations.get(format - 1).check(new SqliteDocuments(connection));
        }
    }

    private StoreException refusal(String cause, String remedy) {
        return new StoreException(
                "cannot open state %s: %s. The state was not changed. %s"
                        .formatted(file, cause, remedy));
    }

    private Path keepCopy(int format) throws IOException {
        Path copy = file.resolveSibling(file.getFileName() + ".format-" + format);
        Path partial = file.resolveSibling(copy.getFileName() + ".partial");
        try {
            // SQLite accepts an empty target, and keeps its mode.
            AtomicFiles.write(partial, new byte[0], 0600);
            SqliteStore.copy(file, partial);
            try (var channel = FileChannel.open(partial, StandardOpenOption.WRITE)) {
                channel.force(true);
            }
            Files.move(partial, copy, StandardCopyOption.ATOMIC_MOVE);
            AtomicFiles.syncDirectory(copy.toAbsolutePath().resolveSibling("."));
        } catch (IOException | StoreException e) {
            throw refusal(
                    "it must be backed up to %s before its migration, and the copy failed: %s"
                            .formatted(copy, e.getMessage()),
                    "Check the free space and the permissions of that directory");
        } finally {
            Files.deleteIfExists(partial);
        }
        LOG.info(
                "migrating state from format {} to {}; the old state is in {}",
                format,
                newest,
                copy);
        return copy;
    }

    private void migrate(Statement statement, int format) throws SQLException {
        statement.execute("UPDATE revision SET last = last + 1");
        var documents = new SqliteDocuments(connection);
        migrations.subList(format - 1, migrations.size()).forEach(it -> it.apply(documents));
        commitAsNewest(statement);
    }

    private void createSchema(Statement statement) throws SQLException {
        statement.execute(
                "CREATE TABLE document (key TEXT PRIMARY KEY, revision INTEGER NOT NULL, content"
                        + " TEXT NOT NULL) WITHOUT ROWID");
        statement.execute(
                "CREATE TABLE revision (only_row INTEGER PRIMARY KEY CHECK (only_row = 1), last"
                        + " INTEGER NOT NULL)");
        statement.execute("INSERT INTO revision VALUES (1, 0)");
        commitAsNewest(statement);
    }

    private void commitAsNewest(Statement statement) throws SQLException {
        statement.execute("PRAGMA user_version = " + newest);
        connection.commit();
    }

    private static int number(Statement statement, String query) throws SQLException {
        try (ResultSet row = statement.executeQuery(query)) {
            return row.next() ? row.getInt(1) : 0;
        }
    }
}
