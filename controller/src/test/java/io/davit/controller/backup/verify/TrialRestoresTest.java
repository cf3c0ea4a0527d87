package io.davit.controller.backup.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.controller.backup.archive.HeldSnapshots;
import io.davit.controller.cluster.snapshot.Safekeeping.Tried;
import io.davit.controller.state.files.Room;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** With the stand-in for etcd everywhere, and with each real etcd that the lab has here. */
class TrialRestoresTest {

    private static final String NAME = "20261123-120000-aaaa";
    private static final String OPENED = "/bootstrap/0123456789ab";

    @TempDir Path directory;

    private HeldSnapshots held;
    private Path folder;

    @BeforeEach
    void hold() throws Exception {
        held = new HeldSnapshots(Files.createDirectory(directory.resolve("state"))).with("prod");
        folder = held.state.resolve("trial");
    }

    static Stream<Path> releases() throws IOException {
        return EtcdReleases.all();
    }

    /** Of a real etcd 3.4.23: revision 6, three keys that are left. */
    private static byte[] snapshot() throws IOException {
        try (InputStream file = TrialRestoresTest.class.getResourceAsStream("small.snapshot")) {
            return Objects.requireNonNull(file).readAllBytes();
        }
    }

    private TrialRestores trials(Path release, String bootstrapKey, Duration every) {
        return new TrialRestores(
                () -> List.of("prod"),
                held.snapshots,
                held.safekeeping,
                _ -> Set.of(bootstrapKey),
                _ -> EtcdReleases.archive(release, directory),
                new TrialRestores.Settings(folder, held.room, every),
                held.clock);
    }

    private Tried tried() {
        return held.safekeeping.tried("prod").orElseThrow();
    }

    private void assertNothingLies() throws IOException {
        try (var left = Files.list(folder)) {
            assertThat(left).isEmpty();
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void theNewestIsRestoredAndServes(Path release) throws Exception {
        held.take("prod", "20261122-120000-aaaa", HeldSnapshots.file("no database"), 1);
        held.take("prod", NAME, snapshot(), 6);
        trials(release, OPENED, Duration.ofDays(1)).look();
        assertThat(tried())
                .isEqualTo(
                        new Tried(
                                NAME, held.clock.instant(), "", Optional.of(held.clock.instant())));
        assertNothingLies();
    }

    @Test
    void whatIsNotWhatWasTakenIsFound() throws Exception {
        held.take("prod", NAME, snapshot(), 7);
        trials(EtcdReleases.STAND_IN, OPENED, Duration.ofDays(1)).look();
        assertThat(tried().problem()).contains("revision 6").contains("was taken at revision 7");
        assertThat(tried().lastSuccess()).isEmpty();

        held.take("prod", "20261124-120000-aaaa", snapshot(), 6);
        held.clock.advance(Duration.ofHours(6));
        trials(EtcdReleases.STAND_IN, "/bootstrap/ffffffffffff", Duration.ofDays(1)).look();
        assertThat(tried().problem())
                .contains("none of the K3s server tokens that this controller stores decrypts");
        assertNothingLies();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void whatIsNoDatabaseIsToldInEtcdsWords(Path release) throws Exception {
        held.take("prod", NAME, HeldSnapshots.file("no database"), 1);
        trials(release, OPENED, Duration.ofDays(1)).look();
        assertThat(tried().problem()).containsPattern("(invalid|failed to open) database|panic");
        assertNothingLies();
    }

    @Test
    void itIsTriedAgainAsOftenAsTold() throws Exception {
        held.take("prod", NAME, snapshot(), 6);
        var trials = trials(EtcdReleases.STAND_IN, OPENED, Duration.ofDays(7));
        trials.look();
        var first = tried();
        held.clock.advance(Duration.ofDays(7).minusSeconds(1));
        trials.look();
        assertThat(tried()).isEqualTo(first);
        held.clock.advance(Duration.ofSeconds(1));
        trials.look();
        assertThat(tried().at()).isEqualTo(held.clock.instant());
    }

    @Test
    void withoutRoomNothingIsWrittenAndItIsTriedAgainSooner() throws Exception {
        held.take("prod", NAME, snapshot(), 6);
        var trials = trials(EtcdReleases.STAND_IN, OPENED, Duration.ofDays(7));
        long free = held.room.freeBytes(held.state);
        try (var _ = held.room.promise(held.state.resolve("more"), free - Room.RESERVE, 0)) {
            trials.look();
        }
        assertThat(tried().problem()).contains("MiB required");
        assertNothingLies();
        held.clock.advance(Duration.ofHours(6));
        trials.look();
        assertThat(tried().problem()).isEmpty();
    }

    @Test
    void whatACrashLeftIsGoneWhenItStarts() throws Exception {
        Files.createDirectories(folder.resolve("etcd/data/member"));
        Files.writeString(folder.resolve("etcd/snapshot.db"), "every Secret");
        trials(EtcdReleases.STAND_IN, OPENED, Duration.ofDays(7)).deleteLeftovers();
        assertNothingLies();
    }
}
