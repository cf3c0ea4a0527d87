package io.davit.controller.fleet.health;

import io.davit.common.HostId;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/**
 * What happened to hosts since this controller started, in memory: the newest {@value #MOST}
 * events, and of each host the newest {@value #MOST_OF_A_HOST}, so that none pushes out those of
 * others.
 */
public final class EventLog {

    private static final int MOST = 5_000;
    static final int MOST_OF_A_HOST = 200;

    private final Deque<HostEvent> newest = new ArrayDeque<>();
    private final List<Consumer<HostId>> sessionListeners = new ArrayList<>();
    private final Clock clock;

    /**
     * @param role empty where it is about the host itself
     * @param text in one line
     */
    public record HostEvent(Instant at, HostId host, Kind kind, String role, String text) {}

    /** What kind of event. */
    public enum Kind {
        /** Its agent has a session. */
        HOST_UP("host up"),
        /** It has none any more. */
        HOST_DOWN("host down"),
        /** A watched probe has failed. */
        FAILED("failed"),
        /** It is ok again. */
        MENDED("ok"),
        /** The virtual IP came to it. */
        ADDRESS("address"),
        /** It is away, and a spare machine takes its place, or none can. */
        SPARE("spare"),
        /** It was given up, and what it ran has ended. */
        WIPED("wiped"),
        /** Its agent was replaced by another build, or was not. */
        AGENT("agent"),
        /** It is not as it was applied, or is so again. */
        DRIFT("drift");

        private final String text;

        Kind(String text) {
            this.text = text;
        }

        /** As operators read it. */
        public String text() {
            return text;
        }
    }

    public EventLog(Clock clock) {
        this.clock = clock;
    }

    /** Records something that happens now. */
    public synchronized void add(HostId host, Kind kind, String role, String text) {
        var own = newest.stream().filter(event -> event.host().equals(host)).toList();
        if (own.size() == MOST_OF_A_HOST) {
            newest.removeFirstOccurrence(own.getFirst());
        } else if (newest.size() == MOST) {
            newest.removeFirst();
        }
        newest.addLast(new HostEvent(clock.instant(), host, kind, role, text));
        if (kind == Kind.HOST_UP || kind == Kind.HOST_DOWN) {
            sessionListeners.forEach(listener -> listener.accept(host));
        }
    }

    /** Calls the listener, which must return quickly, when a host connects or disconnects. */
    public synchronized void watchSessions(Consumer<HostId> listener) {
        sessionListeners.add(listener);
    }

    /** Everything since then, oldest first. */
    public synchronized List<HostEvent> since(Instant from) {
        return newest.stream().filter(event -> !event.at().isBefore(from)).toList();
    }
}
