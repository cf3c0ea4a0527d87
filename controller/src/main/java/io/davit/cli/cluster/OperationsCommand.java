package io.davit.cli.cluster;

import io.davit.cli.change.OperationFollower;
import io.davit.cli.change.WatchOptions;
import io.davit.cli.client.Connection;
import io.davit.cli.client.ExitCode;
import io.davit.cli.common.ControllerCall;
import io.davit.cli.common.Output;
import io.davit.cli.common.OutputOptions;
import io.davit.cli.view.OperationTimes;
import io.davit.proto.operator.v1.ListOperationsRequest;
import io.davit.proto.operator.v1.ListOperationsResponse;
import io.davit.proto.operator.v1.Operation;
import io.davit.proto.operator.v1.OperationReply;
import io.davit.proto.operator.v1.OperationRequest;
import io.davit.proto.operator.v1.OperationsGrpc.OperationsBlockingStub;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Operations: without a subcommand, their list. */
@Command(
        name = "operations",
        description = {
            "List, watch and control operations.",
            "An operation is one run of a change, such as an apply, a reboot or a snapshot."
        },
        subcommands = {
            OperationsCommand.WatchOne.class,
            OperationsCommand.Approve.class,
            OperationsCommand.Pause.class,
            OperationsCommand.Resume.class,
            OperationsCommand.Cancel.class
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  davit operations",
            "  davit operations --cluster prod --limit 5",
            "  davit operations watch"
        })
public final class OperationsCommand implements Callable<Integer> {

    private static final String STATE_PREFIX = "OPERATION_STATE_";

    @Option(
            names = {"-n", "--limit"},
            paramLabel = "COUNT",
            description =
                    "The maximum number of operations, newest first (default: ${DEFAULT-VALUE}).",
            defaultValue = "20")
    private int limit = 20;

    @Option(
            names = "--cluster",
            paramLabel = "CLUSTER",
            description = "List only the operations of this cluster.",
            defaultValue = "")
    private String cluster = "";

    @Mixin private OutputOptions output = new OutputOptions();

    @Override
    public Integer call() {
        var request =
                ListOperationsRequest.newBuilder()
                        .setCluster(cluster)
                        .setLimit(Math.max(1, limit))
                        .build();
        ListOperationsResponse answer =
                ControllerCall.controller(connection -> connection.operations().list(request));
        Output out = output.out();
        out.show(answer, () -> table(out, answer.getOperationsList()));
        return ExitCode.OK;
    }

    private static void table(Output out, List<Operation> operations) {
        if (operations.isEmpty()) {
            out.line("no operations yet");
            return;
        }
        var head =
                new ArrayList<>(
                        List.of(
                                "OPERATION",
                                "CLUSTER",
                                "GENERATION",
                                "STATE",
                                "STARTED",
                                "OPERATOR"));
        if (out.wide()) {
            head.add("FINISHED");
        }
        var rows = new ArrayList<List<String>>();
        for (Operation operation : operations) {
            rows.add(
                    List.of(
                                    operation.getId(),
                                    operation.getCluster(),
                                    String.valueOf(operation.getGeneration()),
                                    state(operation),
                                    OperationTimes.instant(operation.getStartedAt()).toString(),
                                    operation.getOperator(),
                                    operation.hasEndedAt()
                                            ? OperationTimes.instant(operation.getEndedAt())
                                                    .toString()
                                            : "-")
                            .subList(0, head.size()));
        }
        out.table(head, rows);
    }

    private static String state(Operation operation) {
        return operation
                .getState()
                .name()
                .substring(STATE_PREFIX.length())
                .toLowerCase(Locale.ROOT)
                .replace('_', ' ');
    }

    @Command(
            name = "watch",
            description = {
                "Show an operation's progress until it finishes.",
                "You can attach at any time. Ctrl-C stops watching; the operation continues."
            },
            exitCodeListHeading = "%nExit codes:%n",
            exitCodeList = {
                "0:the operation succeeded",
                "1:internal error in the davit command",
                "3:the operation did not succeed, or the controller refused the request",
                "64:invalid command line",
                "69:the controller is unreachable"
            },
            footerHeading = "%nExamples:%n",
            footer = {"  davit operations watch", "  davit operations watch OPERATION"})
    static final class WatchOne implements Callable<Integer> {

        @Parameters(
                arity = "0..1",
                paramLabel = "OPERATION",
                description =
                        "The operation's ID (default: the running operation, or else the newest).",
                defaultValue = "")
        private String operation = "";

        @Mixin private OutputOptions output = new OutputOptions();

        @Mixin private WatchOptions watch = new WatchOptions();

        @Override
        public Integer call() {
            try (Connection connection = Connection.usual()) {
                return new OperationFollower(output.out(), connection, watch.display())
                        .until(operation);
            }
        }
    }

    /** What a person decides about one operation. */
    abstract static class Decision implements Callable<Integer> {

        @Parameters(paramLabel = "OPERATION", description = "The operation's ID.")
        private String operation = "";

        @Mixin private OutputOptions output = new OutputOptions();

        abstract OperationReply decide(OperationsBlockingStub operations, OperationRequest which);

        @Override
        public Integer call() {
            return told(
                    output.out(),
                    ControllerCall.controller(c -> decide(c.operations(), request(operation))));
        }
    }

    @Command(
            name = "approve",
            description = "Approve an operation's changed plan, and let it continue.",
            footerHeading = "%nExamples:%n",
            footer = {"  davit operations approve OPERATION"})
    static final class Approve extends Decision {

        @Override
        OperationReply decide(OperationsBlockingStub operations, OperationRequest which) {
            return operations.approve(which);
        }
    }

    @Command(
            name = "resume",
            description = {
                "Resume a paused or stopped operation.",
                "The controller checks the hosts and plans again before it continues."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  davit operations resume OPERATION"})
    static final class Resume extends Decision {

        @Override
        OperationReply decide(OperationsBlockingStub operations, OperationRequest which) {
            return operations.resume(which);
        }
    }

    @Command(
            name = "pause",
            description = {
                "Pause an operation.",
                "Running steps finish, and no new steps start until you resume it. Other changes to"
                        + " the cluster are blocked in the meantime, but snapshots continue."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  davit operations pause OPERATION"})
    static final class Pause extends Decision {

        @Override
        OperationReply decide(OperationsBlockingStub operations, OperationRequest which) {
            return operations.pause(which);
        }
    }

    @Command(
            name = "cancel",
            description = {
                "Cancel an operation.",
                "Running steps finish, and no new steps start. Completed steps are not undone."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  davit operations cancel OPERATION"})
    static final class Cancel extends Decision {

        @Override
        OperationReply decide(OperationsBlockingStub operations, OperationRequest which) {
            return operations.cancel(which);
        }
    }

    private static OperationRequest request(String operation) {
        return OperationRequest.newBuilder().setOperationId(operation).build();
    }

    private static int told(Output out, OperationReply answer) {
        out.show(
                answer,
                () ->
                        out.line(
                                "operation %s: %s"
                                        .formatted(
                                                answer.getOperation().getId(),
                                                state(answer.getOperation()))));
        return ExitCode.OK;
    }
}
