package io.davit.controller.artifact.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.davit.common.JavaTls;
import io.davit.controller.PrivateCaServer;
import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateExpiredException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.asn1.x509.GeneralName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which CAs the client trusts, and how it reports a rejected certificate. */
final class CaBundleTest {

    @TempDir Path directory;

    private Path bundle() {
        return directory.resolve("bundle.pem");
    }

    private InternetClient client() {
        return new InternetClient(
                Duration.ofSeconds(30), Map.of("SSL_CERT_FILE", bundle().toString()));
    }

    private static int status(InternetClient client, PrivateCaServer server) throws Exception {
        var request = HttpRequest.newBuilder(server.uri()).build();
        return client.get().send(request, BodyHandlers.discarding()).statusCode();
    }

    private static TlsFailure failure(InternetClient client, PrivateCaServer server) {
        return client.tlsFailure(catchThrowable(() -> status(client, server))).orElseThrow();
    }

    @Test
    void trustsACaAtTheEndOfALargeBundleWithADamagedEntry() throws Exception {
        try (var server = new PrivateCaServer();
                var other = new PrivateCaServer()) {
            String damaged = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";
            Files.writeString(
                    bundle(), "# comment\n" + other.caPem().repeat(150) + damaged + server.caPem());

            assertThat(status(client(), server)).isEqualTo(200);
        }
    }

    @Test
    void namesAnUnknownCaAndTrustsItOnceItIsAdded() throws Exception {
        try (var server = new PrivateCaServer();
                var other = new PrivateCaServer()) {
            Files.writeString(bundle(), other.caPem());
            var client = client();
            assertThat(failure(client, server).message())
                    .isEqualTo(
                            "the server's TLS certificate is not signed by a CA in %s; add the CA to that file (SSL_CERT_FILE)"
                                    .formatted(bundle()));

            Files.writeString(bundle(), other.caPem() + server.caPem());
            assertThat(status(client, server)).isEqualTo(200);
        }
    }

    @Test
    void namesACertificateForAnotherHost() throws Exception {
        try (var server = new PrivateCaServer(new GeneralName(GeneralName.dNSName, "a.test"))) {
            Files.writeString(bundle(), server.caPem());

            assertThat(failure(client(), server).message())
                    .contains("127.0.0.1", "use a host name that the certificate contains");
        }
    }

    @Test
    void tellsAnExpiredCertificateFromOtherFailures() {
        var expired = new CertPathValidatorException(new CertificateExpiredException());

        assertThat(client().tlsFailure(new IOException(expired)).orElseThrow().message())
                .contains("has expired", "clock");
        assertThat(client().tlsFailure(new ConnectException())).isEmpty();
    }

    @Test
    void refusesAMissingOrEmptyBundleByName() throws Exception {
        assertThatThrownBy(client()::get)
                .hasMessage(bundle() + ": the CA bundle does not exist or is not readable");
        Files.writeString(bundle(), "no certificate");
        assertThatThrownBy(client()::get).hasMessageEndingWith("contains no valid PEM certificate");
    }

    @Test
    void usesTheFirstSystemBundleThatHasContent() throws Exception {
        Path missing = directory.resolve("missing");
        Path empty = Files.createFile(directory.resolve("empty"));
        Files.writeString(bundle(), "content");

        assertThat(CaBundle.ofSystem(Map.of(), List.of(missing, empty, bundle())))
                .map(CaBundle::file)
                .contains(bundle());
        assertThat(CaBundle.ofSystem(Map.of("SSL_CERT_FILE", ""), List.of(missing))).isEmpty();
    }

    @Test
    void reportsAMachineWithoutAnyCa() throws Exception {
        try (var server = new PrivateCaServer();
                var client =
                        HttpClient.newBuilder().sslContext(JavaTls.client(List.of())).build()) {
            var request = HttpRequest.newBuilder(server.uri()).build();
            var thrown = catchThrowable(() -> client.send(request, BodyHandlers.discarding()));

            assertThat(TlsFailure.of(thrown, Optional.empty()).orElseThrow().message())
                    .contains("this machine has no CA bundle; install ca-certificates");
        }
    }
}
