package io.davit.controller.backup.archive;

import io.davit.common.HostId;
import java.time.Clock;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Agents with a certificate of our CA that the state does not accept: seen since this controller
 * started, the latest so many of them.
 */
public final class UnknownAgents {

    private static final int MOST = 200;

    private final Clock clock;
    private final Map<HostId, Seen> seen = new LinkedHashMap<>();

    /** None yet. */
    public UnknownAgents(Clock clock) {
        this.clock = clock;
    }

    /** One of them. */
    public record Seen(HostId host, Instant lastSeen, String why) {}

    /** It came, and was refused. */
    public synchronized void came(HostId host, String why) {
        seen.remove(host);
        seen.put(host, new Seen(host, clock.instant(), why));
        if (seen.size() > MOST) {
            seen.remove(seen.keySet().iterator().next());
        }
    }

    /** It is accepted now. */
    public synchronized void accepted(HostId host) {
        seen.remove(host);
    }

    /** All that are remembered, the latest last. */
    public synchronized List<Seen> all() {
        return List.copyOf(seen.values());
    }
}
