package io.davit.controller.state.store;

import io.davit.controller.state.migration.Migration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The store in one SQLite file: write-ahead log, synced fully at each commit. One connection, one
 * lock: one controller owns the file, and its documents are few and small.
 */
public final class SqliteStore implements StateStore {

    /** Of the store in a state directory. */
    public static final String FILE_NAME = "state.db";

    /** Of its write-ahead log beside it: what was committed and is not in the file yet. */
    public static final String LOG_NAME = FILE_NAME + "-wal";

    private static final String LIST =
            "SELECT key, revision, content FROM document WHERE key >= ? AND key < ? ORDER BY key";

    private final ReentrantLock lock = new ReentrantLock();
    private final Connection connection;
    private final Path file;
    private final Optional<Path> beforeMigration;

    private SqliteStore(Connection connection, Path file, Optional<Path> beforeMigration) {
        this.beforeMigration = beforeMigration;
        this.connection = connection;
        this.file = file;
    }

    /**
     * Opens the store, and creates the file if it does not exist. A state in an older format is
     * copied and then migrated; see {@link SqliteFormat}.
     *
     * @throws StoreException if the file cannot be opened, or its format is newer or unknown
     */
    public static SqliteStore open(Path file) {
        return open(file, Migration.all());
    }

    static SqliteStore open(Path file, List<Migration> migrations) {
        try {
            if (!Files.exists(file)) {
                // its companion files take over its mode
                Files.createFile(
                        file,
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString("rw-------")));
            }
            Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
            try {
                return new SqliteStore(
                        connection, file, new SqliteFormat(connection, file, migrations).prepare());
            } catch (SQLException | IOException | RuntimeException failure) {
                connection.close();
                throw failure;
            }
        } catch (SQLException | IOException e) {
            throw new StoreException("cannot open state " + file + ": " + e.getMessage(), e);
        }
    }

    /**
     * Copies a store as of one moment.
     *
     * @param target must be empty or not exist
     * @throws StoreException if it cannot be read or written
     */
    public static void copy(Path file, Path target) {
        try (Connection own = DriverManager.getConnection("jdbc:sqlite:" + file)) {
            try (Statement waiting = own.createStatement()) {
                waiting.execute("PRAGMA busy_timeout = 5000");
            }
            try (PreparedStatement copying = own.prepareStatement("VACUUM INTO ?")) {
                copying.setString(1, target.toString());
                copying.execute();
            }
        } catch (SQLException e) {
            throw new StoreException("cannot copy state " + file + ": " + e.getMessage(), e);
        }
    }

    /** Returns the copy of the old state, if opening this store migrated it. */
    public Optional<Path> beforeMigration() {
        return beforeMigration;
    }

    @Override
    public Optional<Document> read(String key) {
        List<Document> found =
                select("SELECT key, revision, content FROM document WHERE key = ?", List.of(key));
        return found.stream().findFirst();
    }

    @Override
    public List<Document> list(String prefix) {
        return select(LIST, List.of(prefix, DocumentKeys.after(prefix)));
    }

    @Override
    public List<Document> last(String prefix, int limit) {
        return select(
                "SELECT key, revision, content FROM document WHERE key >= ? AND key < ?"
                        + " ORDER BY key DESC LIMIT ?",
                List.of(prefix, DocumentKeys.after(prefix), limit));
    }

    @Override
    public List<Document> after(String prefix, String key, int limit) {
        return select(
                "SELECT key, revision, content FROM document WHERE key > ? AND key < ?"
                        + " ORDER BY key LIMIT ?",
                List.of(key, DocumentKeys.after(prefix), limit));
    }

    private List<Document> select(String sql, List<Object> arguments) {
        lock.lock();
        try {
            var found = query(sql, arguments);
            connection.commit();
            return found;
        } catch (SQLException e) {
            throw new StoreException("cannot read state " + file + ": " + e.getMessage(), e);
        } finally {
            lock.unlock();
        }
    }

    private List<Document> query(String sql, List<Object> arguments) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < arguments.size(); i++) {
                statement.setObject(i + 1, arguments.get(i));
            }
            var found = new ArrayList<Document>();
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    found.add(new Document(rows.getString(1), rows.getLong(2), rows.getString(3)));
                }
            }
            return List.copyOf(found);
        }
    }

    @Override
    public void commit(WriteBatch batch) throws ConflictException {
        lock.lock();
        try {
            boolean committed = false;
            try {
                for (Map.Entry<String, Long> expected : batch.expected().entrySet()) {
                    long actual = revisionOf(expected.getKey());
                    if (actual != expected.getValue()) {
                        throw new ConflictException(expected.getKey(), expected.getValue(), actual);
                    }
                }
                write(batch.writes(), nextRevision());
                connection.commit();
                committed = true;
            } finally {
                if (!committed) {
                    connection.rollback();
                }
            }
        } catch (SQLException e) {
            throw new StoreException("cannot write state " + file + ": " + e.getMessage(), e);
        } finally {
            lock.unlock();
        }
    }

    private long revisionOf(String key) throws SQLException {
        try (PreparedStatement statement =
                connection.prepareStatement("SELECT revision FROM document WHERE key = ?")) {
            statement.setString(1, key);
            try (ResultSet row = statement.executeQuery()) {
                return row.next() ? row.getLong(1) : 0;
            }
        }
    }

    private long nextRevision() throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row =
                        statement.executeQuery(
                                "UPDATE revision SET last = last + 1 RETURNING last")) {
            if (!row.next()) {
                throw new StoreException("cannot write state " + file + ": no revision row");
            }
            return row.getLong(1);
        }
    }

    private void write(Map<String, Optional<String>> writes, long revision) throws SQLException {
        try (PreparedStatement put =
                        connection.prepareStatement(
                                "INSERT OR REPLACE INTO document VALUES (?, ?, ?)");
                PreparedStatement delete =
                        connection.prepareStatement("DELETE FROM document WHERE key = ?")) {
            for (Map.Entry<String, Optional<String>> write : writes.entrySet()) {
                if (write.getValue().isPresent()) {
                    put.setString(1, write.getKey());
                    put.setLong(2, revision);
                    put.setString(3, write.getValue().get());
                    put.executeUpdate();
                } else {
                    delete.setString(1, write.getKey());
                    delete.executeUpdate();
                }
            }
        }
    }

    @Override
    public void close() {
        lock.lock();
        try {
            connection.close();
        } catch (SQLException e) {
            throw new StoreException("cannot close state " + file + ": " + e.getMessage(), e);
        } finally {
            lock.unlock();
        }
    }
}
