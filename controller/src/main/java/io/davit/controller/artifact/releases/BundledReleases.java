package io.davit.controller.artifact.releases;

import io.davit.controller.model.version.KnownReleases;
import java.util.Map;

/** Releases that came in bundles. */
final class BundledReleases implements Source {

    private final ImportedReleases brought;

    BundledReleases(ImportedReleases brought) {
        this.brought = brought;
    }

    @Override
    public String kind() {
        return "bundles";
    }

    @Override
    public String place() {
        return "imported into this controller";
    }

    @Override
    public boolean near() {
        return true;
    }

    @Override
    public KnownReleases ask() {
        return KnownReleases.of(Map.of(), brought.k3s());
    }
}
