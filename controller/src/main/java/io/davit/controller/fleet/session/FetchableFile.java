package io.davit.controller.fleet.session;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A file that hosts may fetch, in whatever form the controller holds it. */
public interface FetchableFile {

    /** Of its content. */
    long sizeBytes() throws IOException;

    /** Its content from this offset to its end. */
    InputStream from(long offset) throws IOException;

    /** One that lies there as it is. */
    static FetchableFile of(Path path) {
        return new FetchableFile() {
            @Override
            public long sizeBytes() throws IOException {
                return Files.size(path);
            }

            @Override
            public InputStream from(long offset) throws IOException {
                var channel = FileChannel.open(path, StandardOpenOption.READ);
                return Channels.newInputStream(channel.position(offset));
            }
        };
    }
}
