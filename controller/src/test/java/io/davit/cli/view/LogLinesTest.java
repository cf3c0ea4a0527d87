package io.davit.cli.view;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class LogLinesTest {

    private static String json(String withSingleQuotes) {
        return withSingleQuotes.replace('\'', '"');
    }

    @Test
    void aZapLineKeepsTimeLevelMessageAndError() {
        String line =
                json(
                        "{'level':'warn','ts':'2026-11-23T12:00:01.123456Z','caller':'rafthttp/probing_status.go:68','msg':'prober"
                            + " detected unhealthy status','rtt':'0s','error':'dial \\'e2\\':"
                            + " connection refused'}");

        assertThat(LogLines.summary(line))
                .isEqualTo(
                        "2026-11-23T12:00:01Z warn prober detected unhealthy status: dial \"e2\":"
                                + " connection refused");
    }

    @Test
    void aTruncatedLineWithAPrefixAndANumericTimeIsSummarised() {
        String line =
                json(
                        "etcd[811]: {'level':'fatal','ts':1795435201.5,'msg':'failed','error':'no"
                                + " spa");

        assertThat(LogLines.summary(line)).isEqualTo("2026-11-23T12:00:01Z fatal failed: no spa");
    }

    @Test
    void otherLinesStayUnchanged() {
        for (String line :
                List.of("", "level=info msg=\"up\"", json("body: {'error':'denied'}"), "{\"")) {
            assertThat(LogLines.summary(line)).isEqualTo(line);
        }
    }

    @Test
    void repeatedMessagesAreCountedAndKeepTheLastTime() {
        var lines =
                List.of(
                        json("{'level':'warn','ts':'12:00:01','msg':'slow'}"),
                        json("{'level':'warn','ts':'12:00:02','msg':'slow'}"),
                        "stopped");

        assertThat(LogLines.summaries(lines))
                .containsExactly("12:00:02 warn slow (2 times)", "stopped");
    }

    @Test
    void escapedControlCharactersStayEscapedAndLongValuesAreRead() {
        String escapes = "\\n\\u001b".repeat(20_000);

        assertThat(LogLines.summary(json("{'level':'info','msg':'" + escapes + "'}")))
                .isEqualTo("info " + escapes);
    }
}
