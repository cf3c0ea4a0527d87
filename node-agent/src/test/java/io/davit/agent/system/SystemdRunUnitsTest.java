package io.davit.agent.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command line and the output of transient units. */
final class SystemdRunUnitsTest {

    @TempDir Path directory;
    private final List<String> systemdRun = new ArrayList<>();

    private Finished runPrinting(String output) throws Exception {
        Processes processes =
                command -> {
                    if (command.argv().getFirst().equals("systemd-run")) {
                        systemdRun.addAll(command.argv());
                        Files.writeString(directory.resolve("unit.log"), output);
                    }
                    return new Finished(0, "LoadState=not-found\nActiveState=inactive\n", "");
                };
        return new SystemdRunUnits(
                        processes,
                        new SystemctlSystemd(processes),
                        new FakeClock(Instant.EPOCH),
                        directory)
                .run("unit", List.of("program"), Duration.ofMinutes(1));
    }

    /** A mount point that is missing from the list would be emptied together with its parent. */
    @Test
    void returnsTheEndOfALongMountTable() throws Exception {
        String table = "/var/lib/kubelet/pods/1/volumes/token\n".repeat(50_000) + "/last\n";
        assertThat(runPrinting(table).stdout().length()).isEqualTo(table.length());
    }

    @Test
    void refusesOutputBeyondTheLimit() {
        assertThatThrownBy(() -> runPrinting("x".repeat((8 << 20) + 1)))
                .hasMessageEndingWith("unit.log is larger than the limit of 8 MiB");
    }

    @Test
    void suspendsNeedrestart() throws Exception {
        runPrinting("");
        assertThat(systemdRun).containsSubsequence("--setenv=NEEDRESTART_SUSPEND=1", "--");
    }
}
