package io.davit.controller.engine.run;

import io.davit.controller.engine.ports.ArtifactCatalog.ArtifactException;
import io.davit.controller.plan.step.Catalog.ArtifactFile;

/** Gets published files to where hosts fetch them. */
public interface ArtifactStaging {

    /**
     * Makes sure that the controller holds the file, held to its checksum, so that hosts can fetch
     * it.
     *
     * @throws ArtifactException with the remedy, when it cannot be had or is not what was published
     */
    void stage(ArtifactFile file) throws ArtifactException, InterruptedException;
}
