package io.davit.controller.artifact.http;

import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The client for releases, channels, lists and copies of snapshots: the only ones that leave the
 * site. It goes through the proxy that the usual variables name. That one gets its password on the
 * way to an https address only where Java was started with an empty {@code
 * jdk.http.auth.tunneling.disabledSchemes}, as {@code bin/davit} does.
 *
 * <p>It trusts the operating system's CA bundle, like curl and K3s, and reads the bundle again when
 * it changes. Without a bundle, plain HTTP still works.
 */
public final class InternetClient {

    private final Duration connect;
    private final Map<String, String> environment;
    private final Supplier<Optional<CaBundle>> trusted;
    private final HttpClient.Redirect redirects;
    private String bundleVersion = "";
    private @Nullable HttpClient client;

    /**
     * Looks at nothing yet: a site without a network may have whatever it likes in its variables.
     *
     * @param connect how long a connection may take
     */
    public InternetClient(Duration connect) {
        this(connect, System.getenv());
    }

    InternetClient(Duration connect, Map<String, String> environment) {
        this(connect, environment, systemBundle(environment), HttpClient.Redirect.NORMAL);
    }

    private InternetClient(
            Duration connect,
            Map<String, String> environment,
            Supplier<Optional<CaBundle>> trusted,
            HttpClient.Redirect redirects) {
        this.connect = connect;
        this.environment = environment;
        this.trusted = trusted;
        this.redirects = redirects;
    }

    /**
     * Returns a client that follows no redirect, because a request's signature covers its address.
     *
     * @param caFile PEM certificates to trust instead of the operating system's bundle
     */
    public static InternetClient forSignedRequests(Duration connect, Optional<Path> caFile) {
        var own = caFile.map(file -> new CaBundle(file, "add the CA to that file"));
        return new InternetClient(
                connect,
                System.getenv(),
                () -> own.or(systemBundle(System.getenv())),
                HttpClient.Redirect.NEVER);
    }

    private static Supplier<Optional<CaBundle>> systemBundle(Map<String, String> environment) {
        return () -> CaBundle.ofSystem(environment, CaBundle.SYSTEM_FILES);
    }

    /**
     * Returns the HTTP client. It never follows a redirect from https to http.
     *
     * @throws IOException naming the variable or file, if the proxy or the CA bundle is unusable
     */
    public synchronized HttpClient get() throws IOException {
        Optional<CaBundle> bundle = trusted.get();
        String version = bundle.map(CaBundle::version).orElse("");
        if (client == null || !version.equals(bundleVersion)) {
            // The previous client finishes its requests and is then garbage collected.
            client = build(bundle);
            bundleVersion = version;
        }
        return client;
    }

    /** Returns the TLS failure behind a failed request, or empty if it has another cause. */
    public Optional<TlsFailure> tlsFailure(Throwable failure) {
        return TlsFailure.of(failure, trusted.get());
    }

    private HttpClient build(Optional<CaBundle> bundle) throws IOException {
        try {
            var proxy = EnvironmentProxy.of(environment);
            var builder =
                    HttpClient.newBuilder()
                            .version(HttpClient.Version.HTTP_1_1)
                            .connectTimeout(connect)
                            .followRedirects(redirects)
                            .proxy(proxy)
                            .authenticator(proxy.credentials());
            if (bundle.isPresent()) {
                builder.sslContext(bundle.get().context());
            }
            return builder.build();
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
