package io.davit.cli.host;

import com.google.protobuf.util.Durations;
import io.davit.cli.change.ClusterChange;
import io.davit.cli.change.DowntimeOption;
import io.davit.cli.change.RemovalOptions;
import io.davit.cli.change.StartOptions;
import io.davit.cli.client.CliException;
import io.davit.cli.client.Connection;
import io.davit.cli.client.ExitCode;
import io.davit.cli.common.ControllerCall;
import io.davit.cli.common.Output;
import io.davit.cli.common.OutputCommand;
import io.davit.cli.common.Times;
import io.davit.proto.operator.v1.EvictHostResponse;
import io.davit.proto.operator.v1.Host;
import io.davit.proto.operator.v1.HostReply;
import io.davit.proto.operator.v1.HostRequest;
import io.davit.proto.operator.v1.ReadmitHostsRequest;
import io.davit.proto.operator.v1.ReadmitHostsResponse;
import io.davit.proto.operator.v1.RemoveHostsRequest;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Hosts: without a subcommand, their list. */
@Command(
        name = "hosts",
        description = "List, approve, reboot and remove hosts.",
        subcommands = {
            HostsCommand.ListHosts.class,
            HostsCommand.Approve.class,
            HostsCommand.Remove.class,
            HostsRebootCommand.class,
            HostsCommand.Evict.class,
            HostsCommand.Readmit.class
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  davit hosts",
            "  davit hosts --cluster prod -o wide",
            "  davit hosts approve 3f9a01c2"
        })
public final class HostsCommand implements Callable<Integer> {

    @Mixin private HostList list = new HostList();

    @Override
    public Integer call() {
        return list.show();
    }

    @Command(
            name = "list",
            description = "List the enrolled hosts.",
            footerHeading = "%nExamples:%n",
            footer = {"  davit hosts list"})
    static final class ListHosts implements Callable<Integer> {

        @Mixin private HostList list = new HostList();

        @Override
        public Integer call() {
            return list.show();
        }
    }

    @Command(
            name = "approve",
            description = {
                "Approve a pending host.",
                "Before you approve a host, compare its FINGERPRINT column in davit hosts with the"
                        + " output of davit-agent fingerprint on the host."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  davit hosts approve 3f9a01c2"})
    static final class Approve extends OutputCommand {

        @Parameters(
                paramLabel = "HOST",
                description = "The host's ID, or a prefix of at least 6 characters.")
        private String host = "";

        @Override
        protected int run(Output out) {
            HostReply answer =
                    ControllerCall.controller(connection ->
                            connection
                                    .hosts()
                                    .approve(HostRequest.newBuilder().setHostId(host).build()));
            out.show(
                    answer,
                    () ->
                            out.line(
                                    "host %s (%s) is %s"
                                            .formatted(
                                                    answer.getHost().getHostId(),
                                                    answer.getHost().getHostname(),
                                                    answer.getHost().getState())));
            return ExitCode.OK;
        }
    }

    @Command(
            name = "remove",
            description = {
                "Remove an unassigned host or members of a pool.",
                "A host that is in no cluster is deleted from the controller. A member of a worker"
                    + " pool is removed from its cluster. To remove a host that the spec lists by"
                    + " name, delete it from the spec and run davit apply."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  davit hosts remove 3f9a01c2",
                "  davit hosts remove web-1f0c22ab web-77ab0e19",
                "  davit hosts remove web-1f0c22ab --unreachable web-1f0c22ab --yes"
            })
    static final class Remove extends OutputCommand {

        @Parameters(
                paramLabel = "HOST",
                arity = "1..*",
                description =
                        "The ID or ID prefix of one unassigned host, or the names of pool members"
                                + " of one cluster.")
        private List<String> hosts = List.of();

        @Mixin private RemovalOptions removals = new RemovalOptions();

        @Mixin private DowntimeOption downtime = new DowntimeOption();

        @Mixin private StartOptions start = new StartOptions();

        @Override
        protected int run(Output out) {
            boolean ids = hosts.stream().allMatch(host -> host.matches("[0-9a-f]+"));
            if (!ids) {
                try (Connection connection = Connection.usual()) {
                    return removeMembers(out, connection);
                }
            }
            if (hosts.size() > 1) {
                throw new CliException(
                        ExitCode.USAGE,
                        "cannot remove more than one host by ID",
                        "run the command once for each host: davit hosts remove "
                                + hosts.getFirst());
            }
            return removeHost(out, hosts.getFirst());
        }

        private int removeHost(Output out, String host) {
            HostReply answer =
                    ControllerCall.controller(connection ->
                            connection
                                    .hosts()
                                    .remove(HostRequest.newBuilder().setHostId(host).build()));
            out.show(
                    answer,
                    () ->
                            out.line(
                                    "host %s (%s) is removed; the controller no longer accepts its certificate"
                                            .formatted(
                                                    answer.getHost().getHostId(),
                                                    answer.getHost().getHostname())));
            return ExitCode.OK;
        }

        private int removeMembers(Output out, Connection controller) {
            var request =
                    RemoveHostsRequest.newBuilder()
                            .addAllHosts(hosts)
                            .setAllowDowntime(downtime.isAllowed())
                            .setForceDrain(removals.forceDrain())
                            .setEraseVolumes(removals.eraseVolumes())
                            .addAllUnreachable(removals.unreachable())
                            .build();
            return new ClusterChange(controller, out, start, removals.yes(), "yes", "--yes")
                    .make((_, approved) ->
                            controller.ask(c ->
                                    c.clusters()
                                            .removeHosts(
                                                    request.toBuilder()
                                                            .addAllRemovals(approved)
                                                            .build())));
        }
    }

    @Command(
            name = "readmit",
            description = {
                "Readmit hosts whose certificates expired long ago.",
                "Use this for hosts that were powered off for so long that their certificates"
                    + " expired more than 90 days ago. Each host keeps its name and roles. Hosts"
                    + " that were removed, or revoked with davit hosts evict, are not readmitted."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  davit hosts readmit", "  davit hosts readmit --ttl 12h"})
    static final class Readmit extends OutputCommand {

        @Option(
                names = {"--ttl", "--for"},
                paramLabel = "DURATION",
                defaultValue = "7d",
                description =
                        "How long the hosts are allowed to reconnect, such as 12h (default: 7d, at"
                                + " most 30d).")
        private String lasting = "";

        @Override
        protected int run(Output out) {
            var request =
                    ReadmitHostsRequest.newBuilder()
                            .setLasting(Durations.fromMillis(Times.parse(lasting).toMillis()))
                            .build();
            ReadmitHostsResponse answer =
                    ControllerCall.controller(connection -> connection.hosts().readmit(request));
            out.show(
                    answer,
                    () ->
                            out.line(
                                    "%d hosts have an expired certificate and may now reconnect; each host reconnects within minutes after it is powered on. The permission to reconnect expires %s"
                                            .formatted(
                                                    answer.getEnded(),
                                                    Times.relative(
                                                            answer.getUntil(), Instant.now()))));
            return ExitCode.OK;
        }
    }

    @Command(
            name = "evict",
            description = {
                "Revoke a compromised host's access to the controller.",
                "Takes effect immediately and without the host's cooperation, even if the host is"
                    + " in a cluster. Does not drain the node or evict Pods. Aliases: davit hosts"
                    + " revoke, davit hosts ban."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  davit hosts evict 3f9a01c2"})
    static final class Evict extends OutputCommand {

        @Parameters(
                paramLabel = "HOST",
                description = "The host's ID, an ID prefix, or CLUSTER/NAME.")
        private String host = "";

        @Override
        protected int run(Output out) {
            var request = HostRequest.newBuilder().setHostId(host).build();
            EvictHostResponse answer =
                    ControllerCall.controller(connection -> connection.hosts().evict(request));
            out.show(answer, () -> show(out, answer));
            return ExitCode.OK;
        }

        private static void show(Output out, EvictHostResponse answer) {
            Host host = answer.getHost();
            out.line(
                    "host %s (%s) is evicted: its connections are closed, and its access to the controller is revoked"
                            .formatted(host.getHostId(), host.getHostname()));
            if (!answer.getRevokedToken().isEmpty()) {
                out.line(
                        "token %s, which the host enrolled with, is revoked; create a new token for other machines"
                                .formatted(answer.getRevokedToken()));
            }
            if (!host.getNameInCluster().isEmpty()) {
                out.line(
                        "%s is still in cluster %s and still has the credentials of its roles; remove the host from the spec, then run davit plan and davit apply"
                                .formatted(host.getNameInCluster(), host.getCluster()));
                out.line(
                        "a control-plane host also has the keys of the K3s CAs, which Davit cannot"
                                + " rotate yet; these keys give admin access to the cluster");
            }
        }
    }
}
