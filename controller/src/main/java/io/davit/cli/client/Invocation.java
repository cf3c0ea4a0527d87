package io.davit.cli.client;

import java.io.PrintWriter;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntSupplier;

/**
 * The global options of the running command. A process runs one command, and all of its threads
 * must use the same controller, so this is process-wide state.
 *
 * @param context the value of {@code --context}
 * @param debugLog where {@code --debug} writes; empty without that option
 */
public record Invocation(Optional<String> context, Optional<PrintWriter> debugLog) {

    private static final Invocation PLAIN = new Invocation(Optional.empty(), Optional.empty());
    private static final AtomicReference<Invocation> CURRENT = new AtomicReference<>(PLAIN);

    public static Invocation current() {
        return CURRENT.get();
    }

    /** Runs a command with these options, and returns its exit code. */
    public int run(IntSupplier command) {
        CURRENT.set(this);
        try {
            return command.getAsInt();
        } finally {
            CURRENT.set(PLAIN);
        }
    }

    /** Returns the credential that the options, the environment and the current context select. */
    public Contexts.Selection selection() {
        return Contexts.ofThisUser().select(context);
    }

    void debug(String line) {
        debugLog.ifPresent(log -> {
            log.println("debug: " + line);
            log.flush();
        });
    }
}
