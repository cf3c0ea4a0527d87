package io.davit.agent.step.kind;

import io.davit.agent.journal.Ledger;
import io.davit.agent.journal.Ledger.ArtifactEntry;
import io.davit.agent.observe.Effect;
import io.davit.agent.observe.Obstacles;
import io.davit.agent.observe.PlacedArtifact;
import io.davit.agent.observe.ReadOnlyHost;
import io.davit.agent.profile.Artifact;
import io.davit.agent.profile.Profile;
import io.davit.agent.step.context.Comparison;
import io.davit.agent.step.context.StepContext;
import io.davit.agent.step.context.StepEnded;
import io.davit.agent.step.context.StepKind;
import io.davit.agent.step.download.ArtifactContent;
import io.davit.agent.system.HostFiles;
import io.davit.proto.agent.v1.EnsureArtifact;
import io.davit.proto.agent.v1.Step;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * 1. the files are there ({@link ArtifactContent}); 2. links are turned, copies made; 3. the ledger
 * knows it as current, the one before is kept, older ones go.
 */
public final class EnsureArtifactKind implements StepKind {

    private final ArtifactContent content;

    public EnsureArtifactKind(ArtifactContent content) {
        this.content = content;
    }

    @Override
    public Comparison check(Step step, Profile profile, ReadOnlyHost host)
            throws StepEnded, IOException, InterruptedException {
        EnsureArtifact ensure = step.getEnsureArtifact();
        Artifact artifact = content.artifact(ensure, profile);
        ArtifactEntry current = host.ledger().artifacts().get(artifact.name());
        if (current != null
                && current.sha256().equals(ensure.getSha256())
                && current.version().equals(ensure.getVersion())
                && PlacedArtifact.inPlace(artifact, current, host)) {
            return new Comparison.Same();
        }
        for (String path : claims(ensure, artifact)) {
            if (Obstacles.file(path, host).isPresent()) {
                throw StepEnded.blocked(
                        "cannot install %s: path %s exists and was not made by Davit"
                                .formatted(ensure.getArtifact(), path),
                        "check the file, then move or delete it");
            }
        }
        boolean there = host.status(PlacedArtifact.directory(ensure.getSha256())).isPresent();
        if (!there) {
            content.needRoom(ensure, host);
        }
        if (artifact.form() instanceof Artifact.Copied copied) {
            ArtifactContent.needSpace(ensure, copied.directory(), ensure.getSizeBytes(), host);
        }
        String change =
                there
                        ? "would install %s %s".formatted(ensure.getArtifact(), ensure.getVersion())
                        : "would fetch %s %s (%d bytes)"
                                .formatted(
                                        ensure.getArtifact(),
                                        ensure.getVersion(),
                                        ensure.getSizeBytes());
        return Comparison.Different.of(change, effects(ensure, artifact, profile));
    }

    private static List<String> claims(EnsureArtifact ensure, Artifact artifact) {
        var claims = new ArrayList<>(PlacedArtifact.links(artifact).keySet());
        if (artifact.form() instanceof Artifact.Copied copied) {
            claims.add(copied.directory() + "/" + ensure.getFileName());
        }
        return claims;
    }

    private static List<Effect> effects(EnsureArtifact ensure, Artifact artifact, Profile profile) {
        var effects = new ArrayList<Effect>();
        PlacedArtifact.links(artifact)
                .forEach((path, file) ->
                        effects.add(
                                new Effect.LinkMade(
                                        path,
                                        "%s/%s"
                                                .formatted(
                                                        PlacedArtifact.directory(
                                                                ensure.getSha256()),
                                                        file))));
        effects.add(
                new Effect.LedgerChanged(ledger ->
                        ledger.withPaths(profile.role(), claims(ensure, artifact))
                                .withArtifact(
                                        artifact.name(),
                                        ArtifactContent.entry(ensure, new TreeMap<>(), ""))));
        return effects;
    }

    @Override
    public Optional<String> apply(Step step, Profile profile, StepContext work)
            throws StepEnded, IOException, InterruptedException {
        EnsureArtifact ensure = step.getEnsureArtifact();
        Artifact artifact = content.artifact(ensure, profile);
        work.claim(profile.role(), claims(ensure, artifact));
        String directory = content.bring(ensure, artifact, work);
        place(ensure, artifact, directory, profile, work);
        remember(ensure, artifact, directory, work);
        ArtifactContent.forgetOld(work);
        return Optional.of("installed %s %s".formatted(ensure.getArtifact(), ensure.getVersion()));
    }

    private static void place(
            EnsureArtifact ensure,
            Artifact artifact,
            String directory,
            Profile profile,
            StepContext work)
            throws IOException {
        HostFiles files = work.system().files();
        for (var link : PlacedArtifact.links(artifact).entrySet()) {
            String target = directory + "/" + link.getValue();
            if (files.status(target).isEmpty()) {
                files.delete(link.getKey()); // optional in this version
            } else if (!files.linkTarget(link.getKey()).equals(Optional.of(target))) {
                files.link(link.getKey(), target);
            }
        }
        if (artifact.form() instanceof Artifact.Copied copied) {
            files.makeOwnDirectories(copied.directory(), 0755);
            String to = copied.directory() + "/" + ensure.getFileName();
            files.copy(directory + "/" + ensure.getFileName(), to, 0644);
            ArtifactEntry before = work.ledger().artifacts().get(artifact.name());
            if (before != null && !before.fileName().equals(ensure.getFileName())) {
                String old = copied.directory() + "/" + before.fileName();
                files.delete(old); // k3s imports every archive that lies there
                work.ledger(ledger -> ledger.withoutPath(profile.role(), old));
            }
        }
    }

    private static void remember(
            EnsureArtifact ensure, Artifact artifact, String directory, StepContext work)
            throws IOException {
        var digests = ArtifactContent.digests(directory, work.host());
        work.ledger((Ledger ledger) -> {
            ArtifactEntry before = ledger.artifacts().get(artifact.name());
            String previous =
                    before == null
                            ? ""
                            : before.sha256().equals(ensure.getSha256())
                                    ? before.previous()
                                    : before.sha256();
            return ledger.withoutArtifact(Ledger.fetched(artifact.name()))
                    .withArtifact(
                            artifact.name(), ArtifactContent.entry(ensure, digests, previous));
        });
    }
}
