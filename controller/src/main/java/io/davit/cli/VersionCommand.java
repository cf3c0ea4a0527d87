package io.davit.cli;

import io.davit.cli.client.Credential;
import io.davit.cli.client.ExitCode;
import io.davit.cli.common.ControllerCall;
import io.davit.cli.common.Output;
import io.davit.cli.common.OutputCommand;
import io.davit.common.SourceId;
import io.davit.controller.server.startup.Version;
import io.davit.proto.operator.v1.VersionRequest;
import io.davit.proto.operator.v1.VersionResponse;
import java.nio.file.Files;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "version",
        description = "Show the client, controller and agent versions.",
        footerHeading = "%nExamples:%n",
        footer = {"  davit version", "  davit version --client"})
final class VersionCommand extends OutputCommand {

    @Option(
            names = "--client",
            description =
                    "Show only the version of this command, without calling the controller. Same as"
                            + " davit --version.")
    private boolean clientOnly;

    @Override
    protected int run(Output out) {
        String client = "davit " + SourceId.describe(Version.current(), SourceId.current());
        if (clientOnly || !Files.exists(Credential.usualFolder())) {
            out.show(
                    VersionResponse.newBuilder()
                            .setVersion(Version.current())
                            .setSourceId(SourceId.current())
                            .build(),
                    () -> out.line(client));
            return ExitCode.OK;
        }
        VersionResponse answer =
                ControllerCall.controller(connection ->
                        connection.controller().version(VersionRequest.getDefaultInstance()));
        out.show(
                answer,
                () -> {
                    out.line(client);
                    out.line(
                            "controller %s, protocol %d, epoch %d"
                                    .formatted(
                                            SourceId.describe(
                                                    answer.getVersion(), answer.getSourceId()),
                                            answer.getProtocol(),
                                            answer.getEpoch()));
                    if (answer.getAgentsCount() > 0) {
                        out.line(
                                answer.getAgentsList().stream()
                                        .map(each ->
                                                "%s on %d connected host%s"
                                                        .formatted(
                                                                each.getVersion(),
                                                                each.getHosts(),
                                                                each.getHosts() == 1 ? "" : "s"))
                                        .collect(Collectors.joining(", ", "agents ", "")));
                    }
                });
        return ExitCode.OK;
    }
}
