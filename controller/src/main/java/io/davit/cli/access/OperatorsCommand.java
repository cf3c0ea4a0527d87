package io.davit.cli.access;

import com.google.protobuf.ByteString;
import io.davit.cli.client.CliException;
import io.davit.cli.client.ExitCode;
import io.davit.cli.common.ControllerCall;
import io.davit.cli.common.Output;
import io.davit.cli.common.OutputCommand;
import io.davit.cli.common.Times;
import io.davit.common.Pem;
import io.davit.proto.operator.v1.AddOperatorRequest;
import io.davit.proto.operator.v1.KnownOperator;
import io.davit.proto.operator.v1.ListOperatorsRequest;
import io.davit.proto.operator.v1.ListOperatorsResponse;
import io.davit.proto.operator.v1.OperatorCertificate;
import io.davit.proto.operator.v1.RemoveOperatorRequest;
import io.davit.proto.operator.v1.RemoveOperatorResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Who may ask the controller: without a subcommand, their list. */
@Command(
        name = "operators",
        description = {
            "List, add and remove Davit's users.",
            "An operator is a person or a CI job with a credential for the controller."
        },
        subcommands = {
            OperatorsCommand.ListOperators.class,
            OperatorsCommand.Add.class,
            OperatorsCommand.Remove.class
        },
        footerHeading = "%nExamples:%n",
        footer = {"  davit operators", "  davit operators -o json"})
public final class OperatorsCommand extends OutputCommand {

    @Mixin private AdminDoor door = new AdminDoor();

    @Override
    protected int run(Output out) {
        return list(door, out);
    }

    @Command(
            name = "add",
            description = {
                "Add an operator by signing their request.",
                "The operator creates the request with davit credential request, and installs this"
                        + " command's output with davit credential accept. Neither file is secret."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  davit operators add bob --access maintainer --request bob.request > bob.crt",
                "  davit operators add eve --access viewer --cluster dev,test --request eve.request"
            })
    static final class Add extends OutputCommand {

        @Parameters(paramLabel = "NAME", description = "The operator's name.")
        private String name = "";

        @Option(
                names = "--access",
                paramLabel = "LEVEL",
                required = true,
                description =
                        "The access level: viewer (read-only), maintainer (applies specs and runs"
                            + " operations, but cannot read secrets or set spec fields that give"
                            + " root access to hosts) or admin.")
        private String access = "";

        @Option(
                names = "--cluster",
                paramLabel = "NAME",
                split = ",",
                description =
                        "Limit the operator to these clusters (default: all). Not allowed for"
                                + " admins.")
        private List<String> clusters = List.of();

        @Option(
                names = "--request",
                paramLabel = "FILE",
                required = true,
                description = "A file with the output of davit credential request.")
        private Path request = Path.of("");

        @Override
        protected int run(Output out) {
            var question =
                    AddOperatorRequest.newBuilder()
                            .setName(name)
                            .setAccess(access)
                            .addAllClusters(clusters)
                            .setCsr(ByteString.copyFrom(read(request)))
                            .build();
            ControllerCall.controller(connection -> {
                OperatorCertificate made = connection.operators().add(question);
                out.show(
                        made,
                        () ->
                                out.line(
                                        "address %s\n%s%s"
                                                .formatted(
                                                        connection.address(),
                                                        made.getCertificateChainPem(),
                                                        made.getCaBundlePem().strip())));
                return made;
            });
            return ExitCode.OK;
        }

        private static byte[] read(Path file) {
            try {
                return Pem.request(Files.readString(file));
            } catch (IOException | IllegalArgumentException e) {
                throw new CliException(
                        ExitCode.USAGE,
                        "cannot read request " + file + ": " + e.getMessage(),
                        "ask the new user to run davit credential request on their machine");
            }
        }
    }

    @Command(
            name = "list",
            description = {
                "List all operators.",
                "Shows when each credential expires, and when each user last called the controller"
                        + " (only calls since the controller started)."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  davit operators list"})
    static final class ListOperators extends OutputCommand {

        @Mixin private AdminDoor door = new AdminDoor();

        @Override
        protected int run(Output out) {
            return list(door, out);
        }
    }

    private static int list(AdminDoor door, Output out) {
        var request = ListOperatorsRequest.getDefaultInstance();
        ListOperatorsResponse answer =
                door.ask(
                        root -> root.onThisHost().listOperators(request),
                        admin -> admin.operators().list(request));
        out.show(
                answer,
                () ->
                        out.table(
                                List.of(
                                        "NAME",
                                        "ACCESS",
                                        "CLUSTERS",
                                        "EXPIRES",
                                        "LAST CALL",
                                        "CREATED BY"),
                                answer.getOperatorsList().stream()
                                        .map(OperatorsCommand::row)
                                        .toList()));
        return ExitCode.OK;
    }

    private static List<String> row(KnownOperator operator) {
        Instant now = Instant.now();
        return List.of(
                operator.getName(),
                operator.getAccess(),
                operator.getClustersCount() == 0
                        ? "all"
                        : String.join(",", operator.getClustersList()),
                operator.getRemoved() ? "removed" : Times.relative(operator.getNotAfter(), now),
                Times.relative(operator.getLastCall(), now),
                operator.getMadeBy());
    }

    @Command(
            name = "remove",
            description = {
                "Remove an operator and revoke their credential.",
                "Takes effect immediately and closes the removed user's running calls to the"
                    + " controller. The name can be reused. Only root on the controller machine can"
                    + " remove the last admin."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  davit operators remove ci"})
    static final class Remove extends OutputCommand {

        @Parameters(paramLabel = "NAME", description = "The operator's name.")
        private String name = "";

        @Mixin private AdminDoor door = new AdminDoor();

        @Override
        protected int run(Output out) {
            var request = RemoveOperatorRequest.newBuilder().setName(name).build();
            RemoveOperatorResponse answer =
                    door.ask(
                            root -> root.onThisHost().removeOperator(request),
                            admin -> admin.operators().remove(request));
            out.show(
                    answer,
                    () -> {
                        out.line("operator " + name + " is removed; their credential is revoked");
                        out.line(
                                "Tokens and kubeconfigs that the removed user created still work."
                                    + " Review them with davit token list and davit audit tail.");
                    });
            return ExitCode.OK;
        }
    }
}
