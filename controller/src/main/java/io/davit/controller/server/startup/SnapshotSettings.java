package io.davit.controller.server.startup;

import io.davit.controller.backup.s3.BucketSettings;
import io.davit.controller.backup.s3.ObjectPath;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * How the snapshots that are held are kept safe.
 *
 * @param copies a second place for them; empty: there is none
 * @param trials how often the newest of each cluster is restored for trial; empty: never
 */
public record SnapshotSettings(Optional<Copies> copies, Optional<Duration> trials) {

    /**
     * A second place.
     *
     * @param passphrase file with what copies are encrypted with
     * @param kept copies of a cluster; the oldest go beyond it
     */
    public record Copies(Where where, Path passphrase, int kept) {}

    /** What kind of place it is. */
    public sealed interface Where {}

    /** A folder on another disk, or a share. */
    public record Folder(Path path) implements Where {}

    /** A folder in the bucket of a store. */
    public record InBucket(ObjectPath path, BucketSettings settings) implements Where {}
}
