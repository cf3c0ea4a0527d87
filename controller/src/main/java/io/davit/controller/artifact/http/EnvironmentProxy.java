package io.davit.controller.artifact.http;

import io.davit.common.Cidr;
import java.io.IOException;
import java.net.Authenticator;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The proxy that {@code HTTPS_PROXY}, {@code HTTP_PROXY} and {@code NO_PROXY} name, in capitals or
 * not, as K3s and everything else that is written in Go reads them
 * (golang.org/x/net/http/httpproxy). Java itself reads none of them.
 */
final class EnvironmentProxy extends ProxySelector {

    private final Optional<Via> https;
    private final Optional<Via> http;
    private final List<String> direct;

    private EnvironmentProxy(Optional<Via> https, Optional<Via> http, List<String> direct) {
        this.https = https;
        this.http = http;
        this.direct = direct;
    }

    /**
     * A proxy.
     *
     * @param user empty if it asks for none
     */
    private record Via(String host, int port, String user, String password) {

        Proxy proxy() {
            return new Proxy(Proxy.Type.HTTP, InetSocketAddress.createUnresolved(host, port));
        }
    }

    /**
     * Reads the variables.
     *
     * @throws IllegalArgumentException naming variable and remedy, where a proxy cannot be used
     */
    static EnvironmentProxy of(Map<String, String> environment) {
        return new EnvironmentProxy(
                via("HTTPS_PROXY", environment),
                via("HTTP_PROXY", environment),
                Stream.of(value("NO_PROXY", environment).toLowerCase(Locale.ROOT).split(",", -1))
                        .map(String::strip)
                        .filter(entry -> !entry.isEmpty())
                        .toList());
    }

    private static String value(String name, Map<String, String> environment) {
        String value = environment.getOrDefault(name, "");
        return value.isBlank()
                ? environment.getOrDefault(name.toLowerCase(Locale.ROOT), "").strip()
                : value.strip();
    }

    private static Optional<Via> via(String name, Map<String, String> environment) {
        String value = value(name, environment);
        if (value.isEmpty()) {
            return Optional.empty();
        }
        try {
            URI uri = URI.create(value.contains("://") ? value : "http://" + value);
            if ("http".equalsIgnoreCase(uri.getScheme()) && uri.getHost() != null) {
                String user = Optional.ofNullable(uri.getRawUserInfo()).orElse("");
                String[] halves = (user + ":").split(":", 2);
                return Optional.of(
                        new Via(
                                uri.getHost(),
                                uri.getPort() < 0 ? 80 : uri.getPort(),
                                decoded(halves[0]),
                                decoded(halves[1].replaceFirst(":$", ""))));
            }
        } catch (IllegalArgumentException e) {
            // told below, without the value: it may hold a password
        }
        throw new IllegalArgumentException(
                "the environment variable %s is not a valid proxy URL; use the form http://[USER:PASSWORD@]HOST:PORT, or unset it"
                        .formatted(name));
    }

    private static String decoded(String text) {
        return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    @Override
    public List<Proxy> select(URI place) {
        var via = "https".equalsIgnoreCase(place.getScheme()) ? https : http;
        return via.isEmpty() || goesDirectly(place)
                ? List.of(Proxy.NO_PROXY)
                : List.of(via.get().proxy());
    }

    private boolean goesDirectly(URI place) {
        String host = place.getHost().toLowerCase(Locale.ROOT).replaceAll("[\\[\\]]", "");
        Optional<InetAddress> address = Cidr.literal(host);
        if (host.equals("localhost")
                || address.filter(InetAddress::isLoopbackAddress).isPresent()) {
            return true;
        }
        int port =
                place.getPort() >= 0
                        ? place.getPort()
                        : "https".equalsIgnoreCase(place.getScheme()) ? 443 : 80;
        return direct.stream().anyMatch(entry -> covers(entry, host, port, address));
    }

    /**
     * {@code *}, an address, a range, or a name with all below it; a name or address with a port
     * too.
     */
    private static boolean covers(
            String entry, String host, int port, Optional<InetAddress> address) {
        if (entry.equals("*")) {
            return true;
        }
        var range = Cidr.parse(entry);
        if (range.isPresent()) {
            return address.filter(range.get()::contains).isPresent();
        }
        String name = entry;
        int colon = entry.lastIndexOf(':');
        if (colon > 0 && entry.indexOf(':') == colon) {
            if (!entry.substring(colon + 1).equals(String.valueOf(port))) {
                return false;
            }
            name = entry.substring(0, colon);
        }
        if (address.isPresent()) {
            return Cidr.literal(name).equals(address);
        }
        name = name.replaceFirst("^\\*\\.", ".");
        return name.startsWith(".")
                ? host.endsWith(name)
                : host.equals(name) || host.endsWith("." + name);
    }

    /** The client tells by itself that it could not connect. */
    @Override
    public void connectFailed(URI place, SocketAddress address, IOException cause) {}

    /** Answers proxies only, never the server behind one. */
    Authenticator credentials() {
        return new Authenticator() {
            @Override
            protected @Nullable PasswordAuthentication getPasswordAuthentication() {
                return getRequestorType() != RequestorType.PROXY
                        ? null
                        : Stream.of(https, http)
                                .flatMap(Optional::stream)
                                .filter(via -> via.host().equals(getRequestingHost()))
                                .filter(via -> via.port() == getRequestingPort())
                                .filter(via -> !via.user().isEmpty())
                                .map(via ->
                                        new PasswordAuthentication(
                                                via.user(), via.password().toCharArray()))
                                .findFirst()
                                .orElse(null);
            }
        };
    }
}
