package io.davit.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TarReaderTest {

    /** Returns an archive with a file of 512 bytes for each name. */
    private static byte[] archive(String... names) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var tar = new TarArchiveOutputStream(bytes)) {
            tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_GNU);
            for (String name : names) {
                var entry = new TarArchiveEntry(name, true);
                entry.setSize(512);
                tar.putArchiveEntry(entry);
                tar.write(new byte[512]);
                tar.closeArchiveEntry();
            }
        }
        return bytes.toByteArray();
    }

    private static List<String> names(byte[] archive, int maxEntries, long maxBytes)
            throws IOException {
        var names = new ArrayList<String>();
        try (var tar = new TarReader(new ByteArrayInputStream(archive), maxEntries, maxBytes)) {
            while (tar.next()) {
                names.add(tar.entry().getName());
            }
        }
        return names;
    }

    @Test
    void enforcesTheLimitsOnSkippedEntries() throws IOException {
        byte[] archive = archive("a", "b");
        assertThat(names(archive, 2, archive.length)).containsExactly("a", "b");
        assertThatThrownBy(() -> names(archive, 1, 9999))
                .hasMessageContaining("more than 1 entries");
        assertThatThrownBy(() -> names(archive, 2, 2000))
                .hasMessageContaining("more than 2000 bytes");
    }

    @Test
    void countsExtensionHeadersTowardsTheSizeLimit() {
        assertThatThrownBy(() -> names(archive("a".repeat(9000)), 1, 5000))
                .hasMessageContaining("more than 5000 bytes");
    }

    @Test
    void rejectsNamesOutsideTheArchive() {
        for (String name : List.of("/a", "../a", "a/../../b")) {
            assertThatThrownBy(() -> names(archive(name), 1, 9999))
                    .hasMessageContaining("points outside");
        }
    }

    @Test
    void rejectsATruncatedEntry() {
        assertThatThrownBy(() -> names(Arrays.copyOf(archive("a"), 600), 1, 9999))
                .hasMessage("the archive is truncated");
    }

    @Test
    void doesNotExtractThroughALink(@TempDir Path directory) throws IOException {
        Path link = Files.createSymbolicLink(directory.resolve("a"), directory.resolve("b"));
        try (var tar = new TarReader(new ByteArrayInputStream(archive("a")), 1, 9999)) {
            tar.next();
            assertThatThrownBy(() -> tar.extract(link, 0644))
                    .isInstanceOf(FileAlreadyExistsException.class);
        }
        assertThat(directory.resolve("b")).doesNotExist();
    }
}
