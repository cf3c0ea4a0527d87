package io.davit.agent.main;

import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.SimpleFormatter;
import org.jspecify.annotations.Nullable;

/**
 * An event as one line: its level as systemd's journal reads it from the start of a line
 * (sd-daemon(3)), the message, then what was thrown with the first frames of each cause. Control
 * characters are escaped, so that nobody's text forges a second line; the length is bounded.
 */
final class JournalLine {

    private static final int LONGEST = 2000;
    private static final int FRAMES = 4;
    private static final int CAUSES = 4;
    private static final SimpleFormatter PARAMETERS = new SimpleFormatter();

    private JournalLine() {}

    static String of(LogRecord event) {
        var line = new StringBuilder(level(event.getLevel()));
        append(line, String.valueOf(PARAMETERS.formatMessage(event)));
        @Nullable Throwable thrown = event.getThrown();
        for (int depth = 0; thrown != null && depth < CAUSES; depth++) {
            append(line, (depth == 0 ? ": " : " caused by ") + thrown.getClass().getName());
            append(line, ": " + thrown.getMessage());
            StackTraceElement[] frames = thrown.getStackTrace();
            for (int i = 0; i < Math.min(FRAMES, frames.length); i++) {
                append(line, " at " + frames[i]);
            }
            thrown = thrown.getCause();
        }
        return line.toString();
    }

    private static String level(Level level) {
        int value = level.intValue();
        if (value >= Level.SEVERE.intValue()) {
            return "<3>";
        }
        if (value >= Level.WARNING.intValue()) {
            return "<4>";
        }
        return value >= Level.INFO.intValue() ? "<6>" : "<7>";
    }

    private static void append(StringBuilder line, String text) {
        for (int i = 0; i < text.length(); i++) {
            if (line.length() >= LONGEST) {
                line.setLength(LONGEST - 1);
                line.append('…');
                return;
            }
            char c = text.charAt(i);
            if (c < 0x20 || c >= 0x7f && c < 0xa0) {
                line.append(String.format("\\u%04x", (int) c));
            } else {
                line.append(c);
            }
        }
    }
}
