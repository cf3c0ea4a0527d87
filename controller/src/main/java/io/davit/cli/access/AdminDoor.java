package io.davit.cli.access;

import io.davit.cli.client.CliException;
import io.davit.cli.client.Connection;
import io.davit.cli.client.ExitCode;
import io.davit.cli.client.Invocation;
import io.davit.cli.common.ControllerCall;
import io.davit.controller.server.startup.ControllerConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine.Option;

/**
 * Where operators are asked about: root on the controller's host goes through its socket and needs
 * no credential; anybody else is an admin with one.
 */
public final class AdminDoor {

    @Option(
            names = "--socket",
            paramLabel = "FILE",
            description =
                    "The controller's socket (default: /run/davit/admin.sock if it exists and no"
                            + " context is selected; otherwise your credential is used).")
    private Optional<Path> socket = Optional.empty();

    private final Path defaultSocket;

    AdminDoor() {
        this(ControllerConfig.DEFAULT_SOCKET);
    }

    public AdminDoor(Path defaultSocket) {
        this.defaultSocket = defaultSocket;
    }

    public <A> A ask(Function<Connection, A> asRoot, Function<Connection, A> asAdmin) {
        Path local = socket.orElse(defaultSocket);
        if (socket.isPresent() && Invocation.current().context().isPresent()) {
            throw new CliException(
                    ExitCode.USAGE,
                    "cannot combine --socket with --context",
                    "omit one of the two options");
        }
        // a selected context may belong to a different controller than the one on this machine
        if (socket.isEmpty()
                && (!Files.exists(local)
                        || Invocation.current().selection().context().isPresent())) {
            return ControllerCall.controller(asAdmin);
        }
        try (Connection connection = Connection.local(local)) {
            return connection.ask(asRoot);
        }
    }
}
