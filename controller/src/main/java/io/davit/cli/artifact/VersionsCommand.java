package io.davit.cli.artifact;

import io.davit.cli.client.ExitCode;
import io.davit.cli.common.ControllerCall;
import io.davit.cli.common.Output;
import io.davit.cli.common.OutputCommand;
import io.davit.cli.view.VersionsText;
import io.davit.proto.operator.v1.VersionsRequest;
import io.davit.proto.operator.v1.VersionsResponse;
import picocli.CommandLine.Command;

/** Which versions a cluster may have. */
@Command(
        name = "versions",
        description = {
            "List the available K3s and etcd versions.",
            "Lists K3s versions by channel and minor version, each with its matching etcd version,"
                    + " and shows the source and age of this information. Reads the newest 300"
                    + " releases; a spec can also use an older one. Alias: davit releases."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  davit versions", "  davit versions -o json"})
public final class VersionsCommand extends OutputCommand {

    @Override
    protected int run(Output out) {
        VersionsResponse answer =
                ControllerCall.controller(connection ->
                        connection.releases().versions(VersionsRequest.getDefaultInstance()));
        out.show(answer, () -> out.line(VersionsText.of(answer).stripTrailing()));
        return ExitCode.OK;
    }
}
