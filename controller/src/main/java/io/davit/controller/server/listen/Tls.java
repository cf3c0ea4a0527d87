package io.davit.controller.server.listen;

import io.davit.controller.security.pki.ControllerCertificate;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.ReferenceCountedOpenSslContext;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.internal.tcnative.SSL;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/** TLS of the listeners: 1.3 only, by BoringSSL, no session is ever resumed. */
public final class Tls {

    private Tls() {}

    /** The listener has no client certificates. */
    public static SslContext serverOnly(ControllerCertificate certificate) throws SSLException {
        return finish(builder(certificate).clientAuth(ClientAuth.NONE));
    }

    /**
     * Only certificates that one of these issuers has signed get in.
     *
     * @param issuers asked for each connection
     */
    public static SslContext mutual(
            ControllerCertificate certificate, Supplier<List<X509Certificate>> issuers)
            throws SSLException {
        return finish(
                builder(certificate)
                        .clientAuth(ClientAuth.REQUIRE)
                        .trustManager(new PeerTrust(issuers)));
    }

    /** As {@link #serverOnly}, for HTTP/1.1: without the protocol list of gRPC. */
    public static SslContext http(ControllerCertificate certificate) throws SSLException {
        return finish(
                SslContextBuilder.forServer(certificate.keyManager())
                        .sslProvider(SslProvider.OPENSSL)
                        .protocols("TLSv1.3")
                        .clientAuth(ClientAuth.NONE));
    }

    private static SslContextBuilder builder(ControllerCertificate certificate) {
        return GrpcSslContexts.configure(
                        SslContextBuilder.forServer(certificate.keyManager()), SslProvider.OPENSSL)
                .protocols("TLSv1.3");
    }

    private static SslContext finish(SslContextBuilder builder) throws SSLException {
        SslContext context = builder.build();
        if (!(context instanceof ReferenceCountedOpenSslContext boring)) {
            throw new SSLException("cannot set up TLS: the BoringSSL library is not available");
        }
        boring.sessionContext().setSessionCacheEnabled(false);
        return new WithoutTickets(boring);
    }

    /**
     * A resumed session would skip the check of the client's certificate. Netty leaves the tickets
     * of TLS 1.3 on when the session cache is off, and lets the option be set for each engine only.
     */
    private static final class WithoutTickets extends DelegatingSslContext {

        WithoutTickets(SslContext context) {
            super(context);
        }

        @Override
        protected void initEngine(SSLEngine engine) {
            if (!(engine instanceof ReferenceCountedOpenSslEngine boring)) {
                throw new IllegalStateException("the TLS engine is not BoringSSL");
            }
            SSL.setOptions(boring.sslPointer(), SSL.SSL_OP_NO_TICKET);
        }
    }
}
