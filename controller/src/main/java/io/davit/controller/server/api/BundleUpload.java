package io.davit.controller.server.api;

import io.davit.common.Digests;
import io.davit.common.Names;
import io.davit.controller.artifact.bundle.BadBundleException;
import io.davit.controller.artifact.bundle.BundleImport;
import io.davit.controller.artifact.bundle.BundleImport.Taken;
import io.davit.controller.artifact.cache.ArtifactStore;
import io.davit.controller.security.access.Answers;
import io.davit.controller.security.audit.Actor;
import io.davit.proto.operator.v1.BundleStart;
import io.davit.proto.operator.v1.ImportBundleRequest;
import io.davit.proto.operator.v1.ImportBundleResponse;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives one bundle into a file of its own, which goes however the call ends. What is received is
 * read only when it is whole and has the SHA-256 that was announced.
 */
final class BundleUpload extends Upload<ImportBundleRequest, ImportBundleResponse> {

    private static final Logger LOG = LoggerFactory.getLogger(BundleUpload.class);
    private static final long LONGEST = 64L << 30;
    private static final int LONGEST_CHUNK = 1 << 20;

    private final ArtifactStore store;
    private final BundleImport bundles;
    private final Actor actor;
    private final Semaphore one;
    private final Function<Taken, ImportBundleResponse> answer;
    private final MessageDigest digest = Digests.sha256();
    private Optional<Receiving> receiving = Optional.empty();

    /**
     * A call that begins.
     *
     * @param one only one bundle is received at a time
     */
    BundleUpload(
            ArtifactStore store,
            BundleImport bundles,
            Actor actor,
            Semaphore one,
            Function<Taken, ImportBundleResponse> answer,
            StreamObserver<ImportBundleResponse> observer) {
        super(observer);
        this.store = store;
        this.bundles = bundles;
        this.actor = actor;
        this.one = one;
        this.answer = answer;
    }

    private static final class Receiving {

        private final BundleStart announced;
        private final ArtifactStore.Incoming incoming;
        private final OutputStream out;
        private long bytes;

        Receiving(BundleStart announced, ArtifactStore.Incoming incoming) throws IOException {
            this.announced = announced;
            this.incoming = incoming;
            try {
                this.out = Files.newOutputStream(incoming.file());
            } catch (IOException e) {
                incoming.close();
                throw e;
            }
        }
    }

    @Override
    void take(ImportBundleRequest piece) throws IOException {
        switch (piece.getPartCase()) {
            case START -> begin(piece.getStart());
            case CHUNK -> take(piece.getChunk().toByteArray());
            case PART_NOT_SET ->
                    throw refused(Status.INVALID_ARGUMENT, "the upload contains an empty message");
        }
    }

    @Override
    StatusRuntimeException notKept(IOException why) {
        return refused(Status.FAILED_PRECONDITION, String.valueOf(why.getMessage()));
    }

    private void begin(BundleStart start) throws IOException {
        if (receiving.isPresent()) {
            throw refused(Status.INVALID_ARGUMENT, "the upload contains a second header");
        }
        if (!start.getSha256().matches("[0-9a-f]{64}")) {
            throw refused(
                    Status.INVALID_ARGUMENT,
                    "invalid SHA-256 \"%s\"; expected 64 lower-case hex digits"
                            .formatted(Names.printable(start.getSha256())));
        }
        if (start.getSizeBytes() <= 0 || start.getSizeBytes() > LONGEST) {
            throw refused(
                    Status.INVALID_ARGUMENT,
                    "invalid size of %d bytes; expected 1 to %d"
                            .formatted(start.getSizeBytes(), LONGEST));
        }
        if (!one.tryAcquire()) {
            throw refused(
                    Status.FAILED_PRECONDITION,
                    "another bundle is being imported; try again when that import has finished");
        }
        try {
            receiving = Optional.of(new Receiving(start, store.incoming(start.getSizeBytes())));
        } finally {
            if (receiving.isEmpty()) {
                one.release();
            }
        }
    }

    private void take(byte[] chunk) throws IOException {
        var now =
                receiving.orElseThrow(
                        () -> refused(Status.INVALID_ARGUMENT, "the upload has no header"));
        now.bytes += chunk.length;
        if (chunk.length > LONGEST_CHUNK || now.bytes > now.announced.getSizeBytes()) {
            throw refused(Status.INVALID_ARGUMENT, "the upload is larger than its declared size");
        }
        digest.update(chunk);
        now.out.write(chunk);
    }

    @Override
    ImportBundleResponse conclude() {
        var now =
                receiving.orElseThrow(
                        () -> refused(Status.INVALID_ARGUMENT, "the upload has no header"));
        try {
            now.out.close();
            String actual = HexFormat.of().formatHex(digest.digest());
            if (!actual.equals(now.announced.getSha256())) {
                throw refused(
                        Status.DATA_LOSS,
                        "received %d of %d bytes with SHA-256 %s; expected SHA-256 %s"
                                .formatted(
                                        now.bytes,
                                        now.announced.getSizeBytes(),
                                        actual,
                                        now.announced.getSha256()));
            }
            return answer.apply(bundles.run(now.incoming.file(), actual, actor));
        } catch (IOException | BadBundleException e) {
            throw refused(
                    Status.FAILED_PRECONDITION,
                    "%s; nothing was imported".formatted(e.getMessage()),
                    "copy the bundle again, or re-create it with `davit artifacts export`");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw refused(Status.UNAVAILABLE, "the controller is stopping");
        }
    }

    @Override
    void forget() {
        receiving.ifPresent(now -> {
            try (now.incoming) {
                now.out.close();
            } catch (IOException e) {
                LOG.warn("cannot remove {}: {}", now.incoming.file(), e.getMessage());
            } finally {
                one.release();
            }
        });
        receiving = Optional.empty();
    }

    private static StatusRuntimeException refused(Status status, String why) {
        return Answers.refusal(status, "cannot import the bundle: " + why);
    }

    private static StatusRuntimeException refused(Status status, String why, String remedy) {
        return Answers.refusal(status, "cannot import the bundle: " + why, remedy);
    }
}
