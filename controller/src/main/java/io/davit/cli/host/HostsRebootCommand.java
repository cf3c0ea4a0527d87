package io.davit.cli.host;

import io.davit.cli.change.ClusterChange;
import io.davit.cli.change.Confirmation;
import io.davit.cli.change.DowntimeOption;
import io.davit.cli.change.DryRunOption;
import io.davit.cli.change.StartOptions;
import io.davit.cli.client.CliException;
import io.davit.cli.client.Connection;
import io.davit.cli.client.ExitCode;
import io.davit.cli.common.Output;
import io.davit.cli.common.OutputCommand;
import io.davit.proto.operator.v1.ChangeResponse;
import io.davit.proto.operator.v1.Host;
import io.davit.proto.operator.v1.Plan;
import io.davit.proto.operator.v1.RebootHostsRequest;
import java.util.List;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Takes hosts of a cluster through a reboot. */
@Command(
        name = "reboot",
        description = {
            "Reboot hosts of a cluster in a safe order. Workers reboot in batches, and other hosts"
                    + " one at a time.",
            "The cluster stays available. Each host is drained first, and must be healthy again"
                    + " before the next host reboots. Shows the plan and asks for confirmation."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  davit hosts reboot --needed",
            "  davit hosts reboot --needed small --yes",
            "  davit hosts reboot small/worker-1 small/worker-2"
        })
final class HostsRebootCommand extends OutputCommand {

    @Parameters(
            paramLabel = "HOST",
            arity = "0..*",
            description =
                    "Hosts of one cluster, as CLUSTER/NAME, or as NAME if the name is unique. With"
                        + " --needed, give the cluster's name instead; you can omit it if there is"
                        + " only one cluster.")
    private List<String> names = List.of();

    @Option(
            names = "--needed",
            description =
                    "Reboot all hosts of the cluster that need a reboot after a package upgrade.")
    private boolean needed;

    @Option(
            names = "--force-drain",
            description =
                    "Delete Pods that cannot be evicted: Pods that a PodDisruptionBudget blocks for"
                            + " 30 s, and Pods that no Kubernetes controller would re-create.")
    private boolean forceDrain;

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation. Required without a terminal.")
    private boolean yes;

    @Mixin private DowntimeOption downtime = new DowntimeOption();
    @Mixin private DryRunOption dryRun = new DryRunOption();
    @Mixin private StartOptions start = new StartOptions();

    @Override
    protected int run(Output out) {
        if (names.isEmpty() && !needed) {
            throw new CliException(
                    ExitCode.USAGE,
                    "cannot reboot: no hosts were specified",
                    "specify the hosts, or use --needed for all hosts that need a reboot");
        }
        try (Connection connection = Connection.usual()) {
            return reboot(out, connection);
        }
    }

    private int reboot(Output out, Connection controller) {
        var request = request(controller);
        var answer = ask(controller, request, "");
        if (answer.hasNeedsApproval()) {
            if (dryRun.isRequested()) {
                return DryRunOption.show(answer, out, start.verbose());
            }
            Plan plan = answer.getNeedsApproval();
            if (!Confirmation.ofPlan(out, plan, start.verbose(), yes, "yes", "hosts will reboot")) {
                return ExitCode.FAILED;
            }
            answer = ask(controller, request, plan.getDigest());
        }
        if (answer.hasNothingToDo()) {
            out.show(
                    answer,
                    () -> out.line("no host of %s needs a reboot".formatted(request.getCluster())));
            return ExitCode.OK;
        }
        return new ClusterChange(controller, out, start, yes, "", "").show(answer);
    }

    private static ChangeResponse ask(
            Connection controller, RebootHostsRequest request, String planDigest) {
        return controller.ask(c ->
                c.clusters().rebootHosts(request.toBuilder().setPlanDigest(planDigest).build()));
    }

    private RebootHostsRequest request(Connection controller) {
        var hosts = ClusterHosts.of(controller);
        var clusters = new TreeSet<String>();
        var request =
                RebootHostsRequest.newBuilder()
                        .setAllowDowntime(downtime.isAllowed())
                        .setForceDrain(forceDrain);
        if (needed) {
            clusters.addAll(names.isEmpty() ? clusters(hosts.all()) : names);
        } else {
            for (String name : names) {
                clusters.addAll(clusters(hosts.named(name, "reboot")));
                request.addHosts(name.substring(name.indexOf('/') + 1));
            }
        }
        if (clusters.size() != 1) {
            throw new CliException(
                    ExitCode.USAGE,
                    "cannot reboot: expected hosts of exactly one cluster, but found %s"
                            .formatted(
                                    clusters.isEmpty()
                                            ? "no cluster"
                                            : String.join(" and ", clusters)),
                    needed
                            ? "specify one cluster: davit hosts reboot --needed CLUSTER"
                            : "specify hosts of one cluster, as CLUSTER/NAME");
        }
        return request.setCluster(clusters.first()).build();
    }

    private static List<String> clusters(List<Host> hosts) {
        return hosts.stream().map(Host::getCluster).toList();
    }
}
