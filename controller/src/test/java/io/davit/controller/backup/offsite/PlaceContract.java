package io.davit.controller.backup.offsite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.davit.controller.TestClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What copies rely on, wherever they lie. */
abstract class PlaceContract {

    static final String NAME = "prod-20261123-120000-aaaa.snapshot";

    @TempDir Path directory;

    final TestClock clock = new TestClock(Instant.parse("2026-11-23T12:00:00Z"));
    private Place place;

    abstract Place open() throws Exception;

    /** Somebody else writes there. */
    abstract void putByHand(String name, String content) throws Exception;

    /** How many files are there that have no name yet. */
    abstract int unfinished() throws Exception;

    /** What a process leaves that dies while it writes. */
    abstract void leaveUnfinished(String name) throws Exception;

    @BeforeEach
    void begin() throws Exception {
        place = open();
    }

    private void write(String name, byte[] content) throws IOException {
        place.write(name, content.length, out -> out.write(content));
    }

    private byte[] read(String name) throws IOException {
        try (var file = place.open(name)) {
            return file.readAllBytes();
        }
    }

    @Test
    void whatIsWrittenIsReadAgainWhateverItsSize() throws Exception {
        for (int size : new int[] {0, 1, 8 << 20, (8 << 20) + 1, 20_000_003}) {
            byte[] content = new byte[size];
            new Random(size).nextBytes(content);
            write("size-" + size, content);
            assertThat(read("size-" + size)).as("%d bytes", size).isEqualTo(content);
        }
        assertThat(place.names()).hasSize(5);
    }

    @Test
    void whatFailsHalfWayIsNotThere() throws Exception {
        assertThatThrownBy(() ->
                        place.write(
                                NAME,
                                1,
                                out -> {
                                    out.write(new byte[20 << 20]);
                                    throw new IOException("the disk is broken");
                                }))
                .hasMessageContaining("the disk is broken");
        assertThat(place.names()).isEmpty();
        assertThat(unfinished()).isZero();
    }

    @Test
    void whatIsThereIsNotOverwritten() throws Exception {
        putByHand(NAME, "somebody's notes");
        assertThatThrownBy(() -> write(NAME, new byte[1]))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("it already exists, and Davit does not overwrite it");
        assertThat(read(NAME)).asString().isEqualTo("somebody's notes");
        assertThat(place.names()).containsExactly(NAME);
    }

    @Test
    void whatIsRemovedIsGoneAndMayBeRemovedAgain() throws Exception {
        write(NAME, new byte[1]);
        place.remove(NAME);
        assertThat(place.names()).isEmpty();
        assertThatThrownBy(() -> read(NAME)).isInstanceOf(IOException.class);
        place.remove(NAME);
    }

    @Test
    void whatACrashLeftGoesAfterADay() throws Exception {
        leaveUnfinished(NAME);
        clock.advance(Duration.ofHours(23));
        write("prod-20261124-110000-aaaa.snapshot", new byte[1]);
        assertThat(unfinished()).as("it may be another controller's").isEqualTo(1);
        clock.advance(Duration.ofHours(2));
        write("prod-20261124-130000-aaaa.snapshot", new byte[1]);
        assertThat(unfinished()).isZero();
    }
}
