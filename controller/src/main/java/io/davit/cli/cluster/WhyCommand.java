package io.davit.cli.cluster;

import io.davit.cli.client.ExitCode;
import io.davit.cli.common.ControllerCall;
import io.davit.cli.common.Output;
import io.davit.cli.common.OutputCommand;
import io.davit.cli.view.WhyText;
import io.davit.proto.operator.v1.WhyRequest;
import io.davit.proto.operator.v1.WhyResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** What it waits for or lacks, what is behind it, what to do. */
@Command(
        name = "why",
        description =
                "Explain why something is unhealthy or waiting. For a host, a cluster or an"
                        + " operation, shows the error, recent log lines, the likely cause and a"
                        + " remedy.",
        footerHeading = "%nExamples:%n",
        footer = {"  davit why prod", "  davit why prod/worker-3", "  davit why 3f9a01c2"})
public final class WhyCommand extends OutputCommand {

    @Parameters(
            paramLabel = "HOST|CLUSTER|OPERATION",
            description =
                    "A host (NAME, CLUSTER/NAME or the first digits of its ID), a cluster name, or"
                            + " an operation ID.")
    private String subject = "";

    @Override
    protected int run(Output out) {
        WhyResponse answer =
                ControllerCall.controller(connection ->
                        connection
                                .health()
                                .why(WhyRequest.newBuilder().setSubject(subject).build()));
        out.show(answer, () -> out.line(WhyText.of(answer).stripTrailing()));
        return ExitCode.OK;
    }
}
