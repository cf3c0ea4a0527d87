package io.davit.cli.cluster;

import io.davit.cli.change.ClusterChange;
import io.davit.cli.change.StartOptions;
import io.davit.cli.client.CliException;
import io.davit.cli.client.Connection;
import io.davit.cli.client.ExitCode;
import io.davit.cli.common.ControllerCall;
import io.davit.cli.common.Output;
import io.davit.cli.common.OutputCommand;
import io.davit.proto.operator.v1.ClusterSummary;
import io.davit.proto.operator.v1.ListClustersRequest;
import io.davit.proto.operator.v1.ListClustersResponse;
import io.davit.proto.operator.v1.RemoveClusterRequest;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Clusters: without a subcommand, their list. */
@Command(
        name = "clusters",
        description = "List and remove clusters.",
        subcommands = {ClustersCommand.ListClusters.class, ClustersCommand.Remove.class},
        footerHeading = "%nExamples:%n",
        footer = {"  davit clusters", "  davit clusters -o json"})
public final class ClustersCommand extends OutputCommand {

    @Override
    protected int run(Output out) {
        return list(out);
    }

    private static int list(Output out) {
        ListClustersResponse answer =
                ControllerCall.controller(connection ->
                        connection.clusters().list(ListClustersRequest.getDefaultInstance()));
        out.show(answer, () -> table(out, answer));
        return ExitCode.OK;
    }

    private static void table(Output out, ListClustersResponse answer) {
        if (answer.getClustersCount() == 0) {
            out.line("no clusters yet; create one with davit apply -f FILE");
            return;
        }
        var rows = new ArrayList<List<String>>();
        for (ClusterSummary cluster : answer.getClustersList()) {
            rows.add(
                    List.of(
                            cluster.getName(),
                            String.valueOf(cluster.getGeneration()),
                            String.valueOf(cluster.getHosts()),
                            cluster.getK3SVersion(),
                            cluster.getEtcdVersion(),
                            cluster.getRunningOperation().isEmpty()
                                    ? "-"
                                    : cluster.getRunningOperation()));
        }
        out.table(List.of("CLUSTER", "GENERATION", "HOSTS", "K3S", "ETCD", "OPERATION"), rows);
    }

    @Command(
            name = "list",
            description = "List all clusters.",
            footerHeading = "%nExamples:%n",
            footer = {"  davit clusters list"})
    static final class ListClusters extends OutputCommand {

        @Override
        protected int run(Output out) {
            return list(out);
        }
    }

    @Command(
            name = "remove",
            description = {
                "Remove a cluster.",
                "Stops all services of the cluster. Its hosts stay enrolled, in no cluster. Nodes"
                        + " are not drained, and the removal cannot be undone."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  davit clusters remove test --destroy-data",
                "  davit clusters remove test --keep-data --yes-remove test"
            })
    static final class Remove extends OutputCommand {

        @Parameters(paramLabel = "NAME", description = "The cluster's name.")
        private String name = "";

        @ArgGroup(multiplicity = "1")
        private Data data = new Data();

        @Option(
                names = {"-y", "--yes", "--yes-remove"},
                paramLabel = "NAME",
                description = "Confirm without a prompt. The value must repeat the cluster's name.")
        private String approved = "";

        @Option(
                names = "--unreachable",
                paramLabel = "HOST",
                description =
                        "Force-remove this offline host without waiting for it. Use this only if"
                                + " the host will never return. Can be repeated.")
        private List<String> unreachable = new ArrayList<>();

        @Mixin private StartOptions start = new StartOptions();

        /** One of the two is needed. */
        static final class Data {
            @Option(
                    names = "--keep-data",
                    description =
                            "Keep the etcd and K3s data on the hosts, and keep the cluster's keys"
                                    + " and tokens, encrypted, on the controller.")
            private boolean keep;

            @Option(
                    names = "--destroy-data",
                    description =
                            "Erase the etcd and K3s data on the hosts, including local"
                                + " PersistentVolumes. Also delete the cluster's keys, tokens and"
                                + " etcd snapshots from the controller.")
            private boolean destroy;
        }

        @Override
        protected int run(Output out) {
            try (Connection connection = Connection.usual()) {
                return remove(out, connection);
            }
        }

        private int remove(Output out, Connection controller) {
            if (!approved.isEmpty() && !approved.equals(name)) {
                throw new CliException(
                        ExitCode.USAGE,
                        "cannot remove cluster %s: the confirmation names a different cluster, %s"
                                .formatted(name, approved),
                        "repeat the cluster's name: --yes-remove " + name);
            }
            var request =
                    RemoveClusterRequest.newBuilder()
                            .setCluster(name)
                            .setKeepData(data.keep)
                            .setDestroyData(data.destroy)
                            .addAllUnreachable(unreachable)
                            .build();
            return new ClusterChange(
                            controller,
                            out,
                            start,
                            !approved.isEmpty(),
                            name,
                            "--yes-remove " + name)
                    .make((_, removals) ->
                            controller.ask(c ->
                                    c.clusters()
                                            .remove(
                                                    request.toBuilder()
                                                            .addAllRemovals(removals)
                                                            .build())));
        }
    }
}
