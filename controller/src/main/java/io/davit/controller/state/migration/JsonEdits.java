package io.davit.controller.state.migration;

import java.util.Map;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Edits of JSON trees that migrations share. */
final class JsonEdits {

    private JsonEdits() {}

    /** Renames fields; the map leads from the old name to the new one. */
    static void rename(ObjectNode object, Map<String, String> names) {
        names.forEach((from, to) -> object.set(to, take(object, from)));
    }

    /** Removes a field that must exist, and returns its value. */
    static JsonNode take(ObjectNode object, String field) {
        JsonNode value = object.remove(field);
        if (value == null) {
            throw missing(field);
        }
        return value;
    }

    /** Returns the object in a field that must exist. */
    static ObjectNode child(ObjectNode object, String field) {
        if (object.get(field) instanceof ObjectNode child) {
            return child;
        }
        throw missing(field);
    }

    /** Edits each object of an array field. */
    static void each(ObjectNode object, String field, Consumer<ObjectNode> edit) {
        object.path(field).forEach(element -> edit.accept(element.asObject()));
    }

    private static UnknownFormatException missing(String field) {
        return new UnknownFormatException("a document lacks the field \"" + field + "\"");
    }
}
