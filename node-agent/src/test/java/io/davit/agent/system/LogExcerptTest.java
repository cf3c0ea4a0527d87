package io.davit.agent.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogExcerptTest {

    private static final String PANIC = "panic: failed to open database";
    private static final String EXIT =
            "etcd.service: Main process exited, code=exited, status=2/INVALIDARGUMENT";

    @Test
    void aStackTraceDoesNotHideThePanic() {
        var log = new ArrayList<>(List.of(PANIC, "", "goroutine 1 [running]:"));
        for (int i = 0; i < 50; i++) {
            log.add("go.uber.org/zap.(*Logger).Panic(0xc000078d20, {0x1234, 0x17})");
            log.add("\tgo.uber.org/zap/logger.go:224 +0x59");
        }
        log.add(EXIT);

        assertThat(LogExcerpt.of(log, 8)).containsExactly(PANIC, EXIT);
    }

    @Test
    void theFatalLineSurvivesTheOutputOfTheNextAttempt() {
        assertThat(LogExcerpt.of(List.of(PANIC, EXIT, "one", "two", "three"), 3))
                .containsExactly(PANIC, "two", "three");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Started etcd.service - etcd.", "Stopping etcd.service - etcd..."})
    void anErrorBeforeARecoveryOrARequestedStopIsOmitted(String marker) {
        assertThat(LogExcerpt.of(List.of(PANIC, EXIT, marker, "later"), 8))
                .containsExactly(marker, "later");
    }
}
