package io.davit.controller.state.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.databind.json.JsonMapper;

/** Writes state files as a controller of any format left them. */
final class StateFiles {

    private StateFiles() {}

    /** Reads a folder of {@code TABLE.json} files, and returns each document by its key. */
    static SortedMap<String, String> documents(Path folder) throws IOException {
        var documents = new TreeMap<String, String>();
        try (var files = Files.newDirectoryStream(folder, "*.json")) {
            for (Path file : files) {
                String table = String.valueOf(file.getFileName()).replace(".json", "");
                for (var it : JsonMapper.shared().readTree(Files.readString(file)).properties()) {
                    documents.put(table + "/" + it.getKey(), it.getValue().toString());
                }
            }
        }
        return documents;
    }

    static Path write(Path file, int format, Map<String, String> documents) throws SQLException {
        try (var connection = DriverManager.getConnection("jdbc:sqlite:" + file);
                var statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            statement.executeUpdate(
                    """
                    CREATE TABLE document (key TEXT PRIMARY KEY, revision INTEGER NOT NULL,
                            content TEXT NOT NULL) WITHOUT ROWID;
                    CREATE TABLE revision (only_row INTEGER PRIMARY KEY CHECK (only_row = 1),
                            last INTEGER NOT NULL);
                    INSERT INTO revision VALUES (1, 1);
                    PRAGMA user_version = %d;
                    """
                            .formatted(format));
            try (var insert =
                    connection.prepareStatement("INSERT INTO document VALUES (?, 1, ?)")) {
                for (var document : documents.entrySet()) {
                    insert.setString(1, document.getKey());
                    insert.setString(2, document.getValue());
                    insert.executeUpdate();
                }
            }
            connection.commit();
        }
        return file;
    }

    /** Returns all documents by key, without migrating the file. */
    static SortedMap<String, String> read(Path file) throws SQLException {
        var documents = new TreeMap<String, String>();
        try (var connection = DriverManager.getConnection("jdbc:sqlite:" + file);
                var statement = connection.createStatement();
                var rows = statement.executeQuery("SELECT key, content FROM document")) {
            while (rows.next()) {
                documents.put(rows.getString(1), rows.getString(2));
            }
        }
        return documents;
    }
}
