package io.davit.controller.artifact.bundle;

import io.davit.common.HostNeeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The OS releases that hosts may have: "debian-12". */
public final class OsRelease {

    private static final List<Path> FILES =
            List.of(Path.of("/usr/lib/os-release"), Path.of("/etc/os-release"));

    private OsRelease() {}

    /** This machine's own, if it is one of them. */
    public static Optional<String> ofThisMachine() throws IOException {
        for (Path file : FILES) {
            if (Files.isRegularFile(file)) {
                String text = Files.readString(file);
                return Optional.of(
                                HostNeeds.osRelease(text, "ID")
                                        + "-"
                                        + HostNeeds.osRelease(text, "VERSION_ID"))
                        .filter(HostNeeds.SYSTEMS::contains);
            }
        }
        return Optional.empty();
    }
}
