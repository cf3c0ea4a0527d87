package io.davit.cli.view;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Shortens JSON log lines, such as etcd's, to their time, level, message and error. */
final class LogLines {

    /** Fields are matched one by one, because agents truncate long lines. */
    private static final Pattern FIELD =
            Pattern.compile(
                    "[{,]\\s*\"(ts|time|level|msg|error)\"\\s*:\\s*"
                            + "(?:\"((?:[^\"\\\\]++|\\\\.)*+)|(\\d{1,10})[.,}])");

    private record Entry(String time, String text) {}

    private LogLines() {}

    /** Returns the summary of a JSON line, or any other line unchanged. */
    static String summary(String line) {
        Entry entry = parse(line);
        return entry.time() + entry.text();
    }

    /** Summarises the lines. Consecutive lines that differ only in their time become one. */
    static List<String> summaries(List<String> lines) {
        List<Entry> entries = lines.stream().map(LogLines::parse).toList();
        var summaries = new ArrayList<String>();
        int repeats = 0;
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            repeats++;
            if (i + 1 == entries.size() || !entries.get(i + 1).text().equals(entry.text())) {
                String count = repeats == 1 ? "" : " (" + repeats + " times)";
                summaries.add(entry.time() + entry.text() + count);
                repeats = 0;
            }
        }
        return summaries;
    }

    private static Entry parse(String line) {
        int brace = line.indexOf("{\"");
        Map<String, String> fields = brace < 0 ? Map.of() : fields(line.substring(brace));
        if (!fields.containsKey("msg") || !fields.containsKey("level")) {
            return new Entry("", line);
        }
        String time = fields.getOrDefault("ts", fields.getOrDefault("time", ""));
        String error = fields.containsKey("error") ? ": " + fields.get("error") : "";
        return new Entry(
                time.isEmpty() ? "" : time.replaceFirst("\\.\\d+", "") + " ",
                fields.get("level") + " " + fields.get("msg") + error);
    }

    private static Map<String, String> fields(String json) {
        var fields = new HashMap<String, String>();
        var field = FIELD.matcher(json);
        while (field.find()) {
            String value =
                    field.group(2) != null
                            ? field.group(2).replaceAll("\\\\([\"\\\\/])", "$1")
                            : Instant.ofEpochSecond(Long.parseLong(field.group(3))).toString();
            fields.putIfAbsent(field.group(1), value);
        }
        return fields;
    }
}
