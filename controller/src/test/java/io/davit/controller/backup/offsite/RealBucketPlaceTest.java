package io.davit.controller.backup.offsite;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.controller.backup.s3.Bucket;
import io.davit.controller.backup.s3.BucketSettings;
import io.davit.controller.backup.s3.ObjectPath;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;

/**
 * The same contract in a store that somebody else has written. {@code DAVIT_S3} is the address of a
 * bucket in us-east-1, {@code DAVIT_S3_CREDENTIALS} a private file with its access key.
 */
@EnabledIfEnvironmentVariable(
        named = "DAVIT_S3",
        matches = ".+",
        disabledReason = "DAVIT_S3 names no bucket")
class RealBucketPlaceTest extends PlaceContract {

    private final URI address = URI.create(System.getenv().getOrDefault("DAVIT_S3", ""));
    private final ObjectPath folder =
            new ObjectPath(address.getPath().substring(1), "davit-test/" + UUID.randomUUID());
    private final BucketSettings settings =
            new BucketSettings(
                    URI.create(address.getScheme() + "://" + address.getAuthority()),
                    "us-east-1",
                    folder.bucket(),
                    Path.of(System.getenv().getOrDefault("DAVIT_S3_CREDENTIALS", "")),
                    Optional.empty());
    private final Bucket bucket = new Bucket(settings, Clock.systemUTC());

    @Override
    Place open() {
        return new BucketPlace(settings, folder, Clock.systemUTC());
    }

    @AfterEach
    void tidy() throws IOException {
        for (String name : open().names()) {
            open().remove(name);
        }
    }

    @Override
    void putByHand(String name, String content) throws IOException {
        open().write(
                        name,
                        content.length(),
                        out -> out.write(content.getBytes(StandardCharsets.UTF_8)));
    }

    @Override
    int unfinished() throws IOException {
        return bucket.unfinished(folder.key()).size();
    }

    @Override
    void leaveUnfinished(String name) throws IOException {
        bucket.write(folder.inside(name).key()).write(new byte[9 << 20]);
    }

    /** Nobody can set this store's clock: it is in nobody's way, is found, and can be removed. */
    @Test
    @Override
    void whatACrashLeftGoesAfterADay() throws IOException {
        leaveUnfinished(NAME);
        putByHand("another", "x");
        assertThat(unfinished()).isEqualTo(1);

        bucket.abandon(bucket.unfinished(folder.key()).getFirst());

        assertThat(unfinished()).isZero();
    }
}
