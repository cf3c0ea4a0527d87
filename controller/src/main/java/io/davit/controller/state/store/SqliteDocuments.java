package io.davit.controller.state.store;

import io.davit.controller.state.migration.Documents;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import tools.jackson.databind.node.ObjectNode;

/** Gives migrations access to a SQLite file, inside the connection's open transaction. */
final class SqliteDocuments implements Documents {

    private static final int PAGE_SIZE = 200;

    private final Connection connection;
    private final Json json = new Json();

    SqliteDocuments(Connection connection) {
        this.connection = connection;
    }

    private record Row(String key, String content) {}

    @Override
    public SortedSet<String> tables() {
        var tables = new TreeSet<String>();
        run("SELECT DISTINCT substr(key, 1, instr(key, '/') - 1), '' FROM document")
                .forEach(row -> tables.add(row.key()));
        return tables;
    }

    @Override
    public Optional<ObjectNode> find(String table, String id) {
        return run("SELECT key, content FROM document WHERE key = ?", table + "/" + id).stream()
                .map(row -> json.tree(row.content(), row.key()))
                .findFirst();
    }

    @Override
    public void forEach(String table, BiConsumer<String, ObjectNode> reader) {
        String prefix = table + "/";
        List<Row> page = page(prefix, prefix);
        while (!page.isEmpty()) {
            for (Row row : page) {
                reader.accept(
                        row.key().substring(prefix.length()), json.tree(row.content(), row.key()));
            }
            page = page(prefix, page.getLast().key());
        }
    }

    private List<Row> page(String prefix, String afterKey) {
        return run(
                "SELECT key, content FROM document WHERE key > ? AND key < ? ORDER BY key LIMIT ?",
                afterKey,
                DocumentKeys.after(prefix),
                PAGE_SIZE);
    }

    @Override
    public void put(String table, String id, ObjectNode content) {
        run(
                "INSERT OR REPLACE INTO document SELECT ?, last, ? FROM revision",
                table + "/" + id,
                json.write(content));
    }

    @Override
    public void remove(String table, String id) {
        run("DELETE FROM document WHERE key = ?", table + "/" + id);
    }

    @Override
    public void renameTable(String from, String to) {
        run(
                "UPDATE document SET key = ? || substr(key, ?) WHERE key > ? AND key < ?",
                to,
                from.length() + 1,
                from + "/",
                DocumentKeys.after(from + "/"));
    }

    /** Runs a statement, and returns its rows if it is a query. */
    private List<Row> run(String sql, Object... arguments) {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < arguments.length; i++) {
                statement.setObject(i + 1, arguments[i]);
            }
            var rows = new ArrayList<Row>();
            if (statement.execute()) {
                try (ResultSet found = statement.getResultSet()) {
                    while (found.next()) {
                        rows.add(new Row(found.getString(1), found.getString(2)));
                    }
                }
            }
            return rows;
        } catch (SQLException e) {
            throw new StoreException("cannot migrate the state: " + e.getMessage(), e);
        }
    }
}
