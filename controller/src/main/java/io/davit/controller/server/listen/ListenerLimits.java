package io.davit.controller.server.listen;

import io.davit.common.SourceNetwork;
import java.time.Duration;

/**
 * What one listener takes from its peers. grpc-java's own defaults are no limits, or generous ones.
 *
 * @param messageBytes the longest message
 * @param metadataBytes the longest headers
 * @param callsPerConnection at once
 * @param handshake until a new connection speaks HTTP/2
 * @param idle a connection without calls is closed after this; zero: never
 * @param age a connection is asked to go after this, whatever it does
 * @param ageGrace and cut after this
 * @param pingNoFasterThan a peer that pings faster is cut
 * @param pingsWithoutCalls whether an idle peer may ping
 * @param pingAfter we ping after this silence
 * @param pingAnswer and wait this long
 * @param resets at most so many reset streams in {@code resetWindow}
 * @param connectionsPerAddress at once
 * @param connectionsPerNetwork at once, of one {@link SourceNetwork}
 * @param connections at once, of all addresses
 * @param newPerSecond of all addresses
 * @param callsAtOnce unary calls being served, of all connections
 */
public record ListenerLimits(
        int messageBytes,
        int metadataBytes,
        int callsPerConnection,
        Duration handshake,
        Duration idle,
        Duration age,
        Duration ageGrace,
        Duration pingNoFasterThan,
        boolean pingsWithoutCalls,
        Duration pingAfter,
        Duration pingAnswer,
        int resets,
        Duration resetWindow,
        int connectionsPerAddress,
        int connectionsPerNetwork,
        int connections,
        int newPerSecond,
        int callsAtOnce) {

    /** Of one source; what lies behind one translated address comes as one. */
    int newPerSecondAndNetwork() {
        return Math.max(1, newPerSecond / 2);
    }

    private static final Duration TEN_SECONDS = Duration.ofSeconds(10);
    private static final Duration HALF_MINUTE = Duration.ofSeconds(30);

    public static ListenerLimits enrolment(int connectionsPerAddress) {
        var limits = new Named();
        limits.messageBytes = 16 << 10;
        limits.metadataBytes = 4 << 10;
        limits.callsPerConnection = 2;
        limits.handshake = Duration.ofSeconds(5);
        limits.idle = Duration.ofSeconds(15);
        limits.age = Duration.ofSeconds(60);
        limits.ageGrace = Duration.ofSeconds(5);
        limits.pingNoFasterThan = Duration.ofMinutes(5);
        limits.pingsWithoutCalls = false;
        limits.pingAfter = HALF_MINUTE;
        limits.pingAnswer = TEN_SECONDS;
        limits.resets = 20;
        limits.resetWindow = TEN_SECONDS;
        limits.connectionsPerAddress = connectionsPerAddress;
        limits.connectionsPerNetwork = connectionsPerAddress;
        limits.connections = 500;
        limits.newPerSecond = 20;
        limits.callsAtOnce = 64;
        return limits.all();
    }

    public static ListenerLimits agents(int connectionsPerAddress) {
        var limits = new Named();
        limits.messageBytes = 512 << 10;
        limits.metadataBytes = 4 << 10;
        limits.callsPerConnection = 16;
        limits.handshake = TEN_SECONDS;
        limits.idle = Duration.ZERO;
        limits.age = Duration.ofMinutes(30);
        limits.ageGrace = HALF_MINUTE;
        limits.pingNoFasterThan = Duration.ofSeconds(20);
        limits.pingsWithoutCalls = true;
        limits.pingAfter = HALF_MINUTE;
        limits.pingAnswer = TEN_SECONDS;
        limits.resets = 200;
        limits.resetWindow = HALF_MINUTE;
        limits.connectionsPerAddress = connectionsPerAddress;
        // Hosts of one site are in one /64, each with its session. Without a certificate nobody
        // lasts longer than the handshake may.
        limits.connectionsPerNetwork = 6_000;
        limits.connections = 12_000;
        limits.newPerSecond = 100;
        limits.callsAtOnce = 256;
        return limits.all();
    }

    public static ListenerLimits operators(int connectionsPerAddress) {
        var limits = new Named();
        limits.messageBytes = 4 << 20;
        limits.metadataBytes = 8 << 10;
        limits.callsPerConnection = 32;
        limits.handshake = TEN_SECONDS;
        limits.idle = Duration.ofMinutes(10);
        limits.age = Duration.ofHours(2);
        limits.ageGrace = HALF_MINUTE;
        limits.pingNoFasterThan = Duration.ofMinutes(1);
        limits.pingsWithoutCalls = false;
        limits.pingAfter = Duration.ofMinutes(1);
        limits.pingAnswer = Duration.ofSeconds(20);
        limits.resets = 200;
        limits.resetWindow = HALF_MINUTE;
        limits.connectionsPerAddress = connectionsPerAddress;
        limits.connectionsPerNetwork = connectionsPerAddress;
        limits.connections = 200;
        limits.newPerSecond = 50;
        limits.callsAtOnce = 64;
        return limits.all();
    }

    /**
     * Prometheus keeps a connection for each of its targets, and all of them are here: as many from
     * one address as there may be in all.
     */
    public static ListenerLimits monitoring() {
        var limits = new Named();
        limits.messageBytes = 0;
        limits.metadataBytes = 8 << 10;
        limits.callsPerConnection = 1;
        limits.handshake = Duration.ofSeconds(5);
        limits.idle = Duration.ofMinutes(2);
        limits.age = Duration.ZERO;
        limits.ageGrace = Duration.ZERO;
        limits.pingNoFasterThan = Duration.ZERO;
        limits.pingsWithoutCalls = false;
        limits.pingAfter = TEN_SECONDS;
        limits.pingAnswer = TEN_SECONDS;
        limits.resets = 0;
        limits.resetWindow = TEN_SECONDS;
        limits.connectionsPerAddress = 4_000;
        limits.connectionsPerNetwork = 4_000;
        limits.connections = 4_000;
        limits.newPerSecond = 400;
        limits.callsAtOnce = 16;
        return limits.all();
    }

    public static ListenerLimits socket() {
        var limits = new Named();
        limits.messageBytes =
                4 << 20; // a spec has up to 3 MiB, and an imported snapshot brings one
        limits.metadataBytes = 4 << 10;
        limits.callsPerConnection = 4;
        limits.handshake = TEN_SECONDS;
        limits.idle = Duration.ofMinutes(1);
        limits.age = Duration.ofMinutes(10);
        limits.ageGrace = TEN_SECONDS;
        limits.pingNoFasterThan = Duration.ofMinutes(1);
        limits.pingsWithoutCalls = false;
        limits.pingAfter = Duration.ofMinutes(1);
        limits.pingAnswer = Duration.ofSeconds(20);
        limits.resets = 20;
        limits.resetWindow = HALF_MINUTE;
        limits.connectionsPerAddress = Integer.MAX_VALUE;
        limits.connectionsPerNetwork = Integer.MAX_VALUE;
        limits.connections = 16;
        limits.newPerSecond = 20;
        limits.callsAtOnce = 8;
        return limits.all();
    }

    /** Names each limit; none is left out. */
    private static final class Named {
        int messageBytes;
        int metadataBytes;
        int callsPerConnection;
        Duration handshake = Duration.ZERO;
        Duration idle = Duration.ZERO;
        Duration age = Duration.ZERO;
        Duration ageGrace = Duration.ZERO;
        Duration pingNoFasterThan = Duration.ZERO;
        boolean pingsWithoutCalls;
        Duration pingAfter = Duration.ZERO;
        Duration pingAnswer = Duration.ZERO;
        int resets;
        Duration resetWindow = Duration.ZERO;
        int connectionsPerAddress;
        int connectionsPerNetwork;
        int connections;
        int newPerSecond;
        int callsAtOnce;

        ListenerLimits all() {
            return new ListenerLimits(
                    messageBytes,
                    metadataBytes,
                    callsPerConnection,
                    handshake,
                    idle,
                    age,
                    ageGrace,
                    pingNoFasterThan,
                    pingsWithoutCalls,
                    pingAfter,
                    pingAnswer,
                    resets,
                    resetWindow,
                    connectionsPerAddress,
                    connectionsPerNetwork,
                    connections,
                    newPerSecond,
                    callsAtOnce);
        }
    }
}
