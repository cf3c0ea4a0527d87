package io.davit.cli;

import io.davit.cli.client.CliException;
import io.davit.cli.client.Connection;
import io.davit.cli.client.ExitCode;
import io.davit.proto.operator.v1.ClusterSummary;
import io.davit.proto.operator.v1.ListClustersRequest;
import io.davit.proto.operator.v1.ListClustersResponse;
import io.davit.proto.operator.v1.RemoveClusterRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Clusters: without a subcommand, their list. */
@Command(
        name = "clusters",
        description = "Lists clusters; takes one down.",
        subcommands = {ClustersCommand.ListClusters.class, ClustersCommand.Remove.class},
        footerHeading = "%nExamples:%n",
        footer = {"  davit clusters", "  davit clusters -o json"})
final class ClustersCommand implements Callable<Integer> {

    @Mixin private OutputOptions output = new OutputOptions();

    @Override
    public Integer call() {
        return list(output.out());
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
            out.line("no clusters yet; make one with davit apply");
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
            description = "Lists clusters.",
            footerHeading = "%nExamples:%n",
            footer = {"  davit clusters list"})
    static final class ListClusters implements Callable<Integer> {

        @Mixin private OutputOptions output = new OutputOptions();

        @Override
        public Integer call() {
            return list(output.out());
        }
    }

    @Command(
            name = "remove",
            description =
                    "Takes a cluster down: all its services end, its hosts return to unassigned."
                            + " There is no drain and no way back.",
            footerHeading = "%nExamples:%n",
            footer = {
                "  davit clusters remove test --destroy-data",
                "  davit clusters remove test --keep-data --yes-remove test"
            })
    static final class Remove implements Callable<Integer> {

        @Parameters(paramLabel = "NAME", description = "The cluster's name.")
        private String name = "";

        @ArgGroup(multiplicity = "1")
        private Data data = new Data();

        @Option(
                names = "--yes-remove",
                paramLabel = "NAME",
                description = "The cluster's name once more, instead of typing it when asked.")
        private String approved = "";

        @Option(
                names = "--unreachable",
                paramLabel = "HOST",
                description =
                        "Give this host up: it is away and never comes back. May be given more than"
                                + " once.")
        private List<String> unreachable = new ArrayList<>();

        @Mixin private OutputOptions output = new OutputOptions();

        @Mixin private StartOptions start = new StartOptions();

        /** One of the two is needed. */
        static final class Data {
            @Option(
                    names = "--keep-data",
                    description =
                            "Leave etcd's and k3s' data on the disks, and keep the cluster's keys"
                                    + " and tokens, sealed, at the controller.")
            private boolean keep;

            @Option(
                    names = "--destroy-data",
                    description =
                            "Erase etcd's and k3s' data on the disks, including local"
                                    + " PersistentVolumes, and the cluster's keys, tokens and etcd"
                                    + " snapshots at the controller.")
            private boolean destroy;
        }

        @Override
        public Integer call() {
            try (Connection connection = Connection.usual()) {
                return remove(connection);
            }
        }

        private int remove(Connection controller) {
            if (!approved.isEmpty() && !approved.equals(name)) {
                throw new CliException(
                        ExitCode.USAGE,
                        "cannot remove cluster %s: --yes-remove names %s".formatted(name, approved),
                        "give the same name twice");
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
                            output.out(),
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
