package io.davit.cli.change;

import com.google.protobuf.Message;
import io.davit.cli.client.Connection;
import io.davit.cli.client.ExitCode;
import io.davit.cli.common.Output;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of every command that starts an operation. */
public final class StartOptions {

    @Option(
            names = "--detach",
            description = "Start the operation, print its ID and exit without waiting.")
    private boolean detach;

    @Mixin private WatchOptions watch = new WatchOptions();

    public OperationFollower watch(Connection controller, Output out) {
        return new OperationFollower(out, controller, watch.display());
    }

    public boolean verbose() {
        return watch.verbose();
    }

    public boolean detaches() {
        return detach;
    }

    /**
     * Follows the operation to its end, or says only that it runs.
     *
     * @param answer what the controller said about its start, for -o json with --detach
     * @return the exit code
     */
    public int follow(String operationId, Message answer, Connection controller, Output out) {
        if (detach) {
            out.show(
                    answer,
                    () ->
                            out.line(
                                    "operation %s started; to follow it: davit operations watch %s"
                                            .formatted(operationId, operationId)));
            return ExitCode.OK;
        }
        return watch(controller, out).until(operationId);
    }
}
