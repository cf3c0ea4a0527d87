package io.davit.agent.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class JournalLineTest {

    @Test
    void foldsWhatWouldForgeALineOrMoveTheCursor() {
        assertThat(line("a\nb\u001b[2Jc\u0085d", null))
                .isEqualTo("<6>a\\u000ab\\u001b[2Jc\\u0085d");
    }

    @Test
    void tellsWhatWasThrownAndWhyInTheSameLine() {
        var failure = new IllegalStateException("outer\n", new RuntimeException("inner"));
        assertThat(line("cannot x", failure))
                .startsWith("<6>cannot x: java.lang.IllegalStateException: outer\\u000a")
                .contains("JournalLineTest.java")
                .contains(" caused by java.lang.RuntimeException: inner")
                .doesNotContain("\n");
    }

    @Test
    void staysBelowABound() {
        assertThat(line("x".repeat(100_000), null).length()).isLessThan(2100);
        assertThat(line("x".repeat(100_000), null).strip()).endsWith("…");
    }

    @Test
    void putsInWhatJavasOwnEventsBringAlong() {
        var event = new LogRecord(Level.WARNING, "call {0} ended");
        event.setParameters(new Object[] {7});
        assertThat(JournalLine.of(event)).isEqualTo("<4>call 7 ended");
    }

    @Test
    void saysTheLevelAsTheJournalReadsIt() {
        assertThat(JournalLine.of(new LogRecord(Level.SEVERE, "x"))).isEqualTo("<3>x");
        assertThat(JournalLine.of(new LogRecord(Level.WARNING, "x"))).isEqualTo("<4>x");
        assertThat(JournalLine.of(new LogRecord(Level.INFO, "x"))).isEqualTo("<6>x");
        assertThat(JournalLine.of(new LogRecord(Level.FINE, "x"))).isEqualTo("<7>x");
    }

    private static String line(String message, @Nullable Throwable thrown) {
        var event = new LogRecord(Level.INFO, message);
        event.setThrown(thrown);
        return JournalLine.of(event);
    }
}
