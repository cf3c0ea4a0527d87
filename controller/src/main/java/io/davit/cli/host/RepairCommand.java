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
import io.davit.proto.operator.v1.RepairHostRequest;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Rebuilds or restarts roles of a host on the same machine. */
@Command(
        name = "repair",
        description = {
            "Repair the unhealthy roles of a host on the same machine.",
            "An etcd member rejoins with an empty data directory. K3s is reinstalled, which kills"
                + " the node's containers but keeps its volumes. A load balancer is restarted. The"
                + " old data is set aside on the host, and no other host restarts. Shows the plan"
                + " and asks for confirmation."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  davit repair e2",
            "  davit repair small/worker-1 --dry-run",
            "  davit repair lb1 --role load-balancer --yes"
        })
public final class RepairCommand extends OutputCommand {

    @Parameters(
            paramLabel = "HOST",
            description = "The host, as CLUSTER/NAME, or as NAME if the name is unique.")
    private String name = "";

    @Option(
            names = "--role",
            paramLabel = "ROLE",
            description =
                    "Repair this role, even if it is healthy: etcd, load-balancer, control-plane or"
                            + " worker. Can be repeated (default: the unhealthy roles).")
    private List<String> roles = List.of();

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation. Required without a terminal.")
    private boolean yes;

    @Mixin private DowntimeOption downtime = new DowntimeOption();
    @Mixin private DryRunOption dryRun = new DryRunOption();
    @Mixin private StartOptions start = new StartOptions();

    @Override
    protected int run(Output out) {
        try (Connection connection = Connection.usual()) {
            return repair(out, connection);
        }
    }

    private int repair(Output out, Connection controller) {
        Host host = find(controller);
        var answer = ask(controller, host, "");
        if (answer.hasNeedsApproval()) {
            if (dryRun.isRequested()) {
                return DryRunOption.show(answer, out, start.verbose());
            }
            Plan plan = answer.getNeedsApproval();
            if (!Confirmation.ofPlan(
                    out, plan, start.verbose(), yes, "yes", "services will stop")) {
                return ExitCode.FAILED;
            }
            answer = ask(controller, host, plan.getDigest());
        }
        if (answer.hasNothingToDo()) {
            out.show(
                    answer,
                    () ->
                            out.line(
                                    "Nothing to repair: all roles of %s are healthy. To repair a role anyway, add --role ROLE."
                                            .formatted(host.getNameInCluster())));
            return ExitCode.OK;
        }
        return new ClusterChange(controller, out, start, yes, "", "").show(answer);
    }

    private ChangeResponse ask(Connection controller, Host host, String planDigest) {
        var request =
                RepairHostRequest.newBuilder()
                        .setCluster(host.getCluster())
                        .setHost(host.getNameInCluster())
                        .addAllRoles(roles)
                        .setAllowDowntime(downtime.isAllowed())
                        .setPlanDigest(planDigest)
                        .build();
        return controller.ask(c -> c.clusters().repairHost(request));
    }

    private Host find(Connection controller) {
        List<Host> found = ClusterHosts.of(controller).named(name, "repair");
        var names = found.stream().map(ClusterHosts::fullName).distinct().sorted().toList();
        if (names.size() > 1) {
            throw new CliException(
                    ExitCode.USAGE,
                    "cannot repair %s: several clusters have a host with this name".formatted(name),
                    "specify one of " + String.join(", ", names));
        }
        return found.getFirst();
    }
}
