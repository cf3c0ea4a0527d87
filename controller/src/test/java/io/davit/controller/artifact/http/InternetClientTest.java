package io.davit.controller.artifact.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InternetClientTest {

    private static final Duration CONNECT = Duration.ofSeconds(10);

    private static boolean through(Map<String, String> environment, String place) {
        return EnvironmentProxy.of(environment).select(URI.create(place)).getFirst().type()
                != Proxy.Type.DIRECT;
    }

    @ParameterizedTest
    @CsvSource({
        "'', https://github.com/a, true",
        "*, https://github.com/a, false",
        "github.com, https://github.com/a, false",
        "github.com, https://api.github.com/a, false",
        "github.com, https://notgithub.com/a, true",
        ".github.com, https://github.com/a, true",
        ".github.com, https://api.github.com/a, false",
        "*.github.com, https://api.github.com/a, false",
        "'example.test, GitHub.com', https://github.com/a, false",
        "github.com:8443, https://github.com/a, true",
        "github.com:443, https://github.com/a, false",
        "198.18.0.0/16, https://198.18.0.7/a, false",
        "198.18.0.0/16, https://198.19.0.7/a, true",
        "198.18.0.7, https://198.18.0.7:8443/a, false",
        "'', https://localhost/a, false",
        "'', https://127.0.0.1:5000/a, false",
        "'', 'https://[::1]/a', false",
    })
    void noProxyIsReadAsGoReadsIt(String noProxy, String place, boolean through) {
        assertThat(through(Map.of("HTTPS_PROXY", "http://proxy:3128", "NO_PROXY", noProxy), place))
                .isEqualTo(through);
    }

    @Test
    void eachSchemeHasItsVariableAndSmallLettersCountToo() {
        var https = Map.of("https_proxy", "proxy:3128");
        assertThat(through(https, "https://github.com/")).isTrue();
        assertThat(through(https, "http://github.com/")).isFalse();
        assertThat(through(Map.of("HTTP_PROXY", "http://proxy"), "http://github.com/")).isTrue();
        assertThat(through(Map.of("HTTPS_PROXY", ""), "https://github.com/")).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"socks5://proxy:1080", "https://proxy", "http://", "http://a b", "':'"})
    void aProxyOfAnotherKindIsNamedAndItsPasswordIsNot(String value) {
        assertThatThrownBy(() ->
                        EnvironmentProxy.of(
                                Map.of("HTTPS_PROXY", value.replace("://", "://ann:secret@"))))
                .hasMessageContaining("HTTPS_PROXY")
                .hasMessageContaining("http://[USER:PASSWORD@]HOST:PORT")
                .hasMessageNotContaining("secret");
    }

    /** The server is the proxy: it is asked for a whole address, whose host nobody could find. */
    @Test
    void theProxyIsAskedWithItsPassword() throws Exception {
        var asked = new CopyOnWriteArrayList<String>();
        var proxy =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        proxy.createContext(
                "/",
                exchange -> {
                    String password = exchange.getRequestHeaders().getFirst("Proxy-Authorization");
                    asked.add(exchange.getRequestURI() + " " + password);
                    if (password == null) {
                        exchange.getResponseHeaders()
                                .add("Proxy-Authenticate", "Basic realm=\"site\"");
                        exchange.sendResponseHeaders(407, -1);
                    } else {
                        exchange.sendResponseHeaders(200, 2);
                        exchange.getResponseBody().write("ok".getBytes(StandardCharsets.UTF_8));
                    }
                    exchange.close();
                });
        proxy.start();
        try (var client =
                new InternetClient(
                                CONNECT,
                                Map.of(
                                        "HTTP_PROXY",
                                        "http://ann:p%40ss@127.0.0.1:"
                                                + proxy.getAddress().getPort()))
                        .get()) {
            String place = "http://releases.example.test/k3s";
            var answer =
                    client.send(
                            HttpRequest.newBuilder(URI.create(place)).build(),
                            BodyHandlers.ofString());
            assertThat(answer.body()).isEqualTo("ok");
            String password =
                    Base64.getEncoder().encodeToString("ann:p@ss".getBytes(StandardCharsets.UTF_8));
            assertThat(asked).isEqualTo(List.of(place + " null", place + " Basic " + password));
        } finally {
            proxy.stop(0);
        }
    }

    /** Without the option that the programs are started with Java keeps it for itself. */
    @Test
    void alsoOnTheWayToAnHttpsAddress() throws Exception {
        var asked = new CopyOnWriteArrayList<String>();
        try (var proxy = new ServerSocket(0, 2, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual()
                    .start(() -> {
                        for (String answer : List.of("407 Who", "502 Enough")) {
                            asked.add(answered(proxy, answer));
                        }
                    });
            try (var client =
                    new InternetClient(
                                    CONNECT,
                                    Map.of(
                                            "HTTPS_PROXY",
                                            "http://ann:secret@127.0.0.1:" + proxy.getLocalPort()))
                            .get()) {
                var request =
                        HttpRequest.newBuilder(URI.create("https://releases.example.test/"))
                                .build();
                assertThatThrownBy(() -> client.send(request, BodyHandlers.discarding()))
                        .hasMessageContaining("502");
            }
        }
        assertThat(asked.getFirst())
                .startsWith("CONNECT releases.example.test:443")
                .doesNotContain("Proxy-Authorization");
        assertThat(asked.getLast()).contains("Proxy-Authorization: Basic");
    }

    /** The head of one request, which gets this answer. */
    private static String answered(ServerSocket proxy, String answer) {
        try (var socket = proxy.accept()) {
            var lines = socket.getInputStream();
            var head = new StringBuilder();
            while (!head.toString().endsWith("\r\n\r\n")) {
                head.append((char) lines.read());
            }
            socket.getOutputStream()
                    .write(
                            "HTTP/1.1 %s\r\nProxy-Authenticate: Basic realm=\"site\"\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"
                                    .formatted(answer)
                                    .getBytes(StandardCharsets.US_ASCII));
            return head.toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
