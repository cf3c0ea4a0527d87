package io.davit.controller.security.access;

import io.davit.common.HostId;
import io.davit.controller.security.audit.Actor;
import io.grpc.Context;
import java.util.Optional;
import java.util.Set;

/**
 * Who is calling, as the gate found it.
 *
 * @param host of an agent
 * @param operator name of an operator
 * @param access level of an operator, read for this call
 * @param clusters the only ones that an operator has to do with; empty: all
 * @param serial of the certificate; empty without one
 * @param sha256 of the certificate; empty without one
 * @param ip peer address of the connection; empty on the unix socket
 */
public record Peer(
        PeerClass peerClass,
        Optional<HostId> host,
        Optional<String> operator,
        Optional<AccessLevel> access,
        Set<String> clusters,
        String serial,
        String sha256,
        String ip) {

    static final Context.Key<Peer> KEY = Context.key("davit-peer");

    /** Somebody of whom no more is known than where the call came in. */
    static Peer unnamed(PeerClass listener, String ip) {
        return new Peer(
                listener,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Set.of(),
                "",
                "",
                ip);
    }

    /**
     * The peer of the call that the current thread serves.
     *
     * @throws IllegalStateException outside of a call
     */
    public static Peer current() {
        Peer peer = KEY.get();
        if (peer == null) {
            throw new IllegalStateException("cannot identify the caller: no call is in progress");
        }
        return peer;
    }

    /**
     * The host that calls.
     *
     * @throws IllegalStateException if the caller is none
     */
    public HostId requireHost() {
        return host.orElseThrow(() -> new IllegalStateException("the caller is not a host"));
    }

    /** Its name in records and logs. */
    public String name() {
        return switch (peerClass) {
            case AGENT -> "host/" + host.map(HostId::value).orElse("?");
            case OPERATOR -> "operator/" + operator.orElse("?");
            case ENROLLING -> "enrolling";
            case LOCAL -> "root";
        };
    }

    /** For audit rows. */
    public Actor actor() {
        return new Actor(name(), access.map(AccessLevel::text).orElse(""), ip, clusters);
    }

    /** Whether it has to do with this cluster. */
    public boolean sees(String cluster) {
        return actor().sees(cluster);
    }

    /**
     * Checks that it has.
     *
     * @throws io.grpc.StatusRuntimeException if not
     */
    public void requireCluster(String cluster) {
        ClusterRights.require(actor(), cluster);
    }

    Peer with(CredentialChecks.AcceptedOperator rights) {
        return new Peer(
                peerClass,
                host,
                operator,
                Optional.of(rights.access()),
                rights.clusters(),
                serial,
                sha256,
                ip);
    }
}
