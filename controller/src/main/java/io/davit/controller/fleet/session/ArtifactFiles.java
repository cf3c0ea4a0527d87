package io.davit.controller.fleet.session;

import java.util.Optional;

/** What the controller holds for hosts, verified. */
@FunctionalInterface
public interface ArtifactFiles {

    /** The file whose content has this digest, if it is here. */
    Optional<FetchableFile> find(String sha256);
}
