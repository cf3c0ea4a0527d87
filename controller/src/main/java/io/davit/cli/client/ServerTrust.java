package io.davit.cli.client;

import io.davit.common.CheckedChain;
import io.davit.common.JavaTls;
import io.davit.common.RejectingTrustManager;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Date;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/** Java's own check of a server's chain and name, left out where it has passed before. */
final class ServerTrust extends RejectingTrustManager {

    private final X509ExtendedTrustManager java;
    private final List<X509Certificate> roots;
    private final String address;
    private final CheckedChain checked;

    private ServerTrust(
            X509ExtendedTrustManager java,
            List<X509Certificate> roots,
            String address,
            CheckedChain checked) {
        this.java = java;
        this.roots = roots;
        this.address = address;
        this.checked = checked;
    }

    /**
     * Trusts chains that end in one of these roots and are for the host dialled.
     *
     * @param address where this is used, and nowhere else
     */
    static ServerTrust of(List<X509Certificate> roots, String address, CheckedChain checked) {
        try {
            return new ServerTrust(JavaTls.trusting(roots), List.copyOf(roots), address, checked);
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("ca.crt is invalid: " + e.getMessage(), e);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        checked.check(
                address,
                roots,
                List.of(chain),
                new Date(),
                () -> java.checkServerTrusted(chain, type, engine));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
        java.checkServerTrusted(chain, type, socket);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return java.getAcceptedIssuers();
    }
}
