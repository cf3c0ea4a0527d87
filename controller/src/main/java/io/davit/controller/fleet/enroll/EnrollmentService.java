package io.davit.controller.fleet.enroll;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import io.davit.common.Csr;
import io.davit.common.HostId;
import io.davit.common.Keys;
import io.davit.common.Names;
import io.davit.common.Pem;
import io.davit.common.Secret;
import io.davit.controller.security.access.Answers;
import io.davit.controller.security.access.Peer;
import io.davit.controller.security.access.PeerClass;
import io.davit.controller.security.audit.Change;
import io.davit.controller.security.audit.Changes;
import io.davit.controller.security.pki.ControllerPki;
import io.davit.proto.agent.v1.BeginRequest;
import io.davit.proto.agent.v1.BeginResponse;
import io.davit.proto.agent.v1.Enrolled;
import io.davit.proto.agent.v1.EnrollmentGrpc;
import io.davit.proto.agent.v1.FinishRequest;
import io.davit.proto.agent.v1.FinishResponse;
import io.davit.proto.agent.v1.HostFacts;
import io.davit.proto.agent.v1.Pending;
import io.davit.proto.agent.v1.Protocol;
import io.davit.proto.agent.v1.RejoinRequest;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The enrolment port's only service. Its caller has no identity yet, so everything it sends is
 * foreign: bounded, checked, and never repeated in a log unescaped.
 */
public final class EnrollmentService extends EnrollmentGrpc.EnrollmentImplBase {

    private static final Logger LOG = LoggerFactory.getLogger(EnrollmentService.class);
    private static final int ASK_AGAIN_SECONDS = 5;

    private final Enrolments enrolments;
    private final Renewals renewals;
    private final Changes changes;
    private final ControllerPki pki;
    private final PeerRate rate;
    private final long epoch;
    private final Clock clock;
    private final SecureRandom random;

    /**
     * The service of one epoch.
     *
     * @param perSecond how many attempts one address may begin in a second, after a burst of five
     *     times as many
     */
    public EnrollmentService(
            Changes changes,
            ControllerPki pki,
            Renewals renewals,
            LiveHosts live,
            long epoch,
            double perSecond,
            Clock clock,
            SecureRandom random) {
        this.enrolments =
                new Enrolments(changes, pki, live::connectedFrom, live::isHere, clock, random);
        this.renewals = renewals;
        this.changes = changes;
        this.pki = pki;
        this.rate = new PeerRate(perSecond, 5 * perSecond, clock);
        this.epoch = epoch;
        this.clock = clock;
        this.random = random;
    }

    /** Gives every connection of the enrolment listener its own nonce. */
    public ServerTransportFilter connectionFilter() {
        return EnrolConnection.filter();
    }

    /** Tells the service on which connection a call came. */
    public ServerInterceptor connectionInterceptor() {
        return EnrolConnection.interceptor();
    }

    @Override
    public void begin(BeginRequest request, StreamObserver<BeginResponse> observer) {
        Answers.unary(observer, () -> begin(request));
    }

    private BeginResponse begin(BeginRequest request) {
        EnrolConnection connection = EnrolConnection.current();
        if (!rate.admit(connection.peer())) {
            throw Answers.refusal(
                    Status.RESOURCE_EXHAUSTED,
                    "cannot start enrollment: too many attempts from this address; try again"
                            + " shortly");
        }
        if (request.getProtocolVersion() != Protocol.PROTOCOL_CURRENT_VALUE) {
            throw Answers.refusal(
                    Status.FAILED_PRECONDITION,
                    "cannot start enrollment: the agent uses protocol version %d, but this controller uses %d; install the agent that matches the controller's version"
                            .formatted(
                                    request.getProtocolVersion(), Protocol.PROTOCOL_CURRENT_VALUE));
        }
        return BeginResponse.newBuilder()
                .setNonce(ByteString.copyFrom(connection.newNonce(random, clock)))
                .build();
    }

    @Override
    public void finish(FinishRequest request, StreamObserver<FinishResponse> observer) {
        Answers.unary(observer, () -> finish(request));
    }

    private FinishResponse finish(FinishRequest request) {
        EnrolConnection connection = EnrolConnection.current();
        // Without a nonce nobody has passed the rate limit of Begin: no log line, no row, no disk.
        requireNonce(request.getNonce(), connection);
        return recorded(
                connection,
                Enrolments.METHOD,
                "token/" + Names.printable(request.getTokenId()),
                () -> {
                    PublicKey key = provenKey(request, connection);
                    Enrolments.Result result =
                            enrolments.enrol(
                                    new Enrolments.Attempt(
                                            tokenId(request),
                                            Secret.of(request.getSecret().toByteArray()),
                                            key,
                                            describe(request.getFacts()),
                                            connection.peer()),
                                    Peer.current().actor());
                    return answer(result, connection);
                });
    }

    @Override
    public void rejoin(RejoinRequest request, StreamObserver<Enrolled> observer) {
        Answers.unary(observer, () -> rejoin(request));
    }

    private Enrolled rejoin(RejoinRequest request) {
        EnrolConnection connection = EnrolConnection.current();
        requireNonce(request.getNonce(), connection);
        return recorded(
                connection,
                "davit.agent.v1.Enrollment/Rejoin",
                "host/" + Names.printable(request.getHostId()),
                () -> {
                    HostId host = Answers.valid(() -> new HostId(request.getHostId()));
                    String chain =
                            renewals.rejoin(
                                    host,
                                    provenCertificate(host, request, connection),
                                    verifiedKey(request.getCsr()),
                                    Peer.current().actor());
                    LOG.info("host {} rejoined from {}", host, connection.peer().getHostAddress());
                    return enrolled(host, chain);
                });
    }

    /** One that we gave to this host once, and whose key the caller has. */
    private X509Certificate provenCertificate(
            HostId host, RejoinRequest request, EnrolConnection connection) {
        byte[] message =
                Keys.rejoinMessage(
                        request.getNonce().toByteArray(),
                        connection.shownCertificate(),
                        request.getCsr().toByteArray());
        return certificate(request)
                .filter(it -> pki.isOfHost(it, host))
                .filter(it ->
                        Keys.verify(
                                it.getPublicKey(), message, request.getSignature().toByteArray()))
                .orElseThrow(() ->
                        Answers.refusal(
                                Status.PERMISSION_DENIED,
                                "cannot rejoin: the certificate does not belong to this host and"
                                        + " its key; enroll the machine again with a join token"));
    }

    private static Optional<X509Certificate> certificate(RejoinRequest request) {
        try {
            return Optional.of(Pem.certificate(request.getCertificate().toByteArray()));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Leaves a trace of what is refused. */
    private <T> T recorded(
            EnrolConnection connection, String method, String subject, Supplier<T> answer) {
        try {
            return answer.get();
        } catch (StatusRuntimeException refused) {
            String why = String.valueOf(refused.getStatus().getDescription());
            LOG.warn("{}: {}", connection.peer().getHostAddress(), why);
            changes.denied(
                    PeerClass.ENROLLING.name(),
                    new Change(Peer.current().actor(), method, subject, ""),
                    why);
            throw refused;
        }
    }

    private FinishResponse answer(Enrolments.Result result, EnrolConnection connection) {
        return switch (result) {
            case Enrolments.Enrolled enrolled -> {
                LOG.info(
                        "enrolled host {} from {}",
                        enrolled.host(),
                        connection.peer().getHostAddress());
                yield FinishResponse.newBuilder()
                        .setEnrolled(enrolled(enrolled.host(), enrolled.certificateChainPem()))
                        .build();
            }
            case Enrolments.Waiting waiting ->
                    FinishResponse.newBuilder()
                            .setPending(
                                    Pending.newBuilder()
                                            .setFingerprintWords(waiting.fingerprintWords())
                                            .setAskAgainAfter(
                                                    Durations.fromSeconds(ASK_AGAIN_SECONDS)))
                            .build();
        };
    }

    private Enrolled enrolled(HostId host, String chainPem) {
        return Enrolled.newBuilder()
                .setHostId(host.value())
                .setCertificateChainPem(chainPem)
                .setCaBundlePem(pki.caBundlePem())
                .setBundleVersion(pki.trust())
                .setEpoch(epoch)
                .build();
    }

    private void requireNonce(ByteString nonce, EnrolConnection connection) {
        if (!connection.spend(nonce.toByteArray(), clock)) {
            throw Answers.refusal(
                    Status.UNAUTHENTICATED,
                    "cannot enroll: the nonce belongs to another connection or is older than 60 s;"
                            + " start the enrollment again");
        }
    }

    private static PublicKey provenKey(FinishRequest request, EnrolConnection connection) {
        PublicKey key = verifiedKey(request.getCsr());
        byte[] message =
                Keys.enrolmentMessage(
                        request.getNonce().toByteArray(), connection.shownCertificate());
        if (!Keys.verify(key, message, request.getNonceSignature().toByteArray())) {
            throw Answers.refusal(
                    Status.UNAUTHENTICATED,
                    "cannot enroll: the request's signature does not match the agent's key, the"
                            + " nonce and this connection's TLS certificate");
        }
        return key;
    }

    static PublicKey verifiedKey(ByteString csr) {
        return Answers.valid(() -> Csr.verifiedKey(csr.toByteArray()));
    }

    private static String tokenId(FinishRequest request) {
        if (!request.getTokenId().matches("[a-z2-7]{10}")) {
            throw Answers.refusal(
                    Status.INVALID_ARGUMENT,
                    "cannot enroll: invalid token ID; expected 10 characters from a-z and 2-7");
        }
        return request.getTokenId();
    }

    private static HostRecord.Description describe(HostFacts facts) {
        return new HostRecord.Description(
                Names.printable(facts.getHostname()),
                Names.printable(facts.getMachineId()),
                Names.printable(facts.getProductUuid()),
                Names.printable((facts.getOsId() + " " + facts.getOsVersion()).strip()),
                Names.printable(facts.getAgentVersion()));
    }
}
