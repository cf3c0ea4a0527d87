package io.davit.controller.backup.offsite;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.AtomicFiles;
import io.davit.common.Secret;
import io.davit.controller.backup.archive.ExportedSnapshot;
import io.davit.controller.backup.archive.HeldSnapshots;
import io.davit.controller.backup.archive.Passphrase;
import io.davit.controller.backup.s3.ObjectPath;
import io.davit.controller.backup.s3.TestStore;
import io.davit.controller.security.audit.Actor;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotCopiesTest {

    private static final Duration SOON = Duration.ofSeconds(30);
    private static final Duration LATER = Duration.ofMinutes(1);

    @TempDir Path directory;

    private HeldSnapshots held;
    private Path place;
    private Path words;

    @BeforeEach
    void hold() throws Exception {
        held = new HeldSnapshots(Files.createDirectory(directory.resolve("state"))).with("prod");
        place = Files.createDirectory(directory.resolve("place"));
        words = directory.resolve("words");
        passphrase("correct horse battery staple");
    }

    private void passphrase(String text) throws IOException {
        Files.writeString(words, text + "\n");
        Files.setPosixFilePermissions(words, AtomicFiles.permissions(0600));
    }

    private SnapshotCopies copies(HeldSnapshots from, List<String> clusters, int kept) {
        var elsewhere = Path.of("/proc");
        return copies(
                from, clusters, new DirectoryPlace(place, elsewhere, from.room, from.clock), kept);
    }

    private SnapshotCopies copies(
            HeldSnapshots from, List<String> clusters, Place where, int kept) {
        return new SnapshotCopies(
                () -> clusters,
                from.snapshots,
                from.safekeeping,
                from.export(),
                new SnapshotCopies.Settings(where, words, kept));
    }

    private void take(String cluster, String name) throws Exception {
        held.take(cluster, name, HeldSnapshots.file(name), 7);
    }

    private static String name(int day) {
        return "202611%02d-120000-aaaa".formatted(day);
    }

    private static String copy(int day) {
        return "prod-" + name(day) + ".snapshot";
    }

    private List<String> there() throws IOException {
        try (var files = Files.list(place)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void eachSnapshotThatIsHeldIsThereWithAllThatARestoreNeeds() throws Exception {
        take("prod", name(1));
        take("prod", name(2));
        assertThat(copies(held, List.of("prod"), 10).look()).isEqualTo(SOON);

        assertThat(there()).containsExactly(copy(1), copy(2));
        var seen = new ArrayList<Object>();
        try (var copy = Files.newInputStream(place.resolve(copy(2)))) {
            ExportedSnapshot.read(
                    copy(2),
                    copy,
                    Passphrase.read(words),
                    new ExportedSnapshot.Reader() {
                        @Override
                        public void files(Map<String, Secret> files) throws IOException {
                            seen.add(ExportedSnapshot.of(files).snapshot().origin());
                        }

                        @Override
                        public void snapshot(InputStream content) throws IOException {
                            seen.add(content.readAllBytes());
                        }
                    });
        }
        var newest = held.snapshots.find(name(2)).orElseThrow();
        assertThat(seen).containsExactly(newest.origin(), HeldSnapshots.file(name(2)));
        assertThat(held.safekeeping.copied("prod").orElseThrow().takenAt())
                .isEqualTo(newest.takenAt());
        assertThat(held.safekeeping.isCopied(newest)).isTrue();
    }

    @Test
    void whatWasMissedWhileThePlaceWasAwayIsMadeUpFor() throws Exception {
        take("prod", name(1));
        var copies = copies(held, List.of("prod"), 10);
        copies.look();
        Path mounted = directory.resolve("mounted later");
        Files.move(place, mounted);
        take("prod", name(2));
        take("prod", name(3));
        assertThat(copies.look()).isEqualTo(LATER);
        assertThat(held.safekeeping.copyProblem("prod").orElseThrow())
                .contains("directory " + place + " does not exist");
        assertThat(held.safekeeping.copied("prod").orElseThrow().name()).isEqualTo(name(1));

        Files.move(mounted, place);
        assertThat(copies.look()).isEqualTo(SOON);
        assertThat(there()).containsExactly(copy(1), copy(2), copy(3));
        assertThat(held.safekeeping.copyProblem("prod")).isEmpty();

        Files.delete(place.resolve(copy(3)));
        copies.look();
        assertThat(there()).as("somebody removed one").hasSize(3);
    }

    @Test
    void aFolderOnWhichNothingIsMountedTakesNone() throws Exception {
        take("prod", name(1));
        var onTheSameDisk =
                copies(
                        held,
                        List.of("prod"),
                        new DirectoryPlace(place, held.state, held.room, held.clock),
                        10);
        onTheSameDisk.look();
        assertThat(held.safekeeping.copyProblem("prod").orElseThrow())
                .contains("mount another disk or a network share there");
        assertThat(there()).isEmpty();
    }

    @Test
    void theOldestGoAndNothingOfAnybodyElse() throws Exception {
        for (int day = 3; day < 6; day++) {
            take("prod", name(day));
        }
        var namesake =
                new HeldSnapshots(Files.createDirectory(directory.resolve("other"))).with("prod");
        namesake.take("prod", name(1), HeldSnapshots.file("theirs"), 7);
        copies(namesake, List.of("prod"), 10).look();
        Files.writeString(place.resolve(copy(2)), "somebody's notes");
        Files.writeString(place.resolve("notes.txt"), "more of them");

        copies(held, List.of("prod"), 3).look();
        take("prod", name(6));
        var copies = copies(held, List.of("prod"), 3);
        copies.look();
        copies.look();
        assertThat(there())
                .containsExactly("notes.txt", copy(1), copy(2), copy(4), copy(5), copy(6));
    }

    @Test
    void aClusterWhoseSnapshotIsDamagedHoldsUpNoOtherAndLeavesNothingHalf() throws Exception {
        held.with("test");
        take("prod", name(1));
        take("test", name(2));
        Path sealed = held.snapshots.file(name(1));
        byte[] content = Files.readAllBytes(sealed);
        content[content.length / 2] ^= 1;
        Files.write(sealed, content);

        assertThat(copies(held, List.of("prod", "test"), 10).look()).isEqualTo(LATER);
        assertThat(there()).containsExactly("test-" + name(2) + ".snapshot");
        assertThat(held.safekeeping.copyProblem("prod").orElseThrow())
                .contains("it was modified or truncated");
        assertThat(held.safekeeping.copyProblem("test")).isEmpty();
    }

    @Test
    void whatACrashLeftGoesAfterADay() throws Exception {
        Path old = Files.writeString(place.resolve("." + copy(1) + ".davit-new"), "half");
        Files.setLastModifiedTime(old, FileTime.from(HeldSnapshots.START.minusSeconds(90_000)));
        Path young = Files.writeString(place.resolve("." + copy(2) + ".davit-new"), "another's");
        Files.setLastModifiedTime(young, FileTime.from(HeldSnapshots.START));
        take("prod", name(3));
        copies(held, List.of("prod"), 10).look();
        assertThat(there()).containsExactly(young.getFileName().toString(), copy(3));
    }

    @Test
    void withoutItsPassphraseNothingIsWritten() throws Exception {
        take("prod", name(1));
        Files.delete(words);
        var copies = copies(held, List.of("prod"), 10);
        copies.look();
        assertThat(held.safekeeping.copyProblem("prod"))
                .contains("the file " + words + " does not exist");
        passphrase("short");
        copies.look();
        assertThat(held.safekeeping.copyProblem("prod").orElseThrow()).contains("12 characters");
        assertThat(there()).isEmpty();
    }

    @Test
    void inABucketTheyAreKeptAsInAFolder() throws Exception {
        try (var store = new TestStore(held.clock)) {
            var settings = store.settings(directory);
            var folder = new ObjectPath(settings.bucket(), "davit");
            var copies =
                    copies(held, List.of("prod"), new BucketPlace(settings, folder, held.clock), 2);
            store.put("davit/" + copy(1), "somebody's notes".getBytes(StandardCharsets.UTF_8));
            take("prod", name(2));
            take("prod", name(3));
            assertThat(copies.look()).isEqualTo(SOON);

            store.refuse(true);
            take("prod", name(4));
            assertThat(copies.look()).isEqualTo(LATER);
            assertThat(held.safekeeping.copyProblem("prod").orElseThrow()).contains("AccessDenied");

            store.refuse(false);
            assertThat(copies.look()).isEqualTo(SOON);
            copies.look();
            assertThat(store.keys())
                    .containsExactly("davit/" + copy(1), "davit/" + copy(3), "davit/" + copy(4));
            assertThat(held.safekeeping.copyProblem("prod")).isEmpty();
        }
    }

    @Test
    void anOldOneThatIsStillHeldKeepsItsCopy() throws Exception {
        var copies = copies(held, List.of("prod"), 2);
        take("prod", name(1));
        take("prod", name(2));
        copies.look();
        held.snapshots.remove(
                Actor.controller(), "test", held.snapshots.find(name(2)).orElseThrow());
        take("prod", name(3));

        for (int look = 0; look < 3; look++) {
            copies.look();
            assertThat(there()).containsExactly(copy(1), copy(2), copy(3));
        }
    }
}
