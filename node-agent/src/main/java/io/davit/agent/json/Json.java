package io.davit.agent.json;

import java.io.StringWriter;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.PrettyPrinter;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Reads and writes trees, as Jackson's mapper does. */
public final class Json {

    private static final JsonFactory STREAMS = new JsonFactory();
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private Json() {}

    public static ObjectNode object() {
        return NODES.objectNode();
    }

    /**
     * Reads one document.
     *
     * @return a missing node if there is nothing but white space
     * @throws JacksonException if it is no JSON, deeper than Jackson allows by itself, or more than
     *     one document
     */
    public static JsonNode read(String text) {
        try (var parser = STREAMS.createParser(ObjectReadContext.empty(), text)) {
            return document(parser);
        }
    }

    /** The same from UTF-8. */
    public static JsonNode read(byte[] text) {
        try (var parser = STREAMS.createParser(ObjectReadContext.empty(), text)) {
            return document(parser);
        }
    }

    private static JsonNode document(JsonParser parser) {
        if (parser.nextToken() == null) {
            return NODES.missingNode();
        }
        JsonNode node = node(parser);
        if (parser.nextToken() != null) {
            throw new StreamReadException(parser, "unexpected text after the end of the value");
        }
        return node;
    }

    /** From the token that the parser is at, to the last one of the same value. */
    private static JsonNode node(JsonParser parser) {
        return switch (parser.currentToken()) {
            case START_OBJECT -> {
                ObjectNode object = NODES.objectNode();
                while (parser.nextToken() != JsonToken.END_OBJECT) {
                    String name = parser.currentName();
                    parser.nextToken();
                    object.set(name, node(parser));
                }
                yield object;
            }
            case START_ARRAY -> {
                ArrayNode array = NODES.arrayNode();
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    array.add(node(parser));
                }
                yield array;
            }
            case VALUE_STRING -> NODES.stringNode(parser.getString());
            case VALUE_NUMBER_INT ->
                    switch (parser.getNumberType()) {
                        case INT -> NODES.numberNode(parser.getIntValue());
                        case LONG -> NODES.numberNode(parser.getLongValue());
                        default -> NODES.numberNode(parser.getBigIntegerValue());
                    };
            case VALUE_NUMBER_FLOAT -> NODES.numberNode(parser.getDoubleValue());
            case VALUE_TRUE -> NODES.booleanNode(true);
            case VALUE_FALSE -> NODES.booleanNode(false);
            case VALUE_NULL -> NODES.nullNode();
            default -> throw new StreamReadException(parser, "expected a value");
        };
    }

    /** In one line, without spaces. */
    public static String write(JsonNode node) {
        return write(node, ObjectWriteContext.empty());
    }

    /** For people: a member a line. */
    public static String indented(JsonNode node) {
        return write(node, new Indented());
    }

    private static String write(JsonNode node, ObjectWriteContext how) {
        var text = new StringWriter();
        try (var generator = STREAMS.createGenerator(how, text)) {
            write(node, generator);
        }
        return text.toString();
    }

    private static void write(JsonNode node, JsonGenerator to) {
        switch (node.getNodeType()) {
            case OBJECT -> {
                to.writeStartObject();
                for (var member : node.properties()) {
                    to.writeName(member.getKey());
                    write(member.getValue(), to);
                }
                to.writeEndObject();
            }
            case ARRAY -> {
                to.writeStartArray();
                for (JsonNode element : node) {
                    write(element, to);
                }
                to.writeEndArray();
            }
            case STRING -> to.writeString(node.stringValue());
            case NUMBER -> {
                switch (node.numberType()) {
                    case INT, LONG -> to.writeNumber(node.longValue());
                    case BIG_INTEGER -> to.writeNumber(node.bigIntegerValue());
                    default -> to.writeNumber(node.doubleValue());
                }
            }
            case BOOLEAN -> to.writeBoolean(node.booleanValue());
            case NULL -> to.writeNull();
            default ->
                    throw new IllegalArgumentException(
                            "JSON has nothing for a node of type " + node.getNodeType());
        }
    }

    private static final class Indented extends ObjectWriteContext.Base {

        private final PrettyPrinter printer = new DefaultPrettyPrinter();

        @Override
        public PrettyPrinter getPrettyPrinter() {
            return printer;
        }

        @Override
        public boolean hasPrettyPrinter() {
            return true;
        }
    }
}
