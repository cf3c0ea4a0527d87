package io.davit.cli;

import io.davit.cli.client.CliException;
import io.davit.cli.client.Connection;
import io.davit.cli.client.ExitCode;
import io.davit.proto.operator.v1.ChangeResponse;
import io.davit.proto.operator.v1.Host;
import io.davit.proto.operator.v1.ListHostsRequest;
import io.davit.proto.operator.v1.Plan;
import io.davit.proto.operator.v1.RebootHostsRequest;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Takes hosts of a cluster through a reboot. */
@Command(
        name = "reboot",
        description = {
            "Has hosts of a cluster boot anew, one after another, while the cluster serves: each is"
                    + " drained first, and well again before the next one boots. Shows the plan and"
                    + " asks first."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  davit hosts reboot --needed",
            "  davit hosts reboot --needed small --yes",
            "  davit hosts reboot small/worker-1 small/worker-2"
        })
final class HostsRebootCommand implements Callable<Integer> {

    @Parameters(
            paramLabel = "HOST",
            arity = "0..*",
            description =
                    "Hosts of one cluster, as davit hosts names them: small/worker-1, or worker-1"
                        + " if no other cluster has one. With --needed the cluster; the only one"
                        + " need not be named.")
    private List<String> names = List.of();

    @Option(
            names = "--needed",
            description =
                    "All hosts of the cluster that need it: an upgrade of their packages has"
                            + " replaced what runs.")
    private boolean needed;

    @Option(
            names = "--force-drain",
            description =
                    "Delete Pods that cannot be evicted: those that a PodDisruptionBudget holds,"
                            + " after 30 s, and those that nobody would start anew.")
    private boolean forceDrain;

    @Option(
            names = "--yes",
            description = "Do not ask. Needed where there is no terminal to ask at.")
    private boolean yes;

    @Mixin private DowntimeOption downtime = new DowntimeOption();
    @Mixin private OutputOptions output = new OutputOptions();
    @Mixin private StartOptions start = new StartOptions();

    @Override
    public Integer call() {
        if (names.isEmpty() && !needed) {
            throw new CliException(
                    ExitCode.USAGE,
                    "cannot reboot hosts: none is named",
                    "name them, or say --needed for all that need it");
        }
        try (Connection connection = Connection.usual()) {
            return reboot(connection);
        }
    }

    private int reboot(Connection controller) {
        Output out = output.out();
        var request = request(controller);
        var answer = ask(controller, request, "");
        if (answer.hasNeedsApproval()) {
            Plan plan = answer.getNeedsApproval();
            if (!Confirmation.ofPlan(out, plan, yes, "yes", "hosts reboot")) {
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
        List<Host> hosts =
                controller
                        .ask(c -> c.hosts().list(ListHostsRequest.getDefaultInstance()))
                        .getHostsList()
                        .stream()
                        .filter(host -> !host.getNameInCluster().isEmpty())
                        .toList();
        var clusters = new TreeSet<String>();
        var request =
                RebootHostsRequest.newBuilder()
                        .setAllowDowntime(downtime.isAllowed())
                        .setForceDrain(forceDrain);
        if (needed) {
            clusters.addAll(names.isEmpty() ? clusters(hosts, _ -> true) : names);
        } else {
            for (String name : names) {
                var found = clusters(hosts, host -> isNamed(host, name));
                if (found.isEmpty()) {
                    throw new CliException(
                            ExitCode.FAILED,
                            "cannot reboot %s: no cluster has a host of this name".formatted(name),
                            "davit hosts lists them as CLUSTER/NAME");
                }
                clusters.addAll(found);
                request.addHosts(name.substring(name.indexOf('/') + 1));
            }
        }
        if (clusters.size() != 1) {
            throw new CliException(
                    ExitCode.USAGE,
                    "cannot reboot hosts of %s together"
                            .formatted(
                                    clusters.isEmpty()
                                            ? "no cluster"
                                            : String.join(" and ", clusters)),
                    needed
                            ? "name one cluster: davit hosts reboot --needed CLUSTER"
                            : "name hosts of one cluster, as CLUSTER/NAME");
        }
        return request.setCluster(clusters.first()).build();
    }

    private static boolean isNamed(Host host, String name) {
        return name.equals(host.getNameInCluster())
                || name.equals(host.getCluster() + "/" + host.getNameInCluster());
    }

    private static List<String> clusters(List<Host> hosts, Predicate<Host> which) {
        return hosts.stream().filter(which).map(Host::getCluster).distinct().toList();
    }
}
