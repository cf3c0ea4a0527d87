package io.davit.controller.fleet.session;

import io.davit.common.Digests;
import io.davit.common.HostId;
import io.davit.common.Names;
import io.davit.controller.fleet.session.BlobUploads.BlobRefusedException;
import io.davit.proto.agent.v1.BlobChunk;
import io.davit.proto.agent.v1.BlobHead;
import io.davit.proto.agent.v1.BlobReceipt;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes one blob of one host.
 *
 * <pre>
 *   OPENED ──head, accepted by the store─▶ TAKING ──all of it, and right──▶ ENDED, kept
 *      └───────anything else──────────────────┴──anything else────────────▶ ENDED, discarded
 * </pre>
 *
 * The next chunk is asked for when the last is written: what is in memory is bounded by the
 * stream's own window.
 */
final class BlobUpload implements StreamObserver<BlobChunk>, Transfer {

    private static final Logger LOG = LoggerFactory.getLogger(BlobUpload.class);
    private static final int LONGEST_CHUNK = 64 << 10;
    private static final long LARGEST = 16L << 30;

    private final HostId host;
    private final BlobUploads uploads;
    private final Transfers transfers;
    private final ServerCallStreamObserver<BlobReceipt> answers;
    private final MessageDigest digest = Digests.sha256();
    private Optional<BlobUploads.Head> head = Optional.empty();
    private Optional<BlobUploads.Incoming> incoming = Optional.empty();
    private long at;
    private boolean over;

    private BlobUpload(
            HostId host,
            BlobUploads uploads,
            Transfers transfers,
            ServerCallStreamObserver<BlobReceipt> answers) {
        this.host = host;
        this.uploads = uploads;
        this.transfers = transfers;
        this.answers = answers;
    }

    static BlobUpload start(
            HostId host,
            BlobUploads uploads,
            Transfers transfers,
            ServerCallStreamObserver<BlobReceipt> answers) {
        var receiver = new BlobUpload(host, uploads, transfers, answers);
        transfers.add(host, receiver);
        answers.disableAutoRequest();
        answers.setOnCancelHandler(receiver::cancelled);
        answers.request(1);
        return receiver;
    }

    @Override
    public synchronized void onNext(BlobChunk chunk) {
        if (over) {
            return;
        }
        try {
            if (head.isEmpty()) {
                open(chunk);
            } else {
                take(chunk);
            }
            answers.request(1);
        } catch (BlobRefusedException refused) {
            refuse(refused);
        } catch (IOException | RuntimeException failure) {
            failed(failure);
        }
    }

    private void open(BlobChunk first) throws BlobRefusedException {
        if (!first.hasHead() || !first.getData().isEmpty()) {
            throw wrong("the first message must contain only the header");
        }
        var said = head(first.getHead());
        incoming =
                Optional.of(
                        uploads.open(
                                host,
                                said,
                                () ->
                                        breakOff(
                                                Status.PERMISSION_DENIED,
                                                "the step that produces this file has finished")));
        head = Optional.of(said);
    }

    private static BlobUploads.Head head(BlobHead said) throws BlobRefusedException {
        var snapshot = said.getEtcdSnapshot();
        if (!said.hasEtcdSnapshot()) {
            throw wrong("the header is not for an etcd snapshot");
        }
        need("name", said.getName(), "[a-z0-9-]{1,64}");
        need("sha256", said.getSha256(), "[0-9a-f]{64}");
        need("size_bytes", said.getSizeBytes(), "[1-9][0-9]*");
        need("member_id", snapshot.getMemberId(), "[0-9a-f]{1,16}");
        need("etcd_version", snapshot.getEtcdVersion(), "[0-9A-Za-z.+-]{1,32}");
        need("revision", snapshot.getRevision(), "[0-9]+");
        need("total_keys", snapshot.getTotalKeys(), "[0-9]+");
        if (said.getSizeBytes() > LARGEST) {
            throw new BlobRefusedException(
                    BlobRefusedException.Cause.NO_ROOM,
                    "the file has %d bytes; the limit is %d"
                            .formatted(said.getSizeBytes(), LARGEST));
        }
        return new BlobUploads.Head(
                said.getOperationId(),
                said.getStepId(),
                said.getAttempt(),
                said.getName(),
                said.getSizeBytes(),
                said.getSha256(),
                new BlobUploads.SnapshotFacts(
                        snapshot.getMemberId(),
                        snapshot.getEtcdVersion(),
                        snapshot.getRevision(),
                        snapshot.getTotalKeys(),
                        Integer.toUnsignedLong(snapshot.getHash())));
    }

    private void take(BlobChunk chunk) throws BlobRefusedException, IOException {
        int length = chunk.getData().size();
        if (chunk.hasHead()) {
            throw wrong("the upload contains a second header");
        }
        if (chunk.getOffset() != at) {
            throw wrong("received offset %d, expected %d".formatted(chunk.getOffset(), at));
        }
        if (length == 0 || length > LONGEST_CHUNK) {
            throw wrong("a chunk has an invalid size of %d bytes".formatted(length));
        }
        if (at + length > head.orElseThrow().sizeBytes()) {
            throw wrong(
                    "the upload is larger than its declared size of %d bytes"
                            .formatted(head.orElseThrow().sizeBytes()));
        }
        byte[] data = chunk.getData().toByteArray();
        digest.update(data);
        incoming.orElseThrow().take(data);
        at += length;
    }

    @Override
    public synchronized void onCompleted() {
        if (over) {
            return;
        }
        try {
            if (head.isEmpty() || at != head.get().sizeBytes()) {
                throw wrong("the upload stopped after %d bytes".formatted(at));
            }
            if (!HexFormat.of().formatHex(digest.digest()).equals(head.get().sha256())) {
                throw wrong("the file does not match its declared SHA-256");
            }
            incoming.orElseThrow().finish();
            end();
            LOG.info("stored {} from host {}: {} bytes", head.get().name(), host, at);
            answers.onNext(BlobReceipt.getDefaultInstance());
            answers.onCompleted();
        } catch (BlobRefusedException refused) {
            refuse(refused);
        } catch (IOException | RuntimeException failure) {
            failed(failure);
        }
    }

    @Override
    public synchronized void onError(Throwable failure) {
        cancelled();
    }

    private synchronized void cancelled() {
        if (!over) {
            LOG.info("an upload from host {} was interrupted after {} bytes", host, at);
            end();
        }
    }

    @Override
    public synchronized void breakOff(Status status, String why) {
        if (!over) {
            end();
            answers.onError(
                    status.withDescription("cannot accept the upload: " + why)
                            .asRuntimeException());
        }
    }

    private void refuse(BlobRefusedException refused) {
        LOG.warn("refused an upload from host {}: {}", host, refused.getMessage());
        Status status =
                switch (refused.refusal()) {
                    case NOT_ASKED -> Status.PERMISSION_DENIED;
                    case NO_ROOM -> Status.RESOURCE_EXHAUSTED;
                    case WRONG -> Status.INVALID_ARGUMENT;
                };
        breakOff(status, String.valueOf(refused.getMessage()));
    }

    private void failed(Exception failure) {
        LOG.error("cannot store an upload from host {}", host, failure);
        breakOff(
                Status.UNAVAILABLE,
                "the controller cannot store the file; see the controller's log");
    }

    /** A field of the head must be of this form. */
    private static void need(String field, Object value, String form) throws BlobRefusedException {
        if (!value.toString().matches(form)) {
            throw wrong(
                    "%s in the header is \"%s\"; expected %s"
                            .formatted(field, Names.printable(value.toString()), form));
        }
    }

    private static BlobRefusedException wrong(String why) {
        return new BlobRefusedException(BlobRefusedException.Cause.WRONG, why);
    }

    private void end() {
        over = true;
        transfers.remove(host, this);
        // does nothing to what is kept
        incoming.ifPresent(BlobUploads.Incoming::discard);
    }
}
