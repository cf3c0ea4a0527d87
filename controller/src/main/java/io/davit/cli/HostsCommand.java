package io.davit.cli;

import com.google.protobuf.util.Durations;
import io.davit.cli.client.CliException;
import io.davit.cli.client.Connection;
import io.davit.cli.client.ExitCode;
import io.davit.proto.operator.v1.EvictHostResponse;
import io.davit.proto.operator.v1.Host;
import io.davit.proto.operator.v1.HostReply;
import io.davit.proto.operator.v1.HostRequest;
import io.davit.proto.operator.v1.ListHostsRequest;
import io.davit.proto.operator.v1.ListHostsResponse;
import io.davit.proto.operator.v1.ReadmitHostsRequest;
import io.davit.proto.operator.v1.ReadmitHostsResponse;
import io.davit.proto.operator.v1.RemoveHostsRequest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Hosts: without a subcommand, their list. */
@Command(
        name = "hosts",
        description =
                "Lists hosts; approves, removes, reboots or evicts them; lets a fleet back in.",
        subcommands = {
            HostsCommand.ListHosts.class,
            HostsCommand.Approve.class,
            HostsCommand.Remove.class,
            HostsRebootCommand.class,
            HostsCommand.Evict.class,
            HostsCommand.Readmit.class
        },
        footerHeading = "%nExamples:%n",
        footer = {"  davit hosts", "  davit hosts -o json", "  davit hosts approve 3f9a01c2"})
final class HostsCommand implements Callable<Integer> {

    @Mixin private OutputOptions output = new OutputOptions();

    @Override
    public Integer call() {
        return list(output.out());
    }

    private static int list(Output out) {
        ListHostsResponse answer =
                ControllerCall.controller(connection ->
                        connection.hosts().list(ListHostsRequest.getDefaultInstance()));
        out.show(answer, () -> table(out, answer));
        return ExitCode.OK;
    }

    private static void table(Output out, ListHostsResponse answer) {
        if (answer.getHostsCount() == 0) {
            out.line("no hosts yet; make a token with davit token create");
            return;
        }
        var rows = new ArrayList<List<String>>();
        for (Host host : answer.getHostsList()) {
            rows.add(
                    List.of(
                            host.getHostId().substring(0, Math.min(12, host.getHostId().length())),
                            host.getHostname(),
                            host.getAddress().isEmpty() ? "-" : host.getAddress(),
                            host.getState(),
                            host.getConnected() ? "connected" : "away",
                            Times.relative(host.getLastSeen(), Instant.now()),
                            host.getNameInCluster().isEmpty()
                                    ? host.getCluster()
                                    : host.getCluster() + "/" + host.getNameInCluster(),
                            host.getFingerprintWords()));
        }
        out.table(
                List.of(
                        "HOST",
                        "HOSTNAME",
                        "ADDRESS",
                        "STATE",
                        "SESSION",
                        "SEEN",
                        "CLUSTER",
                        "FINGERPRINT"),
                rows);
        for (Host host : answer.getHostsList()) {
            for (String warning : host.getWarningsList()) {
                out.line("! " + host.getHostname() + ": " + warning);
            }
        }
    }

    @Command(
            name = "list",
            description = "Lists hosts.",
            footerHeading = "%nExamples:%n",
            footer = {"  davit hosts list"})
    static final class ListHosts implements Callable<Integer> {

        @Mixin private OutputOptions output = new OutputOptions();

        @Override
        public Integer call() {
            return list(output.out());
        }
    }

    @Command(
            name = "approve",
            description = "Accepts a host that waits. Compare its fingerprint words first.",
            footerHeading = "%nExamples:%n",
            footer = {"  davit hosts approve 3f9a01c2"})
    static final class Approve implements Callable<Integer> {

        @Parameters(paramLabel = "HOST", description = "The host's id, or its first digits.")
        private String host = "";

        @Mixin private OutputOptions output = new OutputOptions();

        @Override
        public Integer call() {
            Output out = output.out();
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
            description =
                    "Ends what is known of a host that is in no cluster; takes members of a pool"
                            + " out of their cluster.",
            footerHeading = "%nExamples:%n",
            footer = {
                "  davit hosts remove 3f9a01c2",
                "  davit hosts remove web-1f0c22ab web-77ab0e19",
                "  davit hosts remove web-1f0c22ab --unreachable web-1f0c22ab --yes"
            })
    static final class Remove implements Callable<Integer> {

        @Parameters(
                paramLabel = "HOST",
                arity = "1..*",
                description =
                        "A host's id, or its first digits; or names of members of one cluster's"
                                + " pools.")
        private List<String> hosts = List.of();

        @Mixin private RemovalOptions removals = new RemovalOptions();

        @Mixin private DowntimeOption downtime = new DowntimeOption();

        @Mixin private OutputOptions output = new OutputOptions();

        @Mixin private StartOptions start = new StartOptions();

        @Override
        public Integer call() {
            boolean ids = hosts.stream().allMatch(host -> host.matches("[0-9a-f]+"));
            if (!ids) {
                try (Connection connection = Connection.usual()) {
                    return removeMembers(connection);
                }
            }
            if (hosts.size() > 1) {
                throw new CliException(
                        ExitCode.USAGE,
                        "cannot remove more than one host by its id",
                        "once for each: davit hosts remove " + hosts.getFirst());
            }
            return removeHost(hosts.getFirst());
        }

        private int removeHost(String host) {
            Output out = output.out();
            HostReply answer =
                    ControllerCall.controller(connection ->
                            connection
                                    .hosts()
                                    .remove(HostRequest.newBuilder().setHostId(host).build()));
            out.show(
                    answer,
                    () ->
                            out.line(
                                    "host %s (%s) is removed; its certificate is refused from now on"
                                            .formatted(
                                                    answer.getHost().getHostId(),
                                                    answer.getHost().getHostname())));
            return ExitCode.OK;
        }

        private int removeMembers(Connection controller) {
            var request =
                    RemoveHostsRequest.newBuilder()
                            .addAllHosts(hosts)
                            .setAllowDowntime(downtime.isAllowed())
                            .setForceDrain(removals.forceDrain())
                            .setEraseVolumes(removals.eraseVolumes())
                            .addAllUnreachable(removals.unreachable())
                            .build();
            return new ClusterChange(
                            controller,
                            output.out(),
                            start,
                            removals.yes(),
                            "yes",
                            "davit hosts remove with --yes")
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
            description =
                    "Lets hosts back in whose certificates ended more than 90 days ago, each in its"
                        + " place: for a fleet that was switched off. Who was removed or evicted"
                        + " stays out.",
            footerHeading = "%nExamples:%n",
            footer = {"  davit hosts readmit", "  davit hosts readmit --for 12h"})
    static final class Readmit implements Callable<Integer> {

        @Option(
                names = "--for",
                paramLabel = "TIME",
                defaultValue = "7d",
                description = "How long they may: 12h, 7d (default: 7d, at most 30d).")
        private String lasting = "";

        @Mixin private OutputOptions output = new OutputOptions();

        @Override
        public Integer call() {
            Output out = output.out();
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
                                    "%d hosts have a certificate that ended; each comes back within minutes of being switched on, until %s"
                                            .formatted(
                                                    answer.getEnded(),
                                                    Times.relative(
                                                            answer.getUntil(), Instant.now()))));
            return ExitCode.OK;
        }
    }

    @Command(
            name = "evict",
            description =
                    "Takes all rights from a machine at once, also from one that is in a cluster,"
                            + " whatever it says: for one that is in wrong hands.",
            footerHeading = "%nExamples:%n",
            footer = {"  davit hosts evict 3f9a01c2"})
    static final class Evict implements Callable<Integer> {

        @Parameters(paramLabel = "HOST", description = "The host's id, or its first digits.")
        private String host = "";

        @Mixin private OutputOptions output = new OutputOptions();

        @Override
        public Integer call() {
            Output out = output.out();
            var request = HostRequest.newBuilder().setHostId(host).build();
            EvictHostResponse answer =
                    ControllerCall.controller(connection -> connection.hosts().evict(request));
            out.show(answer, () -> show(out, answer));
            return ExitCode.OK;
        }

        private static void show(Output out, EvictHostResponse answer) {
            Host host = answer.getHost();
            out.line(
                    "host %s (%s) is evicted: its connections are closed, and it gets nothing more"
                            .formatted(host.getHostId(), host.getHostname()));
            if (!answer.getRevokedToken().isEmpty()) {
                out.line(
                        "token %s, by which it came, is revoked; machines that are to come by it need another"
                                .formatted(answer.getRevokedToken()));
            }
            if (!host.getNameInCluster().isEmpty()) {
                out.line(
                        "%s of cluster %s still knows what its roles had, and keeps its place: the next apply of a file without it changes that, and davit plan says so"
                                .formatted(host.getNameInCluster(), host.getCluster()));
                out.line(
                        "a control-plane host also has the keys of k3s' own authorities, which"
                                + " cannot be changed yet: by them anybody can be an admin of that"
                                + " cluster");
            }
        }
    }
}
