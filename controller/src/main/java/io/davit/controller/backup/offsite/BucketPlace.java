package io.davit.controller.backup.offsite;

import io.davit.controller.backup.s3.Bucket;
import io.davit.controller.backup.s3.BucketSettings;
import io.davit.controller.backup.s3.ObjectPath;
import io.davit.controller.state.files.NewFile;
import java.io.IOException;
import java.io.InputStream;
import java.time.Clock;
import java.time.Duration;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A folder in a bucket of a store that speaks S3's protocol. What was begun and never finished goes
 * after a day: it is seen by nobody, and paid for.
 */
public final class BucketPlace implements Place {

    private static final Logger LOG = LoggerFactory.getLogger(BucketPlace.class);

    private static final Duration ABANDONED = Duration.ofDays(1);

    private final Bucket bucket;
    private final ObjectPath folder;
    private final Clock clock;

    /**
     * @param folder in the settings' bucket
     */
    public BucketPlace(BucketSettings settings, ObjectPath folder, Clock clock) {
        this(new Bucket(settings, clock), folder, clock);
    }

    BucketPlace(Bucket bucket, ObjectPath folder, Clock clock) {
        this.bucket = bucket;
        this.folder = folder;
        this.clock = clock;
    }

    private String beginning() {
        return folder.key().isEmpty() ? "" : folder.key() + "/";
    }

    private String key(String name) {
        return folder.inside(name).key();
    }

    @Override
    public Set<String> names() throws IOException {
        return bucket.names(beginning());
    }

    @Override
    public void write(String name, long atLeast, NewFile.Writing content) throws IOException {
        if (bucket.has(key(name))) {
            throw new IOException(
                    "cannot write %s: it already exists, and Davit does not overwrite it"
                            .formatted(folder.inside(name)));
        }
        forgetAbandoned();
        try (var object = bucket.write(key(name))) {
            content.to(object);
            object.finish();
        }
    }

    private void forgetAbandoned() {
        var old = clock.instant().minus(ABANDONED);
        try {
            for (Bucket.Unfinished begun : bucket.unfinished(beginning())) {
                String name = begun.key().substring(beginning().length());
                if (CopyName.parse(name).isPresent() && begun.since().isBefore(old)) {
                    bucket.abandon(begun);
                }
            }
        } catch (IOException e) {
            // some stores do not tell of them, or not everybody
            LOG.debug("cannot list unfinished uploads in {}", folder, e);
        }
    }

    @Override
    public InputStream open(String name) throws IOException {
        return bucket.open(key(name));
    }

    @Override
    public void remove(String name) throws IOException {
        bucket.remove(key(name));
    }

    @Override
    public String toString() {
        return folder.toString();
    }
}
