package io.davit.cli.etcd;

import io.davit.cli.change.ClusterChange;
import io.davit.cli.change.DowntimeOption;
import io.davit.cli.change.StartOptions;
import io.davit.cli.client.Connection;
import io.davit.cli.client.ExitCode;
import io.davit.cli.common.Output;
import io.davit.cli.common.OutputCommand;
import io.davit.proto.operator.v1.DefragmentEtcdRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Frees the unused space in etcd's databases. */
@Command(
        name = "defrag",
        description = {
            "Compact etcd, defragment its members and clear the NOSPACE alarm.",
            "Members are defragmented one at a time, with the leader last. This works while etcd is"
                    + " full and the Kubernetes API is down. No Kubernetes object is deleted."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  davit etcd defrag", "  davit etcd defrag prod --keep-history"})
final class EtcdDefragCommand extends OutputCommand {

    @Parameters(
            arity = "0..1",
            paramLabel = "CLUSTER",
            description = "The cluster's name. You can omit it if there is only one cluster.")
    private String cluster = "";

    @Option(
            names = "--keep-history",
            description =
                    "Do not compact. Frees less space, but no Kubernetes client has to list its"
                            + " objects again. Not possible under the NOSPACE alarm.")
    private boolean keepHistory;

    @Mixin private DowntimeOption downtime = new DowntimeOption();
    @Mixin private StartOptions start = new StartOptions();

    @Override
    protected int run(Output out) {
        var request =
                DefragmentEtcdRequest.newBuilder()
                        .setCluster(cluster)
                        .setAllowDowntime(downtime.isAllowed())
                        .setKeepHistory(keepHistory)
                        .build();
        try (Connection controller = Connection.usual()) {
            var answer = controller.ask(c -> c.etcd().defragment(request));
            int code = new ClusterChange(controller, out, start, true, "", "").show(answer);
            if (code == ExitCode.OK && !start.detaches() && !out.json()) {
                out.line("");
                EtcdStatusCommand.show(controller, cluster, out);
            }
            return code;
        }
    }
}
