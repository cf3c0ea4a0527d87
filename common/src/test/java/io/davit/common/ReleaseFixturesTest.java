package io.davit.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Fails when a release's fixtures change. If it fails, restore the files and change the code
 * instead: the fixtures are what users have on their disks and in their scripts.
 */
class ReleaseFixturesTest {

    /** A new release adds a line. No line ever changes. */
    private static final Map<String, String> DIGESTS =
            Map.of(
                    "6719f907", "29c5530d4bbf84e08f0455e0041fe2f1d79511c5609ca4297e00501f58279432",
                    "147a85a3", "e9454357ddde15a0c9aea51de8379ca7fa110a6b0d06be716c384de3ee913c6f");

    @Test
    void noFixtureIsEditedAddedOrRemoved() throws IOException {
        var found = new TreeMap<String, String>();
        for (String release : Releases.all()) {
            found.put(release, digest(Releases.file(release, "")));
        }

        assertThat(found).containsExactlyInAnyOrderEntriesOf(DIGESTS);
    }

    private static String digest(Path folder) throws IOException {
        var list = new StringBuilder();
        try (var files = Files.walk(folder)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                list.append(Digests.sha256Hex(file) + "  " + folder.relativize(file) + "\n");
            }
        }
        return Digests.sha256Hex(list.toString());
    }
}
