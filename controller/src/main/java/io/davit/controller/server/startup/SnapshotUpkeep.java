package io.davit.controller.server.startup;

import io.davit.common.HostNeeds;
import io.davit.controller.backup.archive.SnapshotExport;
import io.davit.controller.backup.offsite.BucketPlace;
import io.davit.controller.backup.offsite.DirectoryPlace;
import io.davit.controller.backup.offsite.Place;
import io.davit.controller.backup.offsite.SnapshotCopies;
import io.davit.controller.backup.verify.TrialRestores;
import io.davit.controller.cluster.accepted.AcceptedClusters;
import io.davit.controller.cluster.credentials.Escrow;
import io.davit.controller.cluster.reconcile.Reconcilers;
import io.davit.controller.cluster.snapshot.Safekeeping;
import io.davit.controller.cluster.snapshot.Snapshot;
import io.davit.controller.cluster.snapshot.Snapshots;
import io.davit.controller.engine.ports.ArtifactCatalog.ArtifactException;
import io.davit.controller.model.version.EtcdVersion;
import io.davit.controller.model.version.K3sVersion;
import io.davit.controller.plan.step.Catalog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What is done with snapshots beside holding them, as the configuration says. */
final class SnapshotUpkeep {

    private final Foundation base;
    private final AcceptedClusters clusters;
    private final Snapshots snapshots;
    private final Safekeeping safekeeping;
    private final Optional<SnapshotCopies> copies;
    private final Optional<TrialRestores> trials;

    SnapshotUpkeep(Foundation base, AcceptedClusters clusters, Snapshots snapshots) {
        this.base = base;
        this.clusters = clusters;
        this.snapshots = snapshots;
        this.safekeeping = new Safekeeping(base.changes(), base.records());
        var settings = base.config().snapshots();
        this.copies = settings.copies().map(this::copies);
        this.trials = settings.trials().map(this::trials);
    }

    void start(Reconcilers reconcilers) {
        trials.ifPresent(TrialRestores::deleteLeftovers);
        trials.ifPresent(it -> reconcilers.global("test restores", _ -> Optional.of(it.look())));
        copies.ifPresent(it -> reconcilers.global("snapshot copies", _ -> Optional.of(it.look())));
    }

    private List<String> clusterNames() {
        return clusters.all().stream().map(it -> it.spec().cluster().name()).toList();
    }

    private SnapshotCopies copies(SnapshotSettings.Copies settings) {
        Path state = base.config().state();
        Place place =
                switch (settings.where()) {
                    case SnapshotSettings.Folder(var folder) ->
                            new DirectoryPlace(folder, state, base.room(), base.clock());
                    case SnapshotSettings.InBucket(var folder, var bucket) ->
                            new BucketPlace(bucket, folder, base.clock());
                };
        return new SnapshotCopies(
                this::clusterNames,
                snapshots,
                safekeeping,
                new SnapshotExport(
                        state,
                        base.records(),
                        base.secrets(),
                        Version.current(),
                        base.clock(),
                        base.random()),
                new SnapshotCopies.Settings(place, settings.passphrase(), settings.kept()));
    }

    private TrialRestores trials(Duration every) {
        return new TrialRestores(
                this::clusterNames,
                snapshots,
                safekeeping,
                cluster -> Escrow.bootstrapKeys(base.records(), base.secrets(), cluster),
                this::etcd,
                new TrialRestores.Settings(
                        base.config().state().resolve("trial"), base.room(), every),
                base.clock());
    }

    /** It is held already, if hosts of this architecture have it. */
    private Path etcd(Snapshot snapshot) throws IOException, InterruptedException {
        String version = snapshot.content().etcdVersion();
        var etcd = EtcdVersion.parse(version);
        var k3s = K3sVersion.parse(snapshot.origin().k3sVersion());
        if (etcd.isEmpty() || k3s.isEmpty()) {
            throw new IOException("the snapshot has an unknown etcd version: " + version);
        }
        Set<String> arch = Set.of(HostNeeds.arch());
        var known = find(base.releases().known(k3s.get(), etcd.get(), arch), version);
        var file =
                known.isPresent()
                        ? known
                        : find(base.releases().planned(k3s.get(), etcd.get(), arch), version);
        if (file.isEmpty()) {
            throw new IOException(
                    "etcd %s for %s is not available; add it with `davit artifacts import`"
                            .formatted(version, HostNeeds.arch()));
        }
        try {
            base.artifacts().stage(file.get());
        } catch (ArtifactException e) {
            throw new IOException(e.getMessage() + "; " + e.remedy(), e);
        }
        return base.artifacts().file(file.get().sha256()).orElseThrow();
    }

    private static Optional<Catalog.ArtifactFile> find(Catalog catalog, String version) {
        return catalog.find("etcd", version, HostNeeds.arch());
    }

    /** What is known of a cluster's snapshots beside that they are held. */
    Safekeeping safekeeping() {
        return safekeeping;
    }

    /** What is wrong with them. */
    Safekeeping.Problems problems(String cluster) {
        return new Safekeeping.Problems(
                safekeeping.copyProblem(cluster),
                lastTrial(cluster).filter(it -> !it.problem().isEmpty()));
    }

    /**
     * When the newest was taken that is in the second place.
     *
     * @return the epoch where none is; empty where there is no second place
     */
    Optional<Instant> lastCopy(String cluster) {
        return copies.map(_ ->
                safekeeping.copied(cluster).map(Safekeeping.Copied::takenAt).orElse(Instant.EPOCH));
    }

    /** Empty where none was tried, or none is to be. */
    Optional<Safekeeping.Tried> lastTrial(String cluster) {
        return trials.flatMap(_ -> safekeeping.tried(cluster));
    }
}
