package io.davit.controller;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.davit.cli.kubeconfig.TestAuthority;
import io.davit.common.Pem;
import java.net.InetSocketAddress;
import java.net.URI;
import org.bouncycastle.asn1.x509.GeneralName;

/** An HTTPS server on loopback with a certificate from a new CA. It answers 200 to everything. */
public final class PrivateCaServer implements AutoCloseable {

    private final TestAuthority ca = new TestAuthority("private-ca");
    private final HttpsServer server = HttpsServer.create(new InetSocketAddress("127.0.0.1", 0), 0);

    /** Starts a server whose certificate is for its own address. */
    public PrivateCaServer() throws Exception {
        this(new GeneralName(GeneralName.iPAddress, "127.0.0.1"));
    }

    /** Starts a server whose certificate is for this name. */
    public PrivateCaServer(GeneralName name) throws Exception {
        server.setHttpsConfigurator(new HttpsConfigurator(ca.server(name, ca)));
        server.createContext(
                "/",
                exchange -> {
                    exchange.sendResponseHeaders(200, -1);
                    exchange.close();
                });
        server.start();
    }

    public URI uri() {
        return URI.create("https://127.0.0.1:" + server.getAddress().getPort());
    }

    public String caPem() {
        return Pem.ofCertificate(ca.certificate());
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
