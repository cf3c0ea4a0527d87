package io.davit.agent.system;

import io.davit.agent.json.Json;
import io.davit.common.Redaction;
import io.davit.proto.agent.v1.JournalEntry;
import io.davit.proto.agent.v1.JournalPage;
import io.davit.proto.agent.v1.JournalRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** Reads pages of the systemd journal with journalctl, for a fixed set of units only. */
public final class UnitJournal {

    static final int PAGE_LINES = 100;
    static final int PAGE_BYTES = 128 << 10;
    private static final int MOST_TAIL = 10_000;
    private static final int LONGEST_LINE = 4_000;
    private static final Duration DEADLINE = Duration.ofSeconds(15);
    private static final Pattern CURSOR = Pattern.compile("[a-z0-9=;]{0,256}");
    private static final String SERVICE = ".service";

    private final Processes processes;
    private final Set<String> readable;
    private final InstantSource clock;

    /** Creates a reader that refuses every unit except {@code readable}. */
    public UnitJournal(Processes processes, Collection<String> readable, InstantSource clock) {
        this.processes = processes;
        this.readable = Set.copyOf(readable);
        this.clock = clock;
    }

    /** Returns the requested page, or a page with an error. */
    public JournalPage read(JournalRequest request) throws InterruptedException {
        var page = JournalPage.newBuilder().setRequestId(request.getRequestId());
        if (request.getUnitsCount() == 0 || !readable.containsAll(request.getUnitsList())) {
            return page.setError(
                            "the agent reads only the logs of "
                                    + String.join(", ", new TreeSet<>(readable)))
                    .build();
        }
        if (!CURSOR.matcher(request.getCursor()).matches()) {
            return page.setError("the cursor is not a valid journal cursor").build();
        }
        try {
            if (request.getCursor().isEmpty()) {
                fillFirst(page, request);
            } else {
                fill(
                        page.setCursor(request.getCursor()),
                        request,
                        "--after-cursor=" + request.getCursor());
            }
            return page.build();
        } catch (IOException | JacksonException e) {
            return page.setError(Printable.line(String.valueOf(e.getMessage()), 300)).build();
        }
    }

    /**
     * Finds the first line by itself, because the result of {@code --since} together with {@code
     * --lines} differs between systemd versions.
     */
    private void fillFirst(JournalPage.Builder page, JournalRequest request)
            throws IOException, InterruptedException {
        int tail = Math.clamp(Integer.toUnsignedLong(request.getTail()), 0, MOST_TAIL);
        var newest =
                journalctl(request, "--lines=" + Math.max(1, tail), "--output-fields=PRIORITY");
        if (newest.isEmpty()) {
            return;
        }
        page.setCursor(cursor(newest.getLast()));
        long now = clock.millis();
        long since = request.getSinceSeconds();
        var first =
                newest.stream()
                        .limit(tail)
                        .filter(entry -> since == 0 || (now - timeMillis(entry)) / 1000 < since)
                        .findFirst();
        if (first.isPresent()) {
            fill(page, request, "--cursor=" + cursor(first.get()));
        }
    }

    private void fill(JournalPage.Builder page, JournalRequest request, String start)
            throws IOException, InterruptedException {
        var entries =
                journalctl(
                        request,
                        start,
                        "--lines=" + PAGE_LINES,
                        "--all",
                        "--output-fields=MESSAGE,UNIT,_SYSTEMD_UNIT");
        int bytes = 0;
        for (JsonNode json : entries) {
            JournalEntry entry = entry(json);
            page.addEntries(entry).setCursor(cursor(json));
            bytes += entry.getSerializedSize();
            if (bytes >= PAGE_BYTES || page.getEntriesCount() == PAGE_LINES) {
                page.setMore(true);
                return;
            }
        }
    }

    private List<JsonNode> journalctl(JournalRequest request, String... options)
            throws IOException, InterruptedException {
        var argv = new ArrayList<>(List.of("journalctl", "--quiet", "--no-pager", "--output=json"));
        request.getUnitsList().forEach(unit -> argv.add("--unit=" + unit + SERVICE));
        argv.addAll(List.of(options));
        Finished finished = processes.run(Command.of(DEADLINE, argv));
        if (!finished.ok()) {
            throw new IOException("journalctl failed: " + finished.cause());
        }
        return finished.stdout().lines().map(Json::read).toList();
    }

    private static JournalEntry entry(JsonNode json) {
        // systemd's own lines about a unit, such as "Started", name it in UNIT
        String unit = text(json.has("UNIT") ? json.path("UNIT") : json.path("_SYSTEMD_UNIT"));
        return JournalEntry.newBuilder()
                .setTimeMs(timeMillis(json))
                .setUnit(Printable.line(unit.replace(SERVICE, ""), 64))
                .setText(Printable.line(Redaction.of(text(json.path("MESSAGE"))), LONGEST_LINE))
                .build();
    }

    /** journalctl prints a field as an array of bytes if it is not printable UTF-8. */
    private static String text(JsonNode field) {
        if (!field.isArray()) {
            return field.asString("");
        }
        byte[] bytes = new byte[field.size()];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) field.path(i).asInt('?');
        }
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private static String cursor(JsonNode entry) {
        return entry.path("__CURSOR").asString("");
    }

    private static long timeMillis(JsonNode entry) {
        return entry.path("__REALTIME_TIMESTAMP").asLong(0) / 1000;
    }
}
