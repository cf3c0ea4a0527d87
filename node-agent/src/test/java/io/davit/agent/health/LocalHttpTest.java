package io.davit.agent.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class LocalHttpTest {

    private static final Duration DEADLINE = Duration.ofSeconds(30);

    /** A metric that is cut in the middle of its value would be read as a smaller number. */
    @Test
    void refusesAnAnswerBeyondTheLimitInsteadOfCuttingIt() throws Exception {
        var server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    exchange.sendResponseHeaders(200, 2_048);
                    exchange.getResponseBody().write(new byte[2_048]);
                    exchange.close();
                });
        server.start();
        try {
            String url = "http://127.0.0.1:" + server.getAddress().getPort() + "/metrics";
            assertThat(LocalHttp.get(url, DEADLINE, 2_048).body()).hasSize(2_048);
            assertThatThrownBy(() -> LocalHttp.get(url, DEADLINE, 1_024))
                    .hasMessage("the answer is larger than the limit of 1 KiB");
        } finally {
            server.stop(0);
        }
    }
}
