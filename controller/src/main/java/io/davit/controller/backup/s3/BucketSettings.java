package io.davit.controller.backup.s3;

import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Where a bucket is, and by what its store knows us.
 *
 * @param endpoint of the store, without a path: "https://s3.eu-central-1.amazonaws.com"
 * @param region that requests are signed for; stores that have none take any
 * @param bucket its name
 * @param credentials file with the access key; read for each request
 * @param authorities file with the certificates that the store's has to be signed by; empty: those
 *     of the operating system
 */
public record BucketSettings(
        URI endpoint, String region, String bucket, Path credentials, Optional<Path> authorities) {

    /** Whether something of this path is in this bucket. */
    public boolean holds(ObjectPath path) {
        return path.bucket().equals(bucket);
    }
}
