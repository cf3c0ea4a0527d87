package io.davit.cli.manual;

import io.davit.cli.client.Credential;
import io.davit.controller.server.startup.ControllerConfig;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The controller's half of docs/reference/ports-and-paths.md. */
class ControllerPlacesTest {

    private final StringBuilder table = new StringBuilder();

    private void row(Object what, String text) {
        table.append("| `").append(what).append("` | ").append(text).append(" |\n");
    }

    @Test
    void theReferenceHasTheControllersPortsAndPaths() throws Exception {
        table.append("| Port | Clients | Authentication |\n|---|---|---|\n");
        row(ControllerConfig.AGENTS, "Agents | Mutual TLS with the agent CA");
        row(ControllerConfig.ENROLMENT, "Machines that enroll | Server TLS and a join token");
        row(ControllerConfig.OPERATORS, "The `davit` command | Mutual TLS with the operator CA");
        row(
                ControllerConfig.MONITORING,
                "Prometheus, on 127.0.0.1 unless `listen.monitoring` is set | Server TLS and a"
                        + " bearer token");
        table.append("\n| Path | Contents |\n|---|---|\n");
        row(ControllerConfig.DEFAULT_FILE, "Configuration, created by `davit init`");
        row(ControllerConfig.DEFAULT_KEY_FILE, "Key that encrypts the secrets in the state");
        row(ControllerConfig.DEFAULT_MONITORING_TOKEN, "Bearer token for Prometheus");
        row(ControllerConfig.DEFAULT_STATE, "State and cached artifacts");
        row(
                ControllerConfig.DEFAULT_SOCKET,
                "Socket for the `davit` command when root runs it on this host");
        row(
                "~/" + Path.of("/").relativize(Credential.folderBelow(Path.of("/"))),
                "An operator's credential; to use another directory, set `$"
                        + Credential.VARIABLE
                        + "`");
        Written.requireSame(
                Path.of("../docs/reference/ports-and-paths.md"), "controller", table.toString());
    }
}
