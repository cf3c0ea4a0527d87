package io.davit.agent.enroll;

import com.google.protobuf.ByteString;
import io.davit.agent.identity.HostIdentity;
import io.davit.agent.identity.IdentityStore;
import io.davit.agent.link.Address;
import io.davit.agent.link.ControllerChannels;
import io.davit.agent.link.ControllerTrust;
import io.davit.agent.link.Failures;
import io.davit.agent.session.IdentityKeeper.Rejoined;
import io.davit.agent.system.HostClock;
import io.davit.common.Csr;
import io.davit.common.Keys;
import io.davit.common.Names;
import io.davit.common.Pem;
import io.davit.proto.agent.v1.AgentGatewayGrpc;
import io.davit.proto.agent.v1.BeginRequest;
import io.davit.proto.agent.v1.EnrollmentGrpc;
import io.davit.proto.agent.v1.Protocol;
import io.davit.proto.agent.v1.RejoinRequest;
import io.davit.proto.agent.v1.RenewRequest;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets the next certificate of a host that has one, always for a new key.
 *
 * <p>It is due when half of its life is over, a little earlier on some hosts than on others, and no
 * later than two weeks after it was given: so a controller may be away for days, and a fleet that
 * was enrolled in one hour does not come back in one.
 */
public final class Renewer {

    private static final Logger LOG = LoggerFactory.getLogger(Renewer.class);

    /** An agent that renews needs none that is good for longer. */
    private static final Duration LONGEST = Duration.ofDays(30);

    /** Attempts in what is left of a certificate's life, at least. */
    private static final int ATTEMPTS = 50;

    private static final Duration SHORTEST_PAUSE = Duration.ofMinutes(1);

    private static final long SECONDS = 30;

    private final Address enrolment;
    private final ControllerChannels channels;
    private final IdentityStore identities;
    private final HostClock clock;
    private final SecureRandom random;

    /**
     * @param enrolment where the controller takes back hosts whose certificates have ended
     */
    public Renewer(
            Address enrolment,
            ControllerChannels channels,
            IdentityStore identities,
            HostClock clock,
            SecureRandom random) {
        this.enrolment = enrolment;
        this.channels = channels;
        this.identities = identities;
        this.clock = clock;
        this.random = random;
    }

    /**
     * Returns with the next identity, which is on disk; waits as long as that takes.
     *
     * @param within it is wanted at some moment within this time; empty: when it is due
     */
    public HostIdentity renewed(HostIdentity identity, Channel channel, Optional<Duration> within)
            throws InterruptedException {
        clock.sleep(within.map(this::somewhereIn).orElseGet(() -> untilDue(identity)));
        while (true) {
            try {
                var pair = Keys.newP256(random);
                var answer =
                        AgentGatewayGrpc.newBlockingStub(channel)
                                .withDeadlineAfter(SECONDS, TimeUnit.SECONDS)
                                .renew(
                                        RenewRequest.newBuilder()
                                                .setCsr(ByteString.copyFrom(Csr.of(pair)))
                                                .build());
                return saved(
                        identity.next(
                                pair, answer.getCertificateChainPem(), answer.getCaBundlePem()));
            } catch (StatusRuntimeException | IOException | IllegalArgumentException e) {
                LOG.warn("cannot renew the certificate of {}: {}", identity, why(e));
            }
            clock.sleep(pause(identity));
        }
    }

    /** So that a fleet that is told at once does not come at once. */
    private Duration somewhereIn(Duration length) {
        return Duration.ofMillis(random.nextLong(Math.clamp(length.toMillis(), 0, 3_600_000) + 1));
    }

    /** Until it is time. One that is overdue comes soon, and not with all others. */
    private Duration untilDue(HostIdentity identity) {
        Instant from = identity.chain().getFirst().getNotBefore().toInstant();
        Duration life = atMostLongest(Duration.between(from, identity.end()));
        Instant due = from.plus(life.multipliedBy(random.nextLong(400, 500)).dividedBy(1000));
        var left = Duration.between(clock.instant(), due);
        return left.isPositive() ? left : pause(identity);
    }

    private Duration pause(HostIdentity identity) {
        var until = Duration.between(clock.instant(), identity.end());
        var left = until.isPositive() ? atMostLongest(until) : Duration.ZERO;
        return left.multipliedBy(random.nextLong(1, 1000))
                .dividedBy(1000L * ATTEMPTS)
                .plus(SHORTEST_PAUSE);
    }

    private static Duration atMostLongest(Duration length) {
        return length.compareTo(LONGEST) > 0 ? LONGEST : length;
    }

    /**
     * Tries once to come back by a certificate that has ended, or that a controller does not know
     * since a disk went back in time: it proves the key of it. HostId and place stay.
     */
    public Rejoined rejoined(HostIdentity identity) throws InterruptedException {
        try {
            var trust = channels.trust(identity.bundle(), clock);
            ManagedChannel channel = channels.anonymous(enrolment, trust);
            try {
                return new Rejoined.As(saved(rejoin(identity, channel, trust)));
            } finally {
                ControllerChannels.end(channel);
            }
        } catch (StatusRuntimeException | IOException | IllegalArgumentException e) {
            LOG.warn(
                    "the controller rejects the certificate of {}, and its enrollment service at {}"
                            + " did not issue a new one: {}",
                    identity,
                    enrolment,
                    why(e));
            return isRefusal(e) ? new Rejoined.Refused() : new Rejoined.Failed();
        }
    }

    /** A controller that does not know the call takes back nobody either. */
    private static boolean isRefusal(Exception e) {
        return e instanceof StatusRuntimeException said
                && (said.getStatus().getCode() == Status.Code.PERMISSION_DENIED
                        || said.getStatus().getCode() == Status.Code.UNIMPLEMENTED);
    }

    private HostIdentity rejoin(
            HostIdentity identity, ManagedChannel channel, ControllerTrust trust)
            throws IOException {
        var stub = EnrollmentGrpc.newBlockingStub(channel);
        var begun =
                stub.withDeadlineAfter(SECONDS, TimeUnit.SECONDS)
                        .begin(
                                BeginRequest.newBuilder()
                                        .setProtocolVersion(Protocol.PROTOCOL_CURRENT_VALUE)
                                        .build());
        KeyPair pair = Keys.newP256(random);
        byte[] csr = Csr.of(pair);
        byte[] message =
                Keys.rejoinMessage(begun.getNonce().toByteArray(), EnrolmentCall.shown(trust), csr);
        var answer =
                stub.withDeadlineAfter(SECONDS, TimeUnit.SECONDS)
                        .rejoin(
                                RejoinRequest.newBuilder()
                                        .setHostId(identity.hostId().value())
                                        .setCsr(ByteString.copyFrom(csr))
                                        .setNonce(begun.getNonce())
                                        .setCertificate(
                                                ByteString.copyFrom(
                                                        Pem.der(identity.chain().getFirst())))
                                        .setSignature(
                                                ByteString.copyFrom(
                                                        Keys.sign(identity.key(), message)))
                                        .build());
        return identity.next(pair, answer.getCertificateChainPem(), answer.getCaBundlePem());
    }

    private HostIdentity saved(HostIdentity next) throws IOException {
        identities.save(next);
        LOG.info("{} has a new certificate, valid until {}", next, next.end());
        return next;
    }

    private static String why(Exception e) {
        return e instanceof StatusRuntimeException
                ? Failures.why(e)
                : Names.printable(String.valueOf(e.getMessage()));
    }
}
