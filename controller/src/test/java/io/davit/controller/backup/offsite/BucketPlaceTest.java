package io.davit.controller.backup.offsite;

import io.davit.controller.backup.s3.Bucket;
import io.davit.controller.backup.s3.ObjectPath;
import io.davit.controller.backup.s3.TestStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

class BucketPlaceTest extends PlaceContract {

    private static final ObjectPath FOLDER = new ObjectPath(TestStore.BUCKET, "davit/copies");

    @TempDir Path keys;

    private final TestStore store;

    BucketPlaceTest() throws IOException {
        store = new TestStore(clock);
    }

    @Override
    Place open() throws Exception {
        store.put("davit/somebody-elses", new byte[1]);
        return new BucketPlace(store.settings(keys), FOLDER, clock);
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Override
    void putByHand(String name, String content) {
        store.put(FOLDER.inside(name).key(), content.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    int unfinished() {
        return store.begun().size();
    }

    /** Not closed: it is neither finished nor taken back. */
    @Override
    void leaveUnfinished(String name) throws Exception {
        new Bucket(store.settings(keys), clock)
                .write(FOLDER.inside(name).key())
                .write(new byte[9 << 20]);
    }
}
