package io.davit.controller.security.access;

import io.davit.common.HostId;
import io.davit.common.Identities;
import io.davit.controller.security.pki.IssuedCertificate;
import io.grpc.Attributes;
import io.grpc.Grpc;
import java.net.InetSocketAddress;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/** Reads who a peer is from the certificate that TLS has verified, and from nothing else. */
final class PeerIdentity {

    private PeerIdentity() {}

    /** The peer of a connection to a listener of this class; empty if it has not that identity. */
    static Optional<Peer> of(PeerClass listener, Attributes connection) {
        String ip = address(connection);
        return switch (listener) {
            case LOCAL, ENROLLING -> Optional.of(Peer.unnamed(listener, ip));
            case AGENT, OPERATOR ->
                    certificate(connection).flatMap(found -> named(listener, found, ip));
        };
    }

    private static Optional<Peer> named(
            PeerClass listener, X509Certificate certificate, String ip) {
        Optional<String> uri = Identities.onlyUri(certificate);
        Optional<HostId> host =
                listener == PeerClass.AGENT ? uri.flatMap(Identities::host) : Optional.empty();
        Optional<String> operator =
                listener == PeerClass.OPERATOR
                        ? uri.flatMap(Identities::operator)
                        : Optional.empty();
        if (host.isEmpty() && operator.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                new Peer(
                        listener,
                        host,
                        operator,
                        Optional.empty(),
                        Set.of(),
                        IssuedCertificate.serialOf(certificate),
                        IssuedCertificate.sha256Of(certificate),
                        ip));
    }

    private static Optional<X509Certificate> certificate(Attributes connection) {
        SSLSession session = connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        if (session == null) {
            return Optional.empty();
        }
        try {
            Certificate[] chain = session.getPeerCertificates();
            return chain.length > 0 && chain[0] instanceof X509Certificate leaf
                    ? Optional.of(leaf)
                    : Optional.empty();
        } catch (SSLPeerUnverifiedException e) {
            return Optional.empty();
        }
    }

    private static String address(Attributes connection) {
        return connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress inet
                        && inet.getAddress() != null
                ? inet.getAddress().getHostAddress()
                : "";
    }
}
