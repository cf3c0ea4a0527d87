package io.davit.controller.fleet.session;

import com.google.protobuf.ByteString;
import io.davit.common.Digests;
import io.davit.common.HostId;
import io.davit.common.Secret;
import io.davit.controller.fleet.enroll.Hosts;
import io.davit.controller.fleet.health.EventLog;
import io.davit.controller.fleet.health.HealthReports;
import io.davit.controller.fleet.health.HostHealth;
import io.davit.controller.model.observed.Observation;
import io.davit.proto.agent.v1.Protocol;
import io.davit.proto.agent.v1.UpgradeProgress;
import io.davit.proto.agent.v1.Welcome;
import io.grpc.Status;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Who holds which host's session: at most one each.
 *
 * <p>When a connection claims a host that has a session already:
 *
 * <ol>
 *   <li>the same agent process (its run id) comes again: the older connection is dead, it is
 *       replaced;
 *   <li>otherwise the holder has a little more than one heartbeat's time to show a sign of life: if
 *       it does, there are two, and the newcomer is refused as POSSIBLE_CLONE;
 *   <li>if it does not, it is replaced.
 * </ol>
 *
 * One connection at a time waits so for a host; others are told to come again.
 */
final class Sessions {

    private static final Logger LOG = LoggerFactory.getLogger(Sessions.class);

    /** Agents that have to renew their certificates do so within this time, and a fleet in more. */
    private static final Duration RENEWAL = Duration.ofSeconds(5);

    private static final int RENEWALS_PER_SECOND = 50;

    private final Epoch epoch;
    private final String version;
    private final Secret inventoryMaster;
    private final Hosts hosts;
    private final SessionTiming timing;
    private final Clock clock;
    private final HealthReports health;
    private final EventLog events;
    private final Map<HostId, HostLink> links = new ConcurrentHashMap<>();

    /** Streams that have not said Hello yet. */
    private final Set<AgentSession> unheard = ConcurrentHashMap.newKeySet();

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition connected = lock.newCondition();

    Sessions(
            Epoch epoch,
            String version,
            Secret inventoryMaster,
            Hosts hosts,
            SessionTiming timing,
            HealthReports health,
            EventLog events,
            Clock clock) {
        this.epoch = epoch;
        this.version = version;
        this.inventoryMaster = inventoryMaster;
        this.hosts = hosts;
        this.timing = timing;
        this.health = health;
        this.events = events;
        this.clock = clock;
    }

    /** The key of a host's secret slots' digests. */
    static Secret inventoryKey(Secret master, HostId host) {
        return Secret.of(
                Digests.hmac(
                        master,
                        ("davit-inventory-1\n" + host).getBytes(StandardCharsets.US_ASCII)));
    }

    /** That of this start. */
    Epoch epoch() {
        return epoch;
    }

    Optional<HostLink> find(HostId host) {
        return Optional.ofNullable(links.get(host));
    }

    private HostLink link(HostId host) {
        return links.computeIfAbsent(host, _ -> new HostLink());
    }

    /** A stream is there; its Hello is expected soon. */
    void opened(AgentSession session) {
        unheard.add(session);
    }

    void admit(AgentSession session, Greeting greeting) {
        unheard.remove(session);
        if (greeting.protocolVersion() != Protocol.PROTOCOL_CURRENT_VALUE) {
            session.end(
                    Status.FAILED_PRECONDITION,
                    "the agent uses protocol version %d, but this controller uses %d; install the agent that matches the controller's version"
                            .formatted(
                                    greeting.protocolVersion(), Protocol.PROTOCOL_CURRENT_VALUE));
            return;
        }
        try {
            if (!claim(session, greeting)) {
                return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            session.end(Status.UNAVAILABLE, "the controller is stopping");
            return;
        }
        if (!epoch.onlyLooks() && greeting.highestEpoch() > epoch.number()) {
            LOG.error(
                    "host {} has seen controller epoch {}, but this controller is at epoch {}, so"
                        + " the host will refuse all steps; the epoch increases with each"
                        + " controller start, so an older controller state may have been restored",
                    session.host(),
                    greeting.highestEpoch(),
                    epoch.number());
        }
        if (greeting.highestEpoch() == epoch.number()
                && !greeting.epochId().isEmpty()
                && !greeting.epochId().equals(epoch.id())) {
            LOG.error(
                    "host {} has already connected to another controller (epoch {}, a counter of"
                        + " controller starts) and will disconnect from this one; if two"
                        + " controllers were started from the same state, stop one and restart the"
                        + " other",
                    session.host(),
                    epoch.number());
        }
        session.hold(welcome(session.host()));
        renewCertificate(session);
        events.add(
                session.host(),
                EventLog.Kind.HOST_UP,
                "",
                "the agent connected from " + session.peerAddress());
        LOG.info(
                "host {} connected from {} (agent {})",
                session.host(),
                session.peerAddress(),
                greeting.agent().version());
        tellConnected();
    }

    private boolean claim(AgentSession session, Greeting greeting) throws InterruptedException {
        HostLink link = link(session.host());
        while (!session.cancelled()) {
            Optional<AgentSession> holder = link.session();
            if (holder.isPresent() && !yields(link, holder.get(), session)) {
                return false;
            }
            if (link.replace(holder, session, greeting)) {
                // once more now that the session can be found: whoever removes the host from here
                // on ends it
                if (!isActive(session.host())) {
                    session.end(Status.PERMISSION_DENIED, "the host was removed");
                    return false;
                }
                link.sign(clock.instant());
                holder.ifPresent(old -> old.end(Status.ABORTED, "replaced by a newer connection"));
                return true;
            }
        }
        session.end(Status.CANCELLED, "the agent closed its connection");
        return false;
    }

    /** Has an agent renew its certificate now, if it is one of authorities that are to end. */
    private void renewCertificate(AgentSession session) {
        if (hosts.find(session.host()).filter(hosts::mustRenew).isPresent()) {
            session.renewCertificate(RENEWAL.plusSeconds(links.size() / RENEWALS_PER_SECOND));
        }
    }

    /** The same for all that are here. */
    void renewCertificates() {
        links.values().forEach(link -> link.session().ifPresent(this::renewCertificate));
    }

    boolean isActive(HostId host) {
        return hosts.find(host).map(found -> found.state().mayConnect()).orElse(false);
    }

    private boolean yields(HostLink link, AgentSession holder, AgentSession newcomer)
            throws InterruptedException {
        if (holder.runId().equals(newcomer.runId())) {
            return true;
        }
        if (!link.claim()) {
            newcomer.end(
                    Status.UNAVAILABLE,
                    "another connection is already waiting to replace this host's session");
            return false;
        }
        try {
            return silent(holder, newcomer);
        } finally {
            link.claimEnded();
        }
    }

    private boolean silent(AgentSession holder, AgentSession newcomer) throws InterruptedException {
        return switch (holder.awaitSign(timing.answer())) {
            case SILENT, ENDED -> true;
            case ALIVE -> {
                String warning =
                        "POSSIBLE_CLONE: agents at %s and %s have the same identity (host ID and key)"
                                .formatted(holder.peerAddress(), newcomer.peerAddress());
                LOG.warn("host {}: {}", holder.host(), warning);
                hosts.warn(holder.host(), warning);
                newcomer.end(
                        Status.ALREADY_EXISTS,
                        "POSSIBLE_CLONE: host %s is already connected from %s; if this machine is a clone, enroll it as a new host with a join token"
                                .formatted(holder.host(), holder.peerAddress()));
                yield false;
            }
        };
    }

    private Welcome welcome(HostId host) {
        return Welcome.newBuilder()
                .setEpoch(epoch.number())
                .setEpochId(epoch.id())
                .setControllerVersion(version)
                .setHeartbeatInterval(ToWire.duration(timing.heartbeat()))
                .setInventoryKey(ByteString.copyFrom(inventoryKey(inventoryMaster, host).reveal()))
                .setHostId(host.value())
                .build();
    }

    void sign(HostId host) {
        link(host).sign(clock.instant());
    }

    void heartbeat(HostId host, Duration clockOffset) {
        link(host).clock(clockOffset);
    }

    void observed(HostId host, Observation observation) {
        link(host).observed(observation);
    }

    void upgrade(HostId host, UpgradeProgress progress) {
        link(host).agent(agent -> agent.told(progress));
    }

    void health(HostId host, HostHealth report) {
        health.received(host, report);
    }

    void left(AgentSession session, String why) {
        unheard.remove(session);
        if (link(session.host()).leave(session)) {
            events.add(session.host(), EventLog.Kind.HOST_DOWN, "", why);
        }
    }

    /** Ends the sessions of agents that went silent, or never said Hello. */
    void endSilent() {
        for (AgentSession session : unheard) {
            if (session.silence().compareTo(timing.hello()) > 0) {
                unheard.remove(session); // also where it had ended before it was told of here
                session.end(
                        Status.DEADLINE_EXCEEDED,
                        "no Hello message within " + timing.hello().toSeconds() + " s");
            }
        }
        for (HostLink link : links.values()) {
            link.session()
                    .filter(session -> session.silence().compareTo(timing.away()) > 0)
                    .ifPresent(session ->
                            session.end(
                                    Status.DEADLINE_EXCEEDED,
                                    "no heartbeat from the agent for %s s"
                                            .formatted(timing.away().toSeconds())));
        }
    }

    void endAll(String why) {
        unheard.forEach(session -> session.end(Status.UNAVAILABLE, why));
        links.values()
                .forEach(link ->
                        link.session().ifPresent(session -> session.end(Status.UNAVAILABLE, why)));
    }

    /** The host that has a session from this address. */
    Optional<HostId> from(String address) {
        return links.entrySet().stream()
                .filter(entry -> entry.getValue().session().isPresent())
                .filter(entry -> entry.getValue().connection().peerAddress().equals(address))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    int count() {
        return (int) links.values().stream().filter(link -> link.session().isPresent()).count();
    }

    private void tellConnected() {
        lock.lock();
        try {
            connected.signalAll();
        } finally {
            lock.unlock();
        }
    }

    boolean awaitConnected(HostId host, Duration deadline) throws InterruptedException {
        lock.lock();
        try {
            long left = deadline.toNanos();
            while (find(host).flatMap(HostLink::session).isEmpty()) {
                if (left <= 0) {
                    return false;
                }
                left = connected.awaitNanos(left);
            }
            return true;
        } finally {
            lock.unlock();
        }
    }
}
