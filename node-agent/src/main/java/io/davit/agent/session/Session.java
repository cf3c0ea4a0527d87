package io.davit.agent.session;

import io.davit.agent.identity.HostIdentity;
import io.davit.agent.link.Address;
import io.davit.agent.link.ControllerChannels;
import io.davit.agent.link.Failures;
import io.davit.agent.link.JitteredBackoff;
import io.davit.agent.session.IdentityKeeper.Rejoined;
import io.davit.agent.step.engine.Engine;
import io.davit.agent.system.HostClock;
import io.davit.agent.system.UnitJournal;
import io.davit.agent.upgrade.SelfUpgrade;
import io.davit.common.Names;
import io.davit.common.Secret;
import io.davit.proto.agent.v1.AgentGatewayGrpc;
import io.davit.proto.agent.v1.ControllerMessage;
import io.davit.proto.agent.v1.Hello;
import io.davit.proto.agent.v1.HostFacts;
import io.davit.proto.agent.v1.Protocol;
import io.davit.proto.agent.v1.RenewCertificate;
import io.davit.proto.agent.v1.Welcome;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a session with the controller for as long as the agent runs.
 *
 * <p>1. Dial with this host's identity; trust only its bundle. 2. Hello, Welcome: epoch and
 * inventory key go to the engine, results that nobody acknowledged go out again. 3. Answer, until
 * the stream ends. 4. Say why, wait with backoff, dial again. The engine goes on meanwhile.
 */
public final class Session implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Session.class);
    private static final Duration UNTIL_WELCOME = Duration.ofSeconds(20);
    private static final Duration HELD = Duration.ofSeconds(30);
    private static final Duration REFUSED_PAUSE = Duration.ofSeconds(30);
    private static final Duration OBSERVATION_PAUSE = Duration.ofSeconds(2);
    private static final int INVENTORY_KEY_BYTES = 32;

    /** Empty of a controller that knows none. */
    private static final Pattern EPOCH_ID = Pattern.compile("|[0-9a-f]{32}");

    private final Address controller;
    private final ControllerChannels channels;
    private final ControllerLink link;
    private final Engine engine;
    private final SelfUpgrade upgrade;
    private final Supplier<HostFacts> facts;
    private final String agentVersion;
    private final String runId;
    private final HostClock clock;
    private final RandomGenerator random;
    private final Requests requests;

    /**
     * @param facts what the host says about itself, read anew for each Hello
     * @param runId new at each start of the process
     */
    public Session(
            Address controller,
            ControllerChannels channels,
            ControllerLink link,
            Engine engine,
            SelfUpgrade upgrade,
            UnitJournal journal,
            Supplier<HostFacts> facts,
            String agentVersion,
            String runId,
            HostClock clock,
            RandomGenerator random) {
        this.controller = controller;
        this.channels = channels;
        this.link = link;
        this.engine = engine;
        this.upgrade = upgrade;
        this.facts = facts;
        this.agentVersion = agentVersion;
        this.runId = runId;
        this.clock = clock;
        this.random = random;
        this.requests =
                new Requests(engine, link.certificates(), upgrade, journal, link::connection);
    }

    /**
     * Keeps dialling with this identity, and with those that follow from it. Returns when the
     * controller refuses it, or is none that it trusts, and somebody has provided for a new
     * enrolment; else only by interruption.
     */
    public void hold(HostIdentity first, IdentityKeeper keeper) throws InterruptedException {
        HostIdentity identity = first;
        var backoff = new JitteredBackoff(random);
        Thread reporter = Thread.ofVirtual().name("observation").start(this::reportChanges);
        try {
            while (true) {
                identity.whyNotValid(clock.instant()).ifPresent(why -> LOG.warn("{}", why));
                var dialled = new Dialled(identity, keeper);
                Throwable failure = dial(dialled);
                if (dialled.next.get().isPresent()) {
                    identity = dialled.next.get().get();
                    continue;
                }
                // A dial that hangs is no session, however long it does.
                if (dialled.wasHeld()) {
                    backoff.reset();
                }
                Duration pause = backoff.next();
                if (!dialled.wasWelcomed()
                        && Failures.isUntrusted(failure)
                        && keeper.isReenrolmentWanted(identity)) {
                    // the token says by which root the controller is known now
                    LOG.warn("{}; found a new join token, enrolling again", Failures.why(failure));
                    return;
                }
                if (!dialled.wasWelcomed() && isRefused(identity, failure)) {
                    switch (keeper.rejoined(identity)) {
                        case Rejoined.As(HostIdentity next) -> identity = next;
                        case Rejoined.Refused()
                                when keeper.isReenrolmentWanted(dialled.identity) -> {
                            LOG.warn(
                                    "the controller rejects {}: {}; found a new join token,"
                                            + " enrolling again",
                                    identity,
                                    Failures.why(failure));
                            return;
                        }
                        case Rejoined.Refused(), Rejoined.Failed() ->
                                pause = pause.plus(REFUSED_PAUSE);
                    }
                }
                LOG.warn(
                        "not connected to the controller at {}: {}; attempt {}, retrying in {} s",
                        controller,
                        Failures.why(failure),
                        backoff.failures(),
                        pause.toMillis() / 1000.0);
                clock.sleep(pause);
            }
        } finally {
            reporter.interrupt();
        }
    }

    private boolean isRefused(HostIdentity identity, Throwable failure) {
        return Failures.refusedByName(failure)
                || Failures.isRefusedByTls(failure)
                || identity.whyNotValid(clock.instant()).isPresent();
    }

    /** One attempt to hold a session, and what came of it. */
    private final class Dialled {

        private final HostIdentity identity;
        private final IdentityKeeper keeper;

        /** The identity that a renewal has brought meanwhile. */
        private final AtomicReference<Optional<HostIdentity>> next =
                new AtomicReference<>(Optional.empty());

        private volatile Optional<Long> began = Optional.empty();
        private final List<Thread> renewals = new ArrayList<>();
        private boolean ended;

        Dialled(HostIdentity identity, IdentityKeeper keeper) {
            this.identity = identity;
            this.keeper = keeper;
        }

        void welcomed(Connection connection, ManagedChannel channel) {
            began = Optional.of(clock.nanoTime());
            keeper.welcomed(identity);
            startRenewal(connection, channel, Optional.empty());
        }

        /** The controller may say once that it is to be soon; who is first ends the session. */
        void renewSoon(Connection connection, ManagedChannel channel, RenewCertificate asked) {
            startRenewal(
                    connection,
                    channel,
                    Optional.of(
                            Duration.ofSeconds(
                                    asked.getWithin().getSeconds(), asked.getWithin().getNanos())));
        }

        private synchronized void startRenewal(
                Connection connection, ManagedChannel channel, Optional<Duration> within) {
            if (!ended && renewals.size() < 2) {
                renewals.add(
                        Thread.ofVirtual()
                                .name("renewal")
                                .start(() -> renew(connection, channel, within)));
            }
        }

        /** The next identity is shown at once: both are good until then. */
        private void renew(
                Connection connection, ManagedChannel channel, Optional<Duration> within) {
            try {
                next.set(Optional.of(keeper.renewed(identity, channel, within)));
                connection.end("the host's certificate was renewed");
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (RuntimeException e) {
                LOG.error("cannot renew the certificate of {}", identity, e);
            }
        }

        boolean wasWelcomed() {
            return began.isPresent();
        }

        boolean wasHeld() {
            return began.filter(at -> clock.nanoTime() - at > HELD.toNanos()).isPresent();
        }

        synchronized void end() {
            ended = true;
            renewals.forEach(Thread::interrupt);
        }
    }

    private Throwable dial(Dialled dialled) throws InterruptedException {
        HostIdentity identity = dialled.identity;
        ManagedChannel channel;
        Hello hello;
        try {
            hello = hello();
            channel =
                    channels.identified(
                            controller,
                            channels.trust(identity.bundle(), clock),
                            identity.key(),
                            identity.chain());
        } catch (SSLException | RuntimeException e) {
            return e;
        }
        var connection = new Connection(hello, engine, new Guide(dialled, channel), clock, random);
        try {
            AgentGatewayGrpc.newStub(channel).session(connection);
            return connection.awaitEnd(UNTIL_WELCOME);
        } finally {
            dialled.end();
            link.detach();
            connection.end("the session is over");
            ControllerChannels.end(channel);
        }
    }

    private Hello hello() {
        var own = upgrade.status();
        var hello =
                Hello.newBuilder()
                        .setProtocolVersion(Protocol.PROTOCOL_CURRENT_VALUE)
                        .setAgentVersion(agentVersion)
                        .setFacts(facts.get())
                        .setHighestEpoch(engine.highestEpoch())
                        .setEpochId(engine.epochId())
                        .setAgentRunId(runId)
                        .setBuild(own.build())
                        .setOnTrial(own.onTrial())
                        .setReadsJournal(true);
        own.last().ifPresent(hello::setLastUpgrade);
        return hello.build();
    }

    /** What happens on one connection. */
    private final class Guide implements Connection.Events {

        private final Dialled dialled;
        private final HostIdentity identity;
        private final ManagedChannel channel;

        Guide(Dialled dialled, ManagedChannel channel) {
            this.dialled = dialled;
            this.identity = dialled.identity;
            this.channel = channel;
        }

        @Override
        public void welcomed(Connection connection, Welcome welcome) {
            if (!welcome.getHostId().equals(identity.hostId().value())) {
                throw new IllegalArgumentException(
                        "the controller addressed host %s, but this host is %s"
                                .formatted(Names.printable(welcome.getHostId()), identity));
            }
            if (welcome.getInventoryKey().size() != INVENTORY_KEY_BYTES) {
                throw new IllegalArgumentException(
                        "the controller's inventory key is not 32 bytes long");
            }
            if (!EPOCH_ID.matcher(welcome.getEpochId()).matches()) {
                throw new IllegalArgumentException(
                        "the controller's epoch ID is not 32 hex digits");
            }
            engine.epoch(welcome.getEpoch(), welcome.getEpochId())
                    .ifPresent(why -> {
                        throw new IllegalArgumentException(why);
                    });
            engine.inventoryKey(Secret.of(welcome.getInventoryKey().toByteArray()));
            LOG.info(
                    "connected to the controller at {} (version {}, epoch {}) as {}",
                    controller,
                    Names.printable(welcome.getControllerVersion()),
                    welcome.getEpoch(),
                    identity);
            link.attach(connection, channel);
            link.certificates().open().forEach(connection::answer);
            dialled.welcomed(connection, channel);
        }

        @Override
        public void received(Connection connection, ControllerMessage message) {
            if (message.hasRenew()) {
                dialled.renewSoon(connection, channel, message.getRenew());
                return;
            }
            requests.handle(connection, message);
        }
    }

    /** After changes, an observation that nobody asked for; several changes make one. */
    private void reportChanges() {
        try {
            while (true) {
                link.awaitChange();
                clock.sleep(OBSERVATION_PAUSE);
                link.forgetChanges();
                report();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void report() {
        try {
            var connection = link.connection();
            if (connection.isPresent()) {
                Messages.observation(0, engine.observe()).forEach(connection.get()::answer);
            }
        } catch (RuntimeException e) {
            LOG.error("cannot inspect the host after a change", e);
        }
    }

    @Override
    public void close() {
        requests.close();
    }
}
