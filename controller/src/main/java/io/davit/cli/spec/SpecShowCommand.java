package io.davit.cli.spec;

import io.davit.cli.client.ExitCode;
import io.davit.cli.common.ControllerCall;
import io.davit.cli.common.Output;
import io.davit.cli.common.OutputCommand;
import io.davit.proto.operator.v1.GetSpecRequest;
import io.davit.proto.operator.v1.GetSpecResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Prints the spec that the controller accepted last for a cluster. */
@Command(
        name = "show",
        description = {
            "Print the spec that was last applied to a cluster.",
            "This is the file of the last apply, with its comments. It includes the changes that"
                    + " Davit made since, such as the address of a replaced host."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  davit spec show prod > cluster.yaml"})
final class SpecShowCommand extends OutputCommand {

    @Parameters(
            arity = "0..1",
            paramLabel = "CLUSTER",
            description = "The cluster; optional if there is only one.")
    private String cluster = "";

    @Spec private CommandSpec command = CommandSpec.create();

    @Override
    protected int run(Output out) {
        var request = GetSpecRequest.newBuilder().setCluster(cluster).build();
        GetSpecResponse answer =
                ControllerCall.controller(connection -> connection.clusters().getSpec(request));
        // The text is printed unchanged: the spec reader refuses control characters.
        out.show(answer, () -> command.commandLine().getOut().print(answer.getSpecYaml()));
        return ExitCode.OK;
    }
}
