package io.davit.cli.support;

import io.davit.cli.view.SafeText;
import io.davit.proto.operator.v1.LogLine;
import io.davit.proto.operator.v1.ReadLogsRequest;
import io.davit.proto.operator.v1.ReadLogsResponse;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Function;

/** Reads the logs of one host page by page, and remembers its position. */
public final class LogReader {

    /** The controller's limit for the first page's distance from the end. */
    public static final int MOST_LINES = 10_000;

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSX", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    private final Function<ReadLogsRequest, ReadLogsResponse> controller;
    private final ReadLogsRequest.Builder next;

    /**
     * Creates a reader that starts {@code tail} lines before the end.
     *
     * @param unit empty for all of Davit's units on the host
     * @param since the greatest age of the first line; zero for any age
     */
    public LogReader(
            Function<ReadLogsRequest, ReadLogsResponse> controller,
            String host,
            String unit,
            int tail,
            Duration since) {
        this.controller = controller;
        this.next = ReadLogsRequest.newBuilder().setHost(host).setUnit(unit).setTail(tail);
        next.getSinceBuilder().setSeconds(since.toSeconds());
    }

    /**
     * Passes on the lines after the last one read. Stops at the end of the log, or after the page
     * that reaches {@code enough} lines, because a busy service may log faster than this reads.
     *
     * @return the number of lines
     */
    public int read(int enough, Consumer<LogLine> lines) {
        int count = 0;
        ReadLogsResponse page;
        do {
            page = controller.apply(next.build());
            page.getLinesList().forEach(lines);
            count += page.getLinesCount();
            // Without a cursor the log is empty, so every later line is new.
            next.setCursor(page.getCursor()).setTail(MOST_LINES);
        } while (page.getMore() && page.getLinesCount() > 0 && count < enough);
        return count;
    }

    /** Returns the line with its time in UTC and its unit, safe to print on a terminal. */
    public static String text(LogLine line) {
        Instant at = Instant.ofEpochSecond(line.getAt().getSeconds(), line.getAt().getNanos());
        return SafeText.of("%s %s: %s".formatted(TIME.format(at), line.getUnit(), line.getText()));
    }
}
