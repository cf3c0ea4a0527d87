package io.davit.agent.health;

import io.davit.agent.system.FileView;
import io.davit.common.ProbeDetails;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Checks whether a file that the spec refers to is missing. It never reads the file. */
final class MissingFile {

    /** ProtectHome= and PrivateTmp= hide these directories from the agent, but not from K3s. */
    private static final List<String> HIDDEN =
            List.of("/home", "/root", "/run/user", "/tmp", "/var/tmp");

    private MissingFile() {}

    static ProbeDetails check(String given, FileView files)
            throws ProbeFailedException, IOException {
        Path path = Path.of(given).normalize();
        if (HIDDEN.stream().anyMatch(path::startsWith)) {
            throw new ProbeFailedException("the agent cannot see " + path);
        }
        if (files.status(path.toString()).isPresent()) {
            throw new ProbeFailedException(path + " exists");
        }
        return ProbeDetails.NONE;
    }
}
