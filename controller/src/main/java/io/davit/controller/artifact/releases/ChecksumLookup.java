package io.davit.controller.artifact.releases;

import io.davit.controller.model.version.K3sVersion;
import java.io.IOException;
import java.net.URI;
import java.util.List;

/**
 * Checks whether one K3s release exists by requesting its checksum file. Unlike the list of
 * releases, this works for releases of any age and uses none of GitHub's API quota.
 *
 * @param base the base URL of the release files
 */
record ChecksumLookup(String base, Web web) {

    /**
     * Returns whether the release exists for any supported architecture.
     *
     * @throws IOException if the server does not say
     */
    boolean exists(K3sVersion version) throws IOException, InterruptedException {
        String release = base + "/" + version.toString().replace("+", "%2B");
        for (String arch : List.of("amd64", "arm64")) {
            if (web.find(URI.create(release + "/sha256sum-" + arch + ".txt")).isPresent()) {
                return true;
            }
        }
        return false;
    }
}
