package io.davit.cli.access;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.davit.cli.client.CliException;
import io.davit.cli.client.Connection;
import io.davit.cli.client.ExitCode;
import io.davit.cli.common.CommandGroup;
import io.davit.cli.common.ControllerCall;
import io.davit.cli.common.Output;
import io.davit.cli.common.OutputCommand;
import io.davit.controller.server.api.ListLimits;
import io.davit.proto.operator.v1.AuditEntry;
import io.davit.proto.operator.v1.ListAuditRequest;
import io.davit.proto.operator.v1.ListAuditResponse;
import io.davit.proto.operator.v1.VerifyAuditRequest;
import io.davit.proto.operator.v1.VerifyAuditResponse;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Who changed what, and who was denied. */
@Command(
        name = "audit",
        description = {
            "Show, verify and export the audit log.",
            "The audit log records changes and denied calls."
        },
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            AuditCommand.Tail.class,
            AuditCommand.Verify.class,
            AuditCommand.Export.class
        },
        footerHeading = "%nExamples:%n",
        footer = {"  davit audit tail", "  davit audit verify"})
public final class AuditCommand extends CommandGroup {

    @Command(
            name = "tail",
            description = "Show the most recent audit rows, oldest first.",
            footerHeading = "%nExamples:%n",
            footer = {"  davit audit tail", "  davit audit tail -n 200"})
    static final class Tail extends OutputCommand {

        @Option(
                names = {"-n", "--lines", "--limit"},
                paramLabel = "COUNT",
                description = "The number of rows, at most 1,000 (default: ${DEFAULT-VALUE}).",
                defaultValue = "20")
        private int lines = 20;

        @Override
        protected int run(Output out) {
            var request = ListAuditRequest.newBuilder().setNewest(true).setLimit(lines).build();
            ListAuditResponse answer =
                    ControllerCall.controller(connection -> connection.audit().list(request));
            out.show(
                    answer,
                    () ->
                            out.table(
                                    List.of(
                                            "ROW", "TIME", "ACTOR", "SOURCE", "ACTION", "TARGET",
                                            "RESULT"),
                                    answer.getRowsList().stream().map(Tail::row).toList()));
            if (lines > ListLimits.AUDIT_ROWS && answer.getRowsCount() == ListLimits.AUDIT_ROWS) {
                output.shortened(
                        "only the newest %d rows are shown; run davit audit export to get all rows"
                                .formatted(ListLimits.AUDIT_ROWS));
            }
            return ExitCode.OK;
        }

        private static List<String> row(AuditEntry row) {
            return List.of(
                    Long.toString(row.getSequence()),
                    Instant.ofEpochSecond(row.getAt().getSeconds()).toString(),
                    row.getActor(),
                    row.getAddress(),
                    row.getMethod().replaceFirst("^davit\\.\\w+\\.v\\d+\\.", ""),
                    row.getTarget(),
                    row.getResult());
        }
    }

    @Command(
            name = "verify",
            description = {
                "Check that no audit row was changed, reordered or deleted.",
                "With a checkpoint from the controller's systemd journal, this command also detects"
                        + " that the audit log was truncated or replaced."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  davit audit verify"})
    static final class Verify extends OutputCommand {

        private static final Pattern CHECKPOINT = Pattern.compile("(\\d{1,15}):([0-9a-f]{64})");

        @Option(
                names = "--checkpoint",
                paramLabel = "ROW:MAC",
                description =
                        "An audit checkpoint (ROW:MAC), as printed in the controller's systemd"
                                + " journal.",
                defaultValue = "")
        private String checkpoint = "";

        @Override
        protected int run(Output out) {
            VerifyAuditRequest request = request();
            VerifyAuditResponse answer =
                    ControllerCall.controller(connection -> connection.audit().verify(request));
            out.show(
                    answer,
                    () ->
                            out.line(
                                    answer.getProblem().isEmpty()
                                            ? "rows %d to %d are intact; checkpoint %d:%s"
                                                    .formatted(
                                                            answer.getFirst(),
                                                            answer.getLast(),
                                                            answer.getLast(),
                                                            answer.getMac())
                                            : answer.getProblem()));
            return answer.getProblem().isEmpty() ? ExitCode.OK : ExitCode.FAILED;
        }

        private VerifyAuditRequest request() {
            if (checkpoint.isEmpty()) {
                return VerifyAuditRequest.getDefaultInstance();
            }
            var parts = CHECKPOINT.matcher(checkpoint);
            if (!parts.matches()) {
                throw new CliException(
                        ExitCode.USAGE,
                        "invalid checkpoint \"" + checkpoint + "\": expected ROW:MAC",
                        "to list checkpoints, run journalctl -u davit | grep 'audit checkpoint' on"
                                + " the controller machine");
            }
            return VerifyAuditRequest.newBuilder()
                    .setSequence(Long.parseLong(parts.group(1)))
                    .setMac(parts.group(2))
                    .build();
        }
    }

    @Command(
            name = "export",
            description = {
                "Export the audit log as JSON lines.",
                "Writes all retained rows, oldest first, for an archive or a SIEM."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  davit audit export > audit.jsonl",
                "  davit audit export --after 1 > newer.jsonl"
            })
    static final class Export implements Callable<Integer> {

        @Option(
                names = "--after",
                paramLabel = "ROW",
                description = "Export only the rows after this row number.",
                defaultValue = "0")
        private long after;

        @Spec private CommandSpec command = CommandSpec.create();

        @Override
        public Integer call() throws InvalidProtocolBufferException {
            PrintWriter out = command.commandLine().getOut();
            var line = JsonFormat.printer().omittingInsignificantWhitespace();
            try (Connection connection = Connection.usual()) {
                List<AuditEntry> page = page(connection, after);
                while (!page.isEmpty()) {
                    for (AuditEntry row : page) {
                        out.println(line.print(row));
                    }
                    page = page(connection, page.getLast().getSequence());
                }
            }
            if (out.checkError()) {
                throw new CliException(
                        ExitCode.FAILED,
                        "cannot export all rows: writing to standard output failed",
                        "check the free space on the target disk, then export again");
            }
            return ExitCode.OK;
        }

        private static List<AuditEntry> page(Connection connection, long behind) {
            return connection
                    .ask(c ->
                            c.audit().list(ListAuditRequest.newBuilder().setAfter(behind).build()))
                    .getRowsList();
        }
    }
}
