package io.davit.controller.fleet.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import org.junit.jupiter.api.Test;

/** Text from a host that is shortened for display shows that it was shortened. */
final class ShortenedTextTest {

    @Test
    void aLongLineEndsWithAnEllipsis() {
        assertThat(ForeignText.line("x".repeat(4_096))).hasSize(4_096).endsWith("x");
        assertThat(ForeignText.line("x".repeat(4_097))).hasSize(4_096).endsWith("…");
    }

    @Test
    void aLongListCountsTheOmittedLines() {
        assertThat(FromWire.lines(Collections.nCopies(60, "line")))
                .hasSize(50)
                .endsWith("… and 11 more");
    }
}
