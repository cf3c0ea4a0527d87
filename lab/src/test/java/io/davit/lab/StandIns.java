package io.davit.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;

/** The stand-in for K3s in several versions. */
final class StandIns {

    private StandIns() {}

    /** A run whose mirror has them; they are written below this folder. */
    static Lab lab(String run, Path folder, String... versions) throws IOException {
        String program = Files.readString(new Lab(run).home().resolve("lab/k3s/k3s"));
        for (String version : versions) {
            Path file = Files.createDirectories(folder.resolve(version)).resolve("k3s");
            Files.writeString(
                    file,
                    program.replaceFirst("(?m)^VERSION = '[^']*'$", "VERSION = '" + version + "'"));
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        return new Lab(run, Map.of("DAVIT_K3S", folder.toString()));
    }
}
