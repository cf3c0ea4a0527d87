package io.davit.controller.model.spec;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Writes the trees of an {@link Addon} as JSON with sorted keys, which is also valid YAML. */
public final class JsonText {
    private final List<SpecValue> parts = new ArrayList<>();
    private final StringBuilder text = new StringBuilder();
    private final boolean indented;

    private JsonText(boolean indented) {
        this.indented = indented;
    }

    /** Returns one line. A secret appears as its reference. */
    public static String compact(Object tree) {
        return joined(new JsonText(false).partsOf(tree));
    }

    /** Returns one value per line. A secret appears as its reference. */
    public static String indented(Object tree) {
        return joined(parts(tree));
    }

    /** Returns the indented text, split at the references to secrets. */
    public static List<SpecValue> parts(Object tree) {
        return new JsonText(true).partsOf(tree);
    }

    private static String joined(List<SpecValue> parts) {
        return parts.stream().map(SpecValue::toString).collect(Collectors.joining());
    }

    private List<SpecValue> partsOf(Object tree) {
        write(tree, 0);
        flush();
        return parts;
    }

    private void flush() {
        parts.add(new SpecValue.Text(text.toString()));
        text.setLength(0);
    }

    private void write(Object tree, int depth) {
        switch (tree) {
            case SpecValue.SecretReference reference -> {
                flush();
                parts.add(reference);
            }
            case Map<?, ?> map -> {
                text.append('{');
                String separator = "";
                for (var entry : new TreeMap<Object, Object>(map).entrySet()) {
                    newLine(separator, depth + 1);
                    text.append(quoted(entry.getKey().toString())).append(indented ? ": " : ":");
                    write(entry.getValue(), depth + 1);
                    separator = ",";
                }
                close('}', map.isEmpty(), depth);
            }
            case List<?> list -> {
                text.append('[');
                String separator = "";
                for (Object item : list) {
                    newLine(separator, depth + 1);
                    write(item, depth + 1);
                    separator = ",";
                }
                close(']', list.isEmpty(), depth);
            }
            case String string -> text.append(quoted(string));
            case Addon.Null _ -> text.append("null");
            default -> text.append(tree);
        }
    }

    private void newLine(String separator, int depth) {
        text.append(separator).append(indented ? "\n" + "  ".repeat(depth) : "");
    }

    private void close(char bracket, boolean empty, int depth) {
        if (!empty) {
            newLine("", depth);
        }
        text.append(bracket);
    }

    /** Characters above U+FFFF stay unescaped, because YAML has no surrogate pairs. */
    static String quoted(String string) {
        var quoted = new StringBuilder("\"");
        string.codePoints()
                .forEach(c -> {
                    if (c == '"' || c == '\\') {
                        quoted.append('\\').appendCodePoint(c);
                    } else if (c == '\n') {
                        quoted.append("\\n");
                    } else if (c < 0x20 || (c > 0x7e && c <= 0xffff)) {
                        quoted.append('\\').append("u%04x".formatted(c));
                    } else {
                        quoted.appendCodePoint(c);
                    }
                });
        return quoted.append('"').toString();
    }
}
