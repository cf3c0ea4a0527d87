package io.davit.controller.backup.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.davit.common.AtomicFiles;
import io.davit.controller.PrivateCaServer;
import io.davit.controller.TestClock;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BucketTest {

    @TempDir Path directory;

    private final TestClock clock = new TestClock(Instant.parse("2026-11-23T12:00:00Z"));
    private TestStore store;
    private BucketSettings settings;

    @BeforeEach
    void open() throws Exception {
        store = new TestStore(clock);
        settings = store.settings(directory);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private Bucket bucket(BucketSettings other) {
        return new Bucket(other, clock, Duration.ZERO);
    }

    private BucketSettings with(String region, String name) {
        return new BucketSettings(
                settings.endpoint(), region, name, settings.credentials(), Optional.empty());
    }

    @Test
    void namesAreThoseOfTheFolderWhateverTheyAreAndOnWhicheverPage() throws Exception {
        for (String key : new String[] {"a", "f/1", "f/2 & ü", "f/3", "f/4+", "f/g/5", "g"}) {
            store.put(key, new byte[1]);
        }
        assertThat(bucket(settings).names("f/")).containsExactly("1", "2 & ü", "3", "4+");
        assertThat(bucket(settings).names("")).containsExactly("a", "g");
    }

    @Test
    void aBusyStoreIsAskedAgainAndNotForEver() throws Exception {
        store.fail(3);
        assertThat(bucket(settings).has("x")).isFalse();
        store.fail(4);
        assertThatThrownBy(() -> bucket(settings).names("")).hasMessageContaining("SlowDown");
    }

    @Test
    void whatIsWrongIsToldWithItsRemedy() throws Exception {
        assertThatThrownBy(() -> bucket(with(settings.region(), "other")).names(""))
                .hasMessageContaining("NoSuchBucket (no); create the bucket other");
        assertThatThrownBy(() -> bucket(with("mars", TestStore.BUCKET)).names(""))
                .hasMessageContaining(
                        "check whether the bucket is in region another; Davit signs its requests"
                                + " for region mars");
        assertThatThrownBy(() -> bucket(store.settings(directory, "guessed")).names(""))
                .hasMessageContaining("SignatureDoesNotMatch")
                .hasMessageContaining("check the access key in " + settings.credentials());
        int attempts = store.requests().size();
        assertThat(attempts).as("nothing of this is tried again").isEqualTo(3);
    }

    @Test
    void namesTheRegionOfABucketInAnotherRegion() {
        store.moveTo("eu-north-1");
        String remedy = "set snapshots.s3.region to eu-north-1";
        assertThatThrownBy(() -> bucket(settings).names("")).hasMessageContaining(remedy);
        assertThatThrownBy(() -> bucket(settings).has("x")).hasMessageContaining(remedy);
        assertThat(store.requests()).hasSize(2);
    }

    @Test
    void listsUnfinishedUploadsOnEveryPage() throws Exception {
        var requests = new Requests(settings, clock, Duration.ZERO);
        for (int i = 0; i < 7; i++) {
            requests.send(Call.of("POST", "f/" + i, Map.of("uploads", "")));
        }
        assertThat(bucket(settings).unfinished("f/")).hasSize(7);
    }

    @Test
    void namesAnUnknownCaAndAcceptsItFromTheCaFile() throws Exception {
        try (var server = new PrivateCaServer()) {
            Path caFile = Files.writeString(directory.resolve("ca.pem"), server.caPem());
            Function<Optional<Path>, Bucket> trusting =
                    ca ->
                            bucket(
                                    new BucketSettings(
                                            server.uri(), "r", "b12", settings.credentials(), ca));

            assertThatThrownBy(() -> trusting.apply(Optional.empty()).has("x"))
                    .hasMessageContaining("the server's TLS certificate is not signed by a CA in");
            assertThat(trusting.apply(Optional.of(caFile)).has("x")).isTrue();
        }
    }

    @Test
    void withoutAnAccessKeyNobodyIsAsked() throws Exception {
        Path credentials = settings.credentials();
        Files.setPosixFilePermissions(credentials, AtomicFiles.permissions(0644));
        assertThatThrownBy(() -> bucket(settings).names(""))
                .hasMessageContaining(
                        "other users have access to it (GROUP_READ, OTHERS_READ); restrict it with"
                                + " chmod 0600");
        Files.setPosixFilePermissions(credentials, AtomicFiles.permissions(0600));
        Files.writeString(credentials, "aws_access_key_id = x\n");
        assertThatThrownBy(() -> bucket(settings).names(""))
                .hasMessage(credentials + " has no line \"aws_secret_access_key = …\"");
        assertThat(store.requests()).isEmpty();
    }

    @Test
    void aStoreThatIsAwayIsToldByItsName() {
        store.close();
        assertThatThrownBy(() -> bucket(settings).names(""))
                .isInstanceOf(IOException.class)
                .hasMessage(settings.endpoint() + ": cannot connect");
    }

    @Test
    void anAuthoritysFileThatIsNoneIsToldByItsName() throws Exception {
        Path authorities = Files.writeString(directory.resolve("ca.pem"), "no");
        var own =
                new BucketSettings(
                        URI.create("https://127.0.0.1:1"),
                        "r",
                        "b12",
                        settings.credentials(),
                        Optional.of(authorities));
        assertThatThrownBy(() -> bucket(own).names("")).hasMessageStartingWith(authorities + ": ");
    }

    @Test
    void aPathIsABucketAndAFolderThatNeedNoEncoding() {
        assertThat(ObjectPath.parse("s3://backup/davit/prod/"))
                .contains(new ObjectPath("backup", "davit/prod"));
        assertThat(ObjectPath.parse("s3://backup").orElseThrow().inside("x"))
                .hasToString("s3://backup/x");
        for (String bad :
                new String[] {"s3://", "s3://B/x", "s3://backup/a b", "s3://backup/../x", "/x"}) {
            assertThat(ObjectPath.parse(bad)).as(bad).isEmpty();
        }
    }
}
