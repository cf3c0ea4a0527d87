package io.davit.controller.state.migration;

import java.util.Optional;
import java.util.SortedSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import tools.jackson.databind.node.ObjectNode;

/** The documents of a state as JSON trees. A document's key is {@code TABLE/ID}. */
public interface Documents {

    /** Returns the names of the tables that have documents. */
    SortedSet<String> tables();

    /** Returns the document, or empty if it does not exist. */
    Optional<ObjectNode> find(String table, String id);

    /** Passes the id and content of each document of the table, in the order of the ids. */
    void forEach(String table, BiConsumer<String, ObjectNode> reader);

    /** Stores a document, replacing any that has this id. */
    void put(String table, String id, ObjectNode content);

    void remove(String table, String id);

    /** Moves all documents to a table with another name. */
    void renameTable(String from, String to);

    /** Edits each document of the table in place. */
    default void update(String table, Consumer<ObjectNode> edit) {
        forEach(
                table,
                (id, content) -> {
                    edit.accept(content);
                    put(table, id, content);
                });
    }
}
