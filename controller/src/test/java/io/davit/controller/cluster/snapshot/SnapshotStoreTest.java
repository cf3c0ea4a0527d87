package io.davit.controller.cluster.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.davit.common.Digests;
import io.davit.common.HostId;
import io.davit.common.Secret;
import io.davit.controller.TestClock;
import io.davit.controller.fleet.session.BlobUploads;
import io.davit.controller.fleet.session.BlobUploads.BlobRefusedException;
import io.davit.controller.security.audit.Actor;
import io.davit.controller.security.audit.Change;
import io.davit.controller.security.audit.Changes;
import io.davit.controller.state.files.Room;
import io.davit.controller.state.store.InMemoryStore;
import io.davit.controller.state.store.Records;
import io.davit.controller.state.store.SealedSecrets;
import io.davit.controller.state.store.Sealer;
import io.davit.controller.state.store.StoreException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotStoreTest {

    private static final HostId HOST = new HostId("0".repeat(32));
    private static final String OLD = "20261123-120000-aaaa";
    private static final String NEW = "20261123-130000-bbbb";

    @TempDir Path state;

    private final TestClock clock = new TestClock(Instant.parse("2026-11-23T12:00:00Z"));
    private final InMemoryStore store = new InMemoryStore();
    private final Changes changes = new Changes(store, Secret.ofText("k"), clock);
    private final Records records = new Records(store);
    private final SealedSecrets secrets =
            new SealedSecrets(new Sealer("0a0a0a0a", Secret.of(new byte[32]), new SecureRandom()));

    private final Room room = new Room();
    private String k3s = "v1.34.1+k3s1";
    private String etcd = "3.5.16";

    private Snapshots snapshots() {
        return new Snapshots(state, changes, records, secrets);
    }

    private SnapshotStore shelf() {
        return new SnapshotStore(
                snapshots(),
                (cluster, host) ->
                        new Snapshot.Origin(
                                "e1", host.value(), 3, k3s, "kind: Cluster", 1, Map.of()),
                2,
                clock,
                new SecureRandom(),
                room);
    }

    /** A database of whole blocks, and etcd's checksum behind it. */
    private static byte[] file(int blocks) {
        byte[] database = new byte[512 * blocks];
        Arrays.fill(database, (byte) 'x');
        byte[] file = Arrays.copyOf(database, database.length + 32);
        System.arraycopy(Digests.sha256(database), 0, file, database.length, 32);
        return file;
    }

    private BlobUploads.Head head(String name, byte[] file) {
        return new BlobUploads.Head(
                name,
                "e1/etcd/snapshot",
                1,
                name,
                file.length,
                Digests.sha256Hex(file),
                new BlobUploads.SnapshotFacts("1a", etcd, 7, 3, 4_000_000_000L));
    }

    private void take(String name, byte[] file) throws IOException, BlobRefusedException {
        var incoming = shelf().open("small", HOST, head(name, file));
        for (int at = 0; at < file.length; at += 700) {
            incoming.take(Arrays.copyOfRange(file, at, Math.min(file.length, at + 700)));
        }
        incoming.finish();
        incoming.discard();
    }

    private List<String> files() throws IOException {
        try (Stream<Path> found = Files.list(state.resolve("snapshots"))) {
            return found.map(file -> String.valueOf(file.getFileName())).sorted().toList();
        }
    }

    private byte[] content(String name) throws IOException {
        var snapshot = snapshots().find(name).orElseThrow();
        try (var in = Snapshots.open(state, records, secrets, snapshot)) {
            return in.readAllBytes();
        }
    }

    @Test
    void whatArrivesIsHeldSealedAndOpensAsItCame() throws Exception {
        byte[] file = file(300);
        take(OLD, file);

        assertThat(shelf().holds("small", OLD)).isTrue();
        assertThat(shelf().holds("other", OLD)).isFalse();
        assertThat(files()).containsExactly(OLD + ".sealed");
        assertThat(Files.getPosixFilePermissions(state.resolve("snapshots"))).hasSize(3);
        assertThat(
                        Files.readString(
                                state.resolve("snapshots").resolve(OLD + ".sealed"),
                                StandardCharsets.ISO_8859_1))
                .doesNotContain("xxxx");
        assertThat(content(OLD)).isEqualTo(file);
        var held = snapshots().find(OLD).orElseThrow();
        assertThat(held.origin().host()).isEqualTo("e1");
        assertThat(held.content().hash()).isEqualTo(4_000_000_000L);
        assertThat(snapshots().last("small").orElseThrow().sizeBytes()).isEqualTo(file.length);
    }

    /** A transfer to a member that broke off goes on where it was. */
    @Test
    void whoMayFetchItGetsItOpenedFromAnyOffset() throws Exception {
        byte[] file = file(300);
        take(OLD, file);
        var held = snapshots().fetchable(Digests.sha256Hex(file)).orElseThrow();
        assertThat(held.sizeBytes()).isEqualTo(file.length);
        for (int offset : new int[] {0, 1, 65_536, 100_000, file.length}) {
            try (var in = held.from(offset)) {
                assertThat(in.readAllBytes())
                        .isEqualTo(Arrays.copyOfRange(file, offset, file.length));
            }
        }
        assertThat(snapshots().fetchable("ab".repeat(32))).isEmpty();
    }

    @Test
    void whatDoesNotEndWithEtcdsOwnChecksumIsRefusedAndNothingIsKept() throws Exception {
        byte[] wrong = file(4);
        wrong[100] ^= 1;
        byte[] cut = Arrays.copyOf(file(4), 512 * 4);
        for (byte[] bad : List.of(wrong, cut, new byte[32])) {
            var incoming = shelf().open("small", HOST, head(OLD, bad));
            incoming.take(bad);
            assertThatThrownBy(incoming::finish)
                    .isInstanceOf(BlobRefusedException.class)
                    .hasMessageContaining("checksum");
            incoming.discard();
            assertThat(files()).isEmpty();
            assertThat(snapshots().all()).isEmpty();
        }
    }

    @Test
    void twoAtOnceAreNotLetInWhereOnlyOneHasRoom() throws Exception {
        var snapshotStore = shelf();
        long size = (snapshotStore.freeBytes() - Room.RESERVE) / 3 * 2;
        var first = snapshotStore.open("small", HOST, ofSize(OLD, size));
        assertThatThrownBy(() -> snapshotStore.open("other", HOST, ofSize("second", size)))
                .isInstanceOf(BlobRefusedException.class)
                .hasMessageContaining("MiB of free disk space");
        first.discard();
        snapshotStore.open("other", HOST, ofSize("second", size)).discard();
        assertThat(files()).isEmpty();
    }

    private BlobUploads.Head ofSize(String name, long size) {
        var head = head(name, file(1));
        return new BlobUploads.Head(
                name, head.stepId(), 1, name, size, head.sha256(), head.facts());
    }

    @Test
    void whatIsDiscardedInTheMiddleLeavesNothing() throws Exception {
        var incoming = shelf().open("small", HOST, head(OLD, file(300)));
        incoming.take(new byte[70_000]);
        assertThat(files()).containsExactly(OLD + ".part");
        incoming.discard();

        assertThat(files()).isEmpty();
        assertThat(shelf().holds("small", OLD)).isFalse();
    }

    @Test
    void whatDoesNotFitIsRefusedBeforeItIsWritten() {
        byte[] file = file(1);
        var huge = new BlobUploads.Head(OLD, "s", 1, OLD, 1L << 60, "", head(OLD, file).facts());
        assertThatThrownBy(() -> shelf().open("small", HOST, huge))
                .isInstanceOfSatisfying(
                        BlobRefusedException.class,
                        refused ->
                                assertThat(refused.refusal())
                                        .isEqualTo(BlobRefusedException.Cause.NO_ROOM));
    }

    @Test
    void oneThatIsHeldIsNotTakenAgain() throws Exception {
        take(OLD, file(1));
        assertThatThrownBy(() -> shelf().open("small", HOST, head(OLD, file(1))))
                .isInstanceOf(BlobRefusedException.class);
        assertThat(content(OLD)).isEqualTo(file(1));
    }

    @Test
    void theOldestGoBeyondTheNumberThatIsKept() throws Exception {
        take("20261123-100000-aaaa", file(1));
        take(NEW, file(2));
        take(OLD, file(3));

        assertThat(snapshots().of("small").stream().map(Snapshot::name)).containsExactly(NEW, OLD);
        assertThat(files()).containsExactly(OLD + ".sealed", NEW + ".sealed");
    }

    @Test
    void oneThatAPersonAskedForIsNotPushedOutByThoseOfTheClock() throws Exception {
        var names = Stream.of("01", "02").map(day -> "202611" + day + "-120000-aaaa").toList();
        for (String name : names) {
            take(name, file(1));
        }
        snapshots().retire("small", 1, names.getLast(), names.getFirst()::equals);
        assertThat(snapshots().of("small"))
                .extracting(Snapshot::name)
                .containsExactly(names.getLast(), names.getFirst());
    }

    @Test
    void theOneThatWasJustTakenStaysWhateverTheClockSays() throws Exception {
        String early = "20261123-100000-aaaa";
        take(NEW, file(2));
        take(OLD, file(3));
        take(early, file(1));

        assertThat(snapshots().of("small").stream().map(Snapshot::name))
                .containsExactly(NEW, early);
    }

    @Test
    void aRemovedOneIsGoneWithItsKey() throws Exception {
        take(OLD, file(1));
        var snapshot = snapshots().find(OLD).orElseThrow();
        snapshots().remove(new Actor("operator/ann", "admin", ""), "test", snapshot);

        assertThat(files()).isEmpty();
        assertThat(snapshots().all()).isEmpty();
        assertThatThrownBy(() -> secrets.require(records, "cluster/small/snapshot/" + OLD))
                .isInstanceOf(StoreException.class);
        assertThat(snapshots().last("small")).as("when there was one").isPresent();
    }

    @Test
    void afterACrashAPartWithoutARowGoesAndOneWithARowIsPublished() throws Exception {
        take(OLD, file(1));
        Files.move(
                state.resolve("snapshots").resolve(OLD + ".sealed"),
                state.resolve("snapshots").resolve(OLD + ".part"));
        Files.writeString(state.resolve("snapshots").resolve(NEW + ".part"), "half");
        Files.writeString(state.resolve("snapshots").resolve("gone.sealed"), "removed");
        Files.writeString(state.resolve("snapshots").resolve("README"), "somebody else's");

        snapshots().tidy(true);

        assertThat(files()).containsExactly(OLD + ".sealed", "README");
        assertThat(content(OLD)).isEqualTo(file(1));
    }

    @Test
    void whatIsOnItsWayIsLeftAloneWhileTheControllerRuns() throws Exception {
        var incoming = shelf().open("small", HOST, head(OLD, file(1)));
        snapshots().tidy(false);
        assertThat(files()).containsExactly(OLD + ".part");
        incoming.discard();
    }

    @Test
    void aClusterThatEndsTakesItsSnapshotsWithItOrKeepsThemByItsOtherName() throws Exception {
        take(OLD, file(1));
        end("small", "small.op1", false);
        assertThat(snapshots().find(OLD).orElseThrow().cluster()).isEqualTo("small.op1");
        assertThat(content(OLD)).isEqualTo(file(1));
        assertThat(snapshots().last("small")).isEmpty();

        take(NEW, file(2));
        end("small", "small.op2", true);
        assertThat(snapshots().find(NEW)).isEmpty();
        snapshots().tidy(false);
        assertThat(files()).containsExactly(OLD + ".sealed");
    }

    /** As the cluster's material ends first, and its secrets with it. */
    private void end(String cluster, String archived, boolean destroy) {
        changes.make(
                new Change(Actor.controller(), "test", "cluster/" + cluster, ""),
                transaction -> {
                    if (destroy) {
                        secrets.removeBelow(transaction, "cluster/" + cluster);
                    } else {
                        secrets.renameBelow(
                                transaction, "cluster/" + cluster, "cluster/" + archived);
                    }
                    Snapshots.end(transaction, cluster, archived, destroy);
                    return cluster;
                });
    }

    @Test
    void theNewestFromBeforeEachUpgradeStaysBesideTheOthers() throws Exception {
        take(OLD, file(1));
        etcd = "3.6.14";
        take(NEW, file(1));
        k3s = "v1.35.0+k3s1";
        for (int hour = 14; hour < 18; hour++) {
            take("20261123-%d0000-cccc".formatted(hour), file(1));
        }

        assertThat(snapshots().of("small")).map(Snapshot::name).hasSize(4).endsWith(NEW, OLD);
    }

    @Test
    void theBeginningOfALeapIsKeptForAMonth() throws Exception {
        int hour = 10;
        for (int minor : List.of(31, 32, 33, 34, 34, 34)) {
            k3s = "v1.%d.1+k3s1".formatted(minor);
            take("20261123-%d0000-aaaa".formatted(hour++), file(1));
        }
        assertThat(snapshots().of("small"))
                .map(it -> it.origin().k3sVersion().substring(3, 5))
                .containsExactly("34", "34", "33", "32", "31");

        clock.advance(Duration.ofDays(31));
        take("20261224-120000-aaaa", file(1));

        assertThat(snapshots().of("small"))
                .map(it -> it.origin().k3sVersion().substring(3, 5))
                .containsExactly("34", "34", "33");
    }
}
