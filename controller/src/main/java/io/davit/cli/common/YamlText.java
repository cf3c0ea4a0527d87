package io.davit.cli.common;

import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Converts JSON to a YAML document that YAML 1.1 and 1.2 parsers read alike. A string is unquoted
 * only if no parser can take it for another type, and it never contains raw control characters.
 */
final class YamlText {

    private static final Pattern PLAIN = Pattern.compile("[A-Za-z/][A-Za-z0-9 _./+@()-]*+(?<! )");
    private static final Set<String> KEYWORDS =
            Set.of("y", "n", "yes", "no", "on", "off", "true", "false", "null");

    private YamlText() {}

    /** The document starts with a marker, so that the output of a watch is a valid YAML stream. */
    static String of(String json) {
        var yaml = new StringBuilder("---\n");
        write(JsonMapper.shared().readTree(json), "", yaml);
        return yaml.toString();
    }

    /** Writes a value at the cursor, and indents all of its further lines. */
    private static void write(JsonNode node, String indent, StringBuilder yaml) {
        String margin = "";
        if (node.isEmpty()) { // a scalar, [] or {}
            yaml.append(node.isString() ? string(node.asString()) : node.toString()).append('\n');
        } else if (node.isArray()) {
            for (JsonNode item : node) {
                yaml.append(margin).append("- ");
                write(item, indent + "  ", yaml);
                margin = indent;
            }
        } else {
            for (var field : node.properties()) {
                yaml.append(margin).append(string(field.getKey())).append(':');
                yaml.append(field.getValue().isEmpty() ? " " : "\n  " + indent);
                write(field.getValue(), indent + "  ", yaml);
                margin = indent;
            }
        }
    }

    private static String string(String text) {
        if (PLAIN.matcher(text).matches() && !KEYWORDS.contains(text.toLowerCase(Locale.ROOT))) {
            return text;
        }
        var quoted = new StringBuilder("\"");
        text.codePoints().forEach(point -> quoted.append(escaped(point)));
        return quoted.append('"').toString();
    }

    private static String escaped(int point) {
        if (point == '"' || point == '\\') {
            return "\\" + (char) point;
        }
        if (point == '\n') {
            return "\\n";
        }
        return switch (Character.getType(point)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.SURROGATE,
                    Character.UNASSIGNED,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR ->
                    point > 0xFFFF ? "\\U%08x".formatted(point) : "\\u%04x".formatted(point);
            default -> Character.toString(point);
        };
    }
}
