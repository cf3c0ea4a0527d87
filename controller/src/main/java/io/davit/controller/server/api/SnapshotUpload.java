package io.davit.controller.server.api;

import com.google.protobuf.ByteString;
import io.davit.common.Digests;
import io.davit.common.Secret;
import io.davit.controller.backup.archive.ExportedSnapshot;
import io.davit.controller.cluster.credentials.MaterialImport;
import io.davit.controller.cluster.snapshot.Snapshot;
import io.davit.controller.cluster.snapshot.SnapshotStore;
import io.davit.controller.fleet.session.BlobUploads.BlobRefusedException;
import io.davit.controller.fleet.session.BlobUploads.Incoming;
import io.davit.controller.security.access.Answers;
import io.davit.controller.security.audit.Actor;
import io.davit.proto.operator.v1.ImportSnapshotRequest;
import io.davit.proto.operator.v1.ImportSnapshotResponse;
import io.davit.proto.operator.v1.SnapshotFiles;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;

/**
 * Takes back one exported snapshot. Its cluster's keys are looked at before anything is written,
 * and kept when all of it has come.
 */
final class SnapshotUpload extends Upload<ImportSnapshotRequest, ImportSnapshotResponse> {

    private final SnapshotStore store;
    private final MaterialImport material;
    private final Actor actor;
    private final BiFunction<Snapshot, Boolean, ImportSnapshotResponse> answer;
    private final MessageDigest digest = Digests.sha256();
    private Optional<Arriving> arriving = Optional.empty();

    private record Arriving(ExportedSnapshot exported, Incoming incoming) {}

    /**
     * @param answer to whoever asks; whether the snapshot was held already
     */
    SnapshotUpload(
            SnapshotStore store,
            MaterialImport material,
            Actor actor,
            BiFunction<Snapshot, Boolean, ImportSnapshotResponse> answer,
            StreamObserver<ImportSnapshotResponse> observer) {
        super(observer);
        this.store = store;
        this.material = material;
        this.actor = actor;
        this.answer = answer;
    }

    @Override
    void take(ImportSnapshotRequest piece) throws IOException {
        switch (piece.getPartCase()) {
            case START -> begin(piece.getStart());
            case CHUNK -> take(piece.getChunk());
            case PART_NOT_SET -> throw refused("the upload contains an empty message", "");
        }
    }

    @Override
    StatusRuntimeException notKept(IOException why) {
        return refused(String.valueOf(why.getMessage()), "");
    }

    private void begin(SnapshotFiles start) throws IOException {
        if (arriving.isPresent()) {
            throw refused("the upload contains a second header", "");
        }
        var files = new TreeMap<String, Secret>();
        start.getFilesMap()
                .forEach((name, content) -> files.put(name, Secret.of(content.toByteArray())));
        var exported = ExportedSnapshot.of(files);
        var snapshot = exported.snapshot();
        material.against(snapshot.cluster(), exported.material())
                .ifPresent(why -> {
                    throw refused(why.cause(), why.remedy());
                });
        if (store.isWhole(snapshot)) {
            answerNow(() -> answer.apply(snapshot, true));
        } else {
            arriving = Optional.of(new Arriving(exported, store.open(snapshot)));
        }
    }

    private void take(ByteString chunk) throws IOException {
        byte[] data = chunk.toByteArray();
        digest.update(data);
        arriving.orElseThrow(() -> refused("the upload has no header", "")).incoming().take(data);
    }

    @Override
    ImportSnapshotResponse conclude() {
        var now = arriving.orElseThrow(() -> refused("the upload has no header", ""));
        var snapshot = now.exported().snapshot();
        if (!HexFormat.of().formatHex(digest.digest()).equals(snapshot.content().sha256())) {
            throw refused(
                    "its size or checksum does not match its manifest",
                    "use another copy of the snapshot");
        }
        try {
            material.take(actor, snapshot.cluster(), now.exported().material());
            now.incoming().finish();
        } catch (IOException | BlobRefusedException e) {
            throw refused(String.valueOf(e.getMessage()), "");
        }
        return answer.apply(snapshot, false);
    }

    @Override
    void forget() {
        arriving.ifPresent(it -> it.incoming().discard());
        arriving = Optional.empty();
    }

    private static StatusRuntimeException refused(String why, String remedy) {
        return Answers.refusal(
                Status.FAILED_PRECONDITION, "cannot import the snapshot: " + why, remedy);
    }
}
