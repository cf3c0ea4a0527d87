package io.davit.agent.step.kind;

import io.davit.agent.observe.ReadOnlyHost;
import io.davit.agent.profile.Blob;
import io.davit.agent.profile.Profile;
import io.davit.agent.step.context.Comparison;
import io.davit.agent.step.context.StepContext;
import io.davit.agent.step.context.StepEnded;
import io.davit.agent.step.context.StepKind;
import io.davit.agent.step.etcd.SnapshotData;
import io.davit.common.Names;
import io.davit.proto.agent.v1.EnsureBlob;
import io.davit.proto.agent.v1.Step;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Makes of a file that the controller holds what the profile says ({@link SnapshotData}). */
final class EnsureBlobKind implements StepKind {

    private static final Pattern SHA256 = Pattern.compile("[0-9a-f]{64}");

    @Override
    public Comparison check(Step step, Profile profile, ReadOnlyHost host)
            throws StepEnded, IOException {
        EnsureBlob wanted = step.getEnsureBlob();
        return switch (blob(wanted, profile)) {
            case Blob.EtcdSnapshot snapshot -> {
                String directory = SnapshotData.directory(snapshot, wanted);
                yield host.status(directory + "/member").isPresent()
                        ? new Comparison.Same()
                        : Comparison.Different.of(
                                "would create %s from snapshot %s (%d bytes)"
                                        .formatted(
                                                directory, wanted.getName(), wanted.getSizeBytes()),
                                List.of());
            }
        };
    }

    private static Blob blob(EnsureBlob wanted, Profile profile) throws StepEnded {
        Blob blob = StoreBlobKind.blob(wanted.getBlob(), wanted.getName(), profile);
        var problem =
                SHA256.matcher(wanted.getSha256()).matches() && wanted.getSizeBytes() > 0
                        ? SnapshotData.problem(blob, wanted.getParametersMap())
                        : Optional.of("its SHA-256 or its size is missing");
        if (problem.isPresent()) {
            throw StepEnded.failed(
                    "cannot restore %s %s: %s"
                            .formatted(
                                    blob.name(), wanted.getName(), Names.printable(problem.get())));
        }
        return blob;
    }

    @Override
    public Optional<String> apply(Step step, Profile profile, StepContext work)
            throws StepEnded, IOException, InterruptedException {
        EnsureBlob wanted = step.getEnsureBlob();
        return switch (blob(wanted, profile)) {
            case Blob.EtcdSnapshot snapshot ->
                    Optional.of(new SnapshotData(snapshot, wanted, work).make());
        };
    }
}
