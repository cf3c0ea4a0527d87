package io.davit.cli.common;

import io.davit.cli.client.Connection;
import java.util.function.Function;

/** Opens the usual connection, asks one thing, closes it. */
public final class ControllerCall {

    private ControllerCall() {}

    public static <A> A controller(Function<Connection, A> question) {
        try (Connection connection = Connection.usual()) {
            return connection.ask(question);
        }
    }
}
