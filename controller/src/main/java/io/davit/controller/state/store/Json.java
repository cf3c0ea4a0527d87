package io.davit.controller.state.store;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.davit.common.HostId;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Records to JSON text and back, strictly: an unknown, missing or doubled field is an error, since
 * a document that is half understood would be written back half.
 */
public final class Json {

    private static final int LONGEST_STRING = 8 << 20;

    /** A HostId is one text, as value and as key. */
    private abstract static class Text {

        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        Text(String unused) {}

        @JsonValue
        abstract String value();
    }

    /** One for all: it learns each type once, which takes longer than writing it. */
    private static final JsonMapper MAPPER =
            JsonMapper.builder(
                            JsonFactory.builder()
                                    .streamReadConstraints(
                                            StreamReadConstraints.builder()
                                                    .maxNestingDepth(50)
                                                    .maxStringLength(LONGEST_STRING)
                                                    .build())
                                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                                    .build())
                    .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .enable(DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY)
                    .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                    .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
                    .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
                    .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
                    // A helper such as isEmpty() is not a stored field.
                    .changeDefaultVisibility(it -> it.withIsGetterVisibility(Visibility.NONE))
                    .annotationIntrospector(new SealedTypes())
                    .addMixIn(HostId.class, Text.class)
                    .build();

    /** The value as JSON text on one line. */
    public String write(Object value) {
        return MAPPER.writeValueAsString(value);
    }

    /**
     * Reads a value of the given type.
     *
     * @throws StoreException if the text is not exactly such a value
     */
    public <T> T read(String text, Class<T> type, String where) {
        try {
            return MAPPER.readValue(text, type);
        } catch (JacksonException e) {
            throw new StoreException(
                    "cannot read %s as %s: %s"
                            .formatted(where, type.getSimpleName(), e.getOriginalMessage()),
                    e);
        }
    }

    /**
     * Parses a JSON object.
     *
     * @throws StoreException if the text is not one
     */
    public ObjectNode tree(String text, String where) {
        return read(text, ObjectNode.class, where);
    }

    /**
     * The number under {@code format}, whatever else stands there; 0 if there is none.
     *
     * @throws StoreException if the text is not JSON
     */
    public int format(String text) {
        try {
            return MAPPER.readTree(text).path("format").asInt(0);
        } catch (JacksonException e) {
            throw new StoreException("cannot read JSON: " + e.getOriginalMessage(), e);
        }
    }
}
