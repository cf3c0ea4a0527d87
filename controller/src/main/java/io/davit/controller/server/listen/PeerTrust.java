package io.davit.controller.server.listen;

import io.davit.common.JavaTls;
import io.davit.common.RejectingTrustManager;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Lets in whoever has a certificate that one of the issuers of the moment has signed. The JDK's own
 * check does the work; this one gives it other anchors when there are others.
 */
final class PeerTrust extends RejectingTrustManager {

    private final Supplier<List<X509Certificate>> issuers;
    private volatile Check check;

    PeerTrust(Supplier<List<X509Certificate>> issuers) {
        this.issuers = issuers;
        this.check = Check.of(issuers.get());
    }

    private record Check(List<X509Certificate> issuers, X509ExtendedTrustManager manager) {

        static Check of(List<X509Certificate> issuers) {
            try {
                return new Check(issuers, JavaTls.trusting(issuers));
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("cannot load the CAs for client certificates", e);
            }
        }
    }

    private X509ExtendedTrustManager now() {
        var wanted = issuers.get();
        if (!check.issuers().equals(wanted)) {
            check = Check.of(wanted);
        }
        return check.manager();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType)
            throws CertificateException {
        now().checkClientTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        now().checkClientTrusted(chain, authType, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        now().checkClientTrusted(chain, authType, engine);
    }
}
