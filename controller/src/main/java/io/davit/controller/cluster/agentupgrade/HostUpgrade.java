package io.davit.controller.cluster.agentupgrade;

import io.davit.controller.state.store.Table;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * One host of an upgrade as it is stored.
 *
 * <pre>
 *   WAITING ──▶ SENT ──▶ DONE
 *      │          ├────▶ RETURNED  it went back to the build before
 *      │          ├────▶ REFUSED   it did not follow the order
 *      │          └────▶ LOST      nothing is heard of it
 *      ├────────▶ DONE             it ran that build already
 *      └────────▶ AWAY             or it cannot be upgraded from here
 * </pre>
 *
 * @param position in the order, from 0
 * @param batch from 0
 * @param epoch in which the order was sent that counts
 * @param attempt how many orders were sent
 * @param healthyProbes that stood ok when the order was sent
 */
public record HostUpgrade(
        String hostId,
        String name,
        String cluster,
        int position,
        int batch,
        AgentPackage target,
        String fromVersion,
        String fromBuild,
        State state,
        long epoch,
        int attempt,
        List<String> healthyProbes,
        String detail,
        List<String> logLines,
        Optional<Instant> startedAt,
        Optional<Instant> endedAt) {

    /** Below the upgrade's id, by place. */
    static final Table<HostUpgrade> TABLE = new Table<>("agent-upgrade-host", HostUpgrade.class);

    /** Where a host is. */
    public enum State {
        WAITING,
        SENT,
        DONE,
        RETURNED,
        REFUSED,
        LOST,
        AWAY;

        boolean failed() {
            return this == RETURNED || this == REFUSED || this == LOST;
        }
    }

    public HostUpgrade {
        healthyProbes = List.copyOf(healthyProbes);
        logLines = List.copyOf(logLines);
    }

    static HostUpgrade waiting(Member member, int position, int batch, AgentPackage target) {
        var host = new Next(member.id().value(), member.shown(), member.cluster(), target);
        host.position = position;
        host.batch = batch;
        return host.made();
    }

    /** Names the order that is sent next, or was sent last. */
    String order(String upgrade) {
        return upgrade + "-" + position + "-" + attempt;
    }

    HostUpgrade runs(String version, String build) {
        var next = new Next(this);
        next.fromVersion = version;
        next.fromBuild = build;
        return next.made();
    }

    HostUpgrade sent(long inEpoch, List<String> wellProbes, Instant now) {
        var next = new Next(this);
        next.state = State.SENT;
        next.epoch = inEpoch;
        next.attempt = attempt + 1;
        next.healthyProbes = wellProbes;
        next.detail = "ordered";
        next.logLines = List.of();
        next.startedAt = startedAt.or(() -> Optional.of(now));
        next.endedAt = Optional.empty();
        return next.made();
    }

    HostUpgrade says(String what) {
        var next = new Next(this);
        next.detail = what;
        return next.made();
    }

    HostUpgrade ended(State how, String why, List<String> lines, Instant now) {
        var next = new Next(this);
        next.state = how;
        next.detail = why;
        next.logLines = lines;
        next.endedAt = Optional.of(now);
        return next.made();
    }

    /** What is to be stored of a host, set by name; at first it waits. */
    private static final class Next {

        private final String hostId;
        private final String name;
        private final String cluster;
        private final AgentPackage target;
        private int position;
        private int batch;
        private String fromVersion = "";
        private String fromBuild = "";
        private State state = State.WAITING;
        private long epoch;
        private int attempt;
        private List<String> healthyProbes = List.of();
        private String detail = "";
        private List<String> logLines = List.of();
        private Optional<Instant> startedAt = Optional.empty();
        private Optional<Instant> endedAt = Optional.empty();

        Next(String hostId, String name, String cluster, AgentPackage target) {
            this.hostId = hostId;
            this.name = name;
            this.cluster = cluster;
            this.target = target;
        }

        Next(HostUpgrade before) {
            this(before.hostId, before.name, before.cluster, before.target);
            this.position = before.position;
            this.batch = before.batch;
            this.fromVersion = before.fromVersion;
            this.fromBuild = before.fromBuild;
            this.state = before.state;
            this.epoch = before.epoch;
            this.attempt = before.attempt;
            this.healthyProbes = before.healthyProbes;
            this.detail = before.detail;
            this.logLines = before.logLines;
            this.startedAt = before.startedAt;
            this.endedAt = before.endedAt;
        }

        HostUpgrade made() {
            return new HostUpgrade(
                    hostId,
                    name,
                    cluster,
                    position,
                    batch,
                    target,
                    fromVersion,
                    fromBuild,
                    state,
                    epoch,
                    attempt,
                    healthyProbes,
                    detail,
                    logLines,
                    startedAt,
                    endedAt);
        }
    }
}
