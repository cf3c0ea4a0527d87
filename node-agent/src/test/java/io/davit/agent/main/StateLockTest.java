package io.davit.agent.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.davit.agent.journal.Journal;
import io.davit.agent.journal.JournalRecord.Epoch;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StateLockTest {

    @TempDir Path folder;

    @Test
    void oneAgentAtATime() throws IOException {
        Path state = folder.resolve("agent");
        try (var _ = AgentMain.lock(state)) {
            assertThatThrownBy(() -> AgentMain.lock(state))
                    .hasMessageContaining("run `systemctl stop davit-agent` first");
        }
        AgentMain.lock(state).close();
    }

    @Test
    void aForgottenEpochStaysForgotten() throws IOException {
        Path file = folder.resolve("journal");
        try (var journal = Journal.open(file)) {
            journal.epoch(new Epoch(70_000, 3, "a".repeat(32)));
            journal.forgetEpoch();
        }
        try (var journal = Journal.open(file)) {
            assertThat(journal.epoch()).isEqualTo(Epoch.NONE);
            journal.epoch(new Epoch(4, 1, "b".repeat(32)));
            assertThat(journal.epoch().number()).isEqualTo(4);
        }
    }
}
