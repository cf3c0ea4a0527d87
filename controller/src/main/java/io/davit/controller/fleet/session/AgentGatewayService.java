package io.davit.controller.fleet.session;

import io.davit.common.HostId;
import io.davit.controller.fleet.enroll.Renewals;
import io.davit.controller.security.access.Answers;
import io.davit.controller.security.access.Peer;
import io.davit.proto.agent.v1.AgentGatewayGrpc;
import io.davit.proto.agent.v1.AgentMessage;
import io.davit.proto.agent.v1.ArtifactChunk;
import io.davit.proto.agent.v1.BlobChunk;
import io.davit.proto.agent.v1.BlobReceipt;
import io.davit.proto.agent.v1.ControllerMessage;
import io.davit.proto.agent.v1.FetchArtifactRequest;
import io.davit.proto.agent.v1.RenewRequest;
import io.davit.proto.agent.v1.RenewResponse;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Clock;

/** The agents' port's only service. */
public final class AgentGatewayService extends AgentGatewayGrpc.AgentGatewayImplBase {

    private final GrpcAgents agents;
    private final CertificateSigner signer;
    private final ArtifactGate gate;
    private final ArtifactFiles files;
    private final BlobUploads blobs;
    private final Renewals renewals;
    private final Clock clock;

    /**
     * Serves agents.
     *
     * @param signer answers certificate requests
     * @param gate says what a host may fetch now
     * @param files what there is to fetch
     * @param blobs takes what hosts send
     * @param renewals gives hosts other certificates
     */
    public AgentGatewayService(
            GrpcAgents agents,
            CertificateSigner signer,
            ArtifactGate gate,
            ArtifactFiles files,
            BlobUploads blobs,
            Renewals renewals,
            Clock clock) {
        this.agents = agents;
        this.signer = signer;
        this.gate = gate;
        this.files = files;
        this.blobs = blobs;
        this.renewals = renewals;
        this.clock = clock;
    }

    @Override
    public StreamObserver<AgentMessage> session(StreamObserver<ControllerMessage> answers) {
        Peer peer = Peer.current();
        var session =
                new AgentSession(
                        peer.requireHost(),
                        peer.ip(),
                        (ServerCallStreamObserver<ControllerMessage>) answers,
                        agents.sessions(),
                        signer,
                        () -> renewals.shown(peer.requireHost(), peer.serial()),
                        clock);
        agents.sessions().opened(session);
        return session;
    }

    @Override
    public void renew(RenewRequest request, StreamObserver<RenewResponse> observer) {
        Peer peer = Peer.current();
        Answers.unary(observer, () -> renewals.renew(peer, request));
    }

    @Override
    public void fetchArtifact(
            FetchArtifactRequest request, StreamObserver<ArtifactChunk> observer) {
        HostId host = Peer.current().requireHost();
        String sha256 = request.getSha256();
        if (!sha256.matches("[0-9a-f]{64}") || !gate.mayFetch(host, sha256)) {
            refuse(
                    observer,
                    Status.PERMISSION_DENIED,
                    "no step that is running on this host needs this artifact");
            return;
        }
        var file = files.find(sha256);
        try {
            if (file.isEmpty()) {
                refuse(observer, Status.NOT_FOUND, "the artifact is not in the controller's cache");
            } else if (request.getOffset() < 0 || request.getOffset() > file.get().sizeBytes()) {
                refuse(observer, Status.OUT_OF_RANGE, "the offset is past the end of the file");
            } else {
                ArtifactStream.start(
                        host,
                        sha256,
                        file.get(),
                        request.getOffset(),
                        (ServerCallStreamObserver<ArtifactChunk>) observer,
                        agents.transfers());
                agents.endTransfersIfRemoved(host);
            }
        } catch (IOException e) {
            refuse(
                    observer,
                    Status.INTERNAL,
                    "the controller cannot read the file: " + e.getMessage());
        }
    }

    @Override
    public StreamObserver<BlobChunk> putBlob(StreamObserver<BlobReceipt> observer) {
        HostId host = Peer.current().requireHost();
        var receiver =
                BlobUpload.start(
                        host,
                        blobs,
                        agents.transfers(),
                        (ServerCallStreamObserver<BlobReceipt>) observer);
        agents.endTransfersIfRemoved(host);
        return receiver;
    }

    private static void refuse(StreamObserver<?> observer, Status status, String why) {
        observer.onError(
                status.withDescription("cannot fetch artifact: " + why).asRuntimeException());
    }
}
