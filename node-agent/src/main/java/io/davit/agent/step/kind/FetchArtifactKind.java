package io.davit.agent.step.kind;

import io.davit.agent.journal.Ledger;
import io.davit.agent.journal.Ledger.ArtifactEntry;
import io.davit.agent.observe.Effect;
import io.davit.agent.observe.PlacedArtifact;
import io.davit.agent.observe.ReadOnlyHost;
import io.davit.agent.profile.Artifact;
import io.davit.agent.profile.Profile;
import io.davit.agent.step.context.Comparison;
import io.davit.agent.step.context.StepContext;
import io.davit.agent.step.context.StepEnded;
import io.davit.agent.step.context.StepKind;
import io.davit.agent.step.download.ArtifactContent;
import io.davit.proto.agent.v1.EnsureArtifact;
import io.davit.proto.agent.v1.Step;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Another version of an artifact, whole on the disk, while the one before stays in place: a service
 * that dies meanwhile starts as it was. Putting it in place is {@link EnsureArtifactKind}'s.
 */
final class FetchArtifactKind implements StepKind {

    private final ArtifactContent content;

    FetchArtifactKind(ArtifactContent content) {
        this.content = content;
    }

    @Override
    public Comparison check(Step step, Profile profile, ReadOnlyHost host)
            throws StepEnded, IOException {
        EnsureArtifact fetch = step.getFetchArtifact();
        Artifact artifact = content.artifact(fetch, profile);
        String directory = PlacedArtifact.directory(fetch.getSha256());
        boolean there = host.status(directory).isPresent();
        ArtifactEntry known = host.ledger().artifacts().get(Ledger.fetched(artifact.name()));
        if (there
                && known != null
                && known.sha256().equals(fetch.getSha256())
                && ArtifactContent.isWhole(known, directory, host)) {
            return new Comparison.Same();
        }
        if (!there) {
            content.needRoom(fetch, host);
        }
        return Comparison.Different.of(
                "would download %s %s (%d bytes) without installing it"
                        .formatted(fetch.getArtifact(), fetch.getVersion(), fetch.getSizeBytes()),
                List.of(
                        new Effect.DirectoryMade(directory, 0755, "root", "root"),
                        new Effect.LedgerChanged(ledger ->
                                ledger.withArtifact(
                                        Ledger.fetched(artifact.name()),
                                        ArtifactContent.entry(fetch, new TreeMap<>(), "")))));
    }

    @Override
    public Optional<String> apply(Step step, Profile profile, StepContext work)
            throws StepEnded, IOException, InterruptedException {
        EnsureArtifact fetch = step.getFetchArtifact();
        Artifact artifact = content.artifact(fetch, profile);
        String directory = content.bring(fetch, artifact, work);
        var files = new TreeMap<>(ArtifactContent.digests(directory, work.host()));
        work.ledger(ledger ->
                ledger.withArtifact(
                        Ledger.fetched(artifact.name()), ArtifactContent.entry(fetch, files, "")));
        ArtifactContent.forgetOld(work);
        return Optional.of(
                "downloaded %s %s; not installed yet"
                        .formatted(fetch.getArtifact(), fetch.getVersion()));
    }
}
