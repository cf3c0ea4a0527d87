package io.davit.controller.state.migration;

import io.davit.common.Resources;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The two forms of state format 1. Two releases wrote different documents under the same format
 * number, so the form is recognized by the tables and their top-level fields.
 */
enum Format1 {
    /** Written by release 6719f907. */
    A("format-1a.txt"),
    /** Written by release 147a85a3. */
    B("format-1b.txt");

    private final String resource;

    Format1(String resource) {
        this.resource = resource;
    }

    /**
     * Returns the form of a state.
     *
     * @throws UnknownFormatException if any document does not have that form
     */
    static Format1 of(Documents state) {
        // davit init writes an audit row, so every state has this document.
        boolean first = state.find("audit-head", "head").filter(it -> it.has("seq")).isPresent();
        Format1 form = first ? A : B;
        form.check(state);
        return form;
    }

    private void check(Documents state) {
        Map<String, Set<String>> fields = fieldsByTable();
        for (String table : state.tables()) {
            Set<String> expected = fields.get(table);
            if (expected == null) {
                throw new UnknownFormatException("it has an unknown table \"" + table + "\"");
            }
            state.forEach(
                    table,
                    (id, content) -> {
                        var found = new TreeSet<>(content.propertyNames());
                        if (!found.equals(expected)) {
                            throw new UnknownFormatException(
                                    "document %s/%s has the fields %s, expected %s"
                                            .formatted(table, id, found, expected));
                        }
                    });
        }
    }

    /** Reads the resource, which has one line {@code TABLE FIELD...} for each table. */
    private Map<String, Set<String>> fieldsByTable() {

        var fields = new HashMap<String, Set<String>>();
        for (String line : Resources.text(Format1.class, resource).split("\n")) {
            List<String> words = List.of(line.split(" "));
            fields.put(words.getFirst(), new TreeSet<>(words.subList(1, words.size())));
        }
        return fields;
    }
}
