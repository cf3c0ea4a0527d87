package io.davit.agent.enroll;

import io.davit.agent.identity.HostIdentity;
import io.davit.agent.identity.IdentityStore;
import io.davit.agent.identity.Machine;
import io.davit.agent.link.Address;
import io.davit.agent.link.ControllerChannels;
import io.davit.agent.link.Failures;
import io.davit.agent.link.JitteredBackoff;
import io.davit.agent.link.WaitingLog;
import io.davit.agent.system.HostClock;
import io.davit.common.HostId;
import io.davit.common.JoinToken;
import io.davit.common.Names;
import io.davit.proto.agent.v1.Enrolled;
import io.davit.proto.agent.v1.HostFacts;
import io.davit.proto.agent.v1.Pending;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks for an identity until there is one.
 *
 * <p>1. Wait for a token. 2. Ask, with the same key each time. 3. Pending: ask again when the
 * controller says so; no answer: ask again with backoff. 4. The answer is checked against our own
 * key and saved; the token stays until {@link #finish} hears that the identity held a session.
 * Every wait says in the log why.
 */
public final class Enroller {

    private static final Logger LOG = LoggerFactory.getLogger(Enroller.class);
    private static final Duration TOKEN_POLL = Duration.ofSeconds(5);
    private static final Duration REMINDER = Duration.ofMinutes(5);
    private static final Duration PENDING_SHORTEST = Duration.ofSeconds(1);
    private static final Duration PENDING_LONGEST = Duration.ofMinutes(1);

    private final TokenSource tokens;
    private final IdentityStore identities;
    private final EnrolmentKey keys;
    private final EnrolmentCall call;
    private final Address controller;
    private final Machine machine;
    private final Supplier<HostFacts> facts;
    private final HostClock clock;
    private final SecureRandom random;

    /**
     * @param state the agent's state folder
     * @param facts what the host says about itself, read anew for each request
     */
    public Enroller(
            Address controller,
            Path state,
            TokenSource tokens,
            IdentityStore identities,
            Machine machine,
            Supplier<HostFacts> facts,
            ControllerChannels channels,
            HostClock clock,
            SecureRandom random) {
        this.controller = controller;
        this.tokens = tokens;
        this.identities = identities;
        this.keys = new EnrolmentKey(state, random);
        this.call = new EnrolmentCall(controller, channels, clock);
        this.machine = machine;
        this.facts = facts;
        this.clock = clock;
        this.random = random;
    }

    /** Whether a token other than this one lies ready, that is: somebody wants a new enrolment. */
    public boolean hasTokenOtherThan(String tokenId) {
        return tokens.find() instanceof TokenSource.Found.Token(JoinToken token)
                && !token.id().equals(tokenId);
    }

    /** Returns with an identity that is on disk; waits as long as that takes. */
    public HostIdentity enrol() throws InterruptedException {
        var backoff = new JitteredBackoff(random);
        var waiting = new WaitingLog(LOG, clock, REMINDER);
        while (true) {
            switch (tokens.find()) {
                case TokenSource.Found.Nothing(String why) -> {
                    waiting.say("waiting to enroll: " + why);
                    clock.sleep(TOKEN_POLL);
                }
                case TokenSource.Found.Token(JoinToken token) -> {
                    var identity = attempt(token, backoff, waiting);
                    if (identity.isPresent()) {
                        return identity.get();
                    }
                }
            }
        }
    }

    private Optional<HostIdentity> attempt(
            JoinToken token, JitteredBackoff backoff, WaitingLog waiting)
            throws InterruptedException {
        try {
            KeyPair pair = keys.forToken(token.id(), machine);
            var answer = call.ask(token, pair, facts.get());
            switch (answer.getResultCase()) {
                case ENROLLED -> {
                    var identity = identity(answer.getEnrolled(), token, pair);
                    identities.save(identity);
                    LOG.info("enrolled as host {} with token {}", identity.hostId(), token.id());
                    return Optional.of(identity);
                }
                case PENDING -> {
                    backoff.reset();
                    awaitApproval(answer.getPending(), waiting);
                    return Optional.empty();
                }
                case RESULT_NOT_SET -> throw new IOException("the controller's answer is empty");
            }
        } catch (StatusRuntimeException e) {
            waitAfter(Failures.why(e), token, backoff);
        } catch (IOException | IllegalArgumentException e) {
            waitAfter(Names.printable(String.valueOf(e.getMessage())), token, backoff);
        }
        return Optional.empty();
    }

    private void awaitApproval(Pending pending, WaitingLog waiting) throws InterruptedException {
        waiting.say(
                "waiting for approval: check that `davit hosts` shows the fingerprint \"%s\", then run `davit hosts approve`"
                        .formatted(Names.printable(pending.getFingerprintWords())));
        var asked =
                Duration.ofSeconds(
                        pending.getAskAgainAfter().getSeconds(),
                        pending.getAskAgainAfter().getNanos());
        clock.sleep(
                asked.compareTo(PENDING_SHORTEST) < 0
                        ? PENDING_SHORTEST
                        : asked.compareTo(PENDING_LONGEST) > 0 ? PENDING_LONGEST : asked);
    }

    private void waitAfter(String why, JoinToken token, JitteredBackoff backoff)
            throws InterruptedException {
        Duration pause = backoff.next();
        LOG.warn(
                "cannot enroll at {} with token {}: {}; attempt {}, retrying in {} s",
                controller,
                token.id(),
                why,
                backoff.failures(),
                pause.toMillis() / 1000.0);
        clock.sleep(pause);
    }

    private HostIdentity identity(Enrolled enrolled, JoinToken token, KeyPair pair) {
        return HostIdentity.issued(
                new HostId(enrolled.getHostId()),
                pair,
                enrolled.getCertificateChainPem(),
                enrolled.getCaBundlePem(),
                token.id(),
                machine);
    }

    /** The identity held a session: its token and the keys of enrolments are of no more use. */
    public void finish(HostIdentity identity) {
        try {
            keys.forget();
            if (tokens.destroy(identity.tokenId())) {
                LOG.info(
                        "join token {} was used to enroll this host; its file {} has been"
                                + " overwritten and deleted",
                        identity.tokenId(),
                        tokens.file());
            }
        } catch (IOException e) {
            LOG.warn(
                    "cannot remove the used token {}: {}; delete its file yourself",
                    identity.tokenId(),
                    e.toString());
        }
    }
}
