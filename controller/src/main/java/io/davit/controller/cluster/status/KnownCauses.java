package io.davit.controller.cluster.status;

import io.davit.common.Resources;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The table {@code causes.txt}: pattern, cause, remedy. */
public final class KnownCauses {

    private static final String TABLE = "causes.txt";

    private final List<Entry> entries;

    /** What is behind a text. */
    public record Cause(String cause, String remedy, boolean symptom) {}

    private record Entry(Pattern when, Cause cause) {}

    private KnownCauses(List<Entry> entries) {
        this.entries = List.copyOf(entries);
    }

    /** The table that this program was built with. */
    public static KnownCauses compiledIn() {
        return parse(Resources.text(KnownCauses.class, TABLE));
    }

    /**
     * @throws IllegalStateException naming the entry that is not whole
     */
    static KnownCauses parse(String table) {
        var entries = new ArrayList<Entry>();
        boolean symptoms = false;
        for (String block : table.split("\n\\s*\n", -1)) {
            List<String> lines = block.lines().filter(line -> !line.startsWith("#")).toList();
            if (lines.isEmpty() || lines.equals(List.of("symptoms"))) {
                symptoms |= !lines.isEmpty();
                continue;
            }
            entries.add(
                    new Entry(
                            Pattern.compile(value(lines, 0, "when"), Pattern.CASE_INSENSITIVE),
                            new Cause(
                                    value(lines, 1, "cause"),
                                    value(lines, 2, "remedy"),
                                    symptoms)));
        }
        return new KnownCauses(entries);
    }

    private static String value(List<String> lines, int at, String key) {
        if (lines.size() != 3 || !lines.get(at).matches(key + " +\\S.*")) {
            throw new IllegalStateException(
                    "expected the lines when, cause and remedy in: " + lines);
        }
        return lines.get(at).substring(key.length()).strip();
    }

    int size() {
        return entries.size();
    }

    /**
     * Returns the most specific cause. A specific cause in the log outranks a symptom in the error,
     * such as "connection refused". Otherwise the error comes first, and then the newest log line.
     *
     * @param logLines oldest first
     */
    public Optional<Cause> of(String error, List<String> logLines) {
        return Stream.concat(Stream.of(error), logLines.reversed().stream())
                .flatMap(text ->
                        entries.stream().filter(it -> it.when().matcher(text).find()).limit(1))
                .map(Entry::cause)
                .min(Comparator.comparing(Cause::symptom));
    }
}
