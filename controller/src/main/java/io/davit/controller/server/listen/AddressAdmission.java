package io.davit.controller.server.listen;

import io.davit.common.SourceNetwork;
import io.netty.channel.Channel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts connections: open ones and new ones in this second, per source and in all. One source may
 * take half of the port's new ones at most, so that no single one keeps all others out.
 */
public final class AddressAdmission implements Admission {

    private static final Logger LOG = LoggerFactory.getLogger(AddressAdmission.class);

    /** Whoever is kept out comes again and again. */
    private static final Duration BETWEEN_WORDS = Duration.ofMinutes(1);

    private final ListenerLimits limits;
    private final Clock clock;
    private final Map<InetAddress, Integer> open = new HashMap<>();
    private final Map<InetAddress, Integer> openOfNetwork = new HashMap<>();

    /** In this second; it has no more entries than connections may be new in one. */
    private final Map<InetAddress, Integer> newFrom = new HashMap<>();

    private int all;
    private long second;
    private int newInSecond;
    private int refused;
    private Optional<Instant> said = Optional.empty();

    public AddressAdmission(ListenerLimits limits, Clock clock) {
        this.limits = limits;
        this.clock = clock;
    }

    @Override
    public boolean admit(Channel channel) {
        if (!(channel.remoteAddress() instanceof InetSocketAddress remote)) {
            return false;
        }
        InetAddress address = remote.getAddress();
        if (!enter(address)) {
            tell(channel.localAddress(), address);
            return false;
        }
        channel.closeFuture().addListener(_ -> leave(address));
        return true;
    }

    /** Else nobody learns why the eleventh agent behind one address never comes. */
    private synchronized void tell(SocketAddress listener, InetAddress from) {
        refused++;
        Instant now = clock.instant();
        if (said.filter(last -> now.isBefore(last.plus(BETWEEN_WORDS)) && !now.isBefore(last))
                .isEmpty()) {
            said = Optional.of(now);
            LOG.warn(
                    "{} refused a connection from {}, which already has {} open connections (the"
                            + " limit is {} per address and {} in total; see limits in"
                            + " controller.yaml); {} refused since the controller started",
                    listener,
                    from.getHostAddress(),
                    open.getOrDefault(from, 0),
                    limits.connectionsPerAddress(),
                    limits.connections(),
                    refused);
        }
    }

    /** Connections that were refused since the start. */
    public synchronized int refused() {
        return refused;
    }

    synchronized boolean enter(InetAddress address) {
        long now = clock.instant().getEpochSecond();
        if (now != second) {
            second = now;
            newInSecond = 0;
            newFrom.clear();
        }
        InetAddress network = SourceNetwork.of(address);
        if (newInSecond >= limits.newPerSecond()
                || newFrom.getOrDefault(network, 0) >= limits.newPerSecondAndNetwork()
                || all >= limits.connections()
                || open.getOrDefault(address, 0) >= limits.connectionsPerAddress()
                || openOfNetwork.getOrDefault(network, 0) >= limits.connectionsPerNetwork()) {
            return false;
        }
        newInSecond++;
        newFrom.merge(network, 1, Integer::sum);
        all++;
        open.merge(address, 1, Integer::sum);
        openOfNetwork.merge(network, 1, Integer::sum);
        return true;
    }

    private synchronized void leave(InetAddress address) {
        all--;
        open.computeIfPresent(address, (_, count) -> count == 1 ? null : count - 1);
        openOfNetwork.computeIfPresent(
                SourceNetwork.of(address), (_, count) -> count == 1 ? null : count - 1);
    }
}
