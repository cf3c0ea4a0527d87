package io.davit.controller.artifact.http;

import io.davit.common.JavaTls;
import io.davit.common.Pem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A PEM file with the certificate authorities that a client trusts.
 *
 * @param remedy how an operator adds a CA to this file
 */
record CaBundle(Path file, String remedy) {

    /** The bundles of Debian and Ubuntu, RHEL and Fedora, SUSE, and Alpine. */
    static final List<Path> SYSTEM_FILES =
            List.of(
                    Path.of("/etc/ssl/certs/ca-certificates.crt"),
                    Path.of("/etc/pki/tls/certs/ca-bundle.crt"),
                    Path.of("/etc/ssl/ca-bundle.pem"),
                    Path.of("/etc/ssl/cert.pem"));

    private static final Logger LOG = LoggerFactory.getLogger(CaBundle.class);
    private static final Pattern CERTIFICATE =
            Pattern.compile("-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----");

    /** Returns the file in SSL_CERT_FILE, or else the first system bundle that has content. */
    static Optional<CaBundle> ofSystem(Map<String, String> environment, List<Path> candidates) {
        String named = environment.getOrDefault("SSL_CERT_FILE", "");
        if (!named.isEmpty()) {
            return Optional.of(
                    new CaBundle(Path.of(named), "add the CA to that file (SSL_CERT_FILE)"));
        }
        return candidates.stream()
                .filter(file -> file.toFile().length() > 0)
                .findFirst()
                .map(file ->
                        new CaBundle(
                                file,
                                "add the CA to the system's trust store (update-ca-certificates, or"
                                        + " update-ca-trust on RHEL), or set SSL_CERT_FILE"));
    }

    /** Returns a value that changes when the file changes. */
    String version() {
        return file + " " + file.toFile().lastModified() + " " + file.toFile().length();
    }

    /** Returns a context that trusts these CAs only. One bad entry does not disable the others. */
    SSLContext context() throws IOException {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw new IOException(file + ": the CA bundle does not exist or is not readable");
        }
        var roots = new ArrayList<X509Certificate>();
        var blocks = CERTIFICATE.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
        while (blocks.find()) {
            try {
                roots.addAll(Pem.certificates(blocks.group()));
            } catch (IllegalArgumentException e) {
                LOG.warn("ignoring a certificate in {}: {}", file, e.getMessage());
            }
        }
        if (roots.isEmpty()) {
            throw new IOException(file + ": the CA bundle contains no valid PEM certificate");
        }
        try {
            return JavaTls.client(roots);
        } catch (GeneralSecurityException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
    }
}
