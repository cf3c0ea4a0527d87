package io.davit.cli.host;

import static io.davit.cli.view.Words.orDash;

import io.davit.cli.client.ExitCode;
import io.davit.cli.common.ControllerCall;
import io.davit.cli.common.Output;
import io.davit.cli.common.OutputOptions;
import io.davit.cli.common.Times;
import io.davit.proto.operator.v1.Host;
import io.davit.proto.operator.v1.ListHostsRequest;
import io.davit.proto.operator.v1.ListHostsResponse;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options and the output of {@code davit hosts} and {@code davit hosts list}. */
final class HostList {

    private static final List<String> COLUMNS =
            List.of(
                    "HOST",
                    "HOSTNAME",
                    "ADDRESS",
                    "STATE",
                    "SESSION",
                    "SEEN",
                    "CLUSTER",
                    "FINGERPRINT");
    private static final List<String> WIDE_COLUMNS =
            List.of("OS", "AGENT", "ENROLLED", "REPORTED ADDRESSES");

    @Option(
            names = "--cluster",
            paramLabel = "CLUSTER",
            defaultValue = "",
            description =
                    "List only the hosts of this cluster. Use \"unassigned\" for spare hosts.")
    private String cluster = "";

    @Mixin private OutputOptions output = new OutputOptions();

    int show() {
        show(
                ControllerCall.controller(connection ->
                        connection.hosts().list(ListHostsRequest.getDefaultInstance())));
        return ExitCode.OK;
    }

    void show(ListHostsResponse all) {
        List<Host> hosts =
                all.getHostsList().stream()
                        .filter(host -> cluster.isEmpty() || host.getCluster().equals(cluster))
                        .toList();
        Output out = output.out();
        out.show(all.toBuilder().clearHosts().addAllHosts(hosts).build(), () -> print(hosts, out));
    }

    private void print(List<Host> hosts, Output out) {
        if (hosts.isEmpty()) {
            out.line(
                    cluster.isEmpty()
                            ? "no hosts yet; create a join token with davit token create, and"
                                    + " install the agent on each host"
                            : "no hosts in cluster " + cluster + "; run davit clusters for a list");
            return;
        }
        var head = new ArrayList<>(COLUMNS);
        if (out.wide()) {
            head.addAll(WIDE_COLUMNS);
        }
        out.table(
                head,
                hosts.stream().map(host -> row(host, out.wide()).subList(0, head.size())).toList());
        for (Host host : hosts) {
            host.getWarningsList().forEach(it -> out.line("! " + host.getHostname() + ": " + it));
        }
    }

    private static List<String> row(Host host, boolean fullId) {
        String id = host.getHostId();
        return List.of(
                fullId ? id : id.substring(0, Math.min(12, id.length())),
                host.getHostname(),
                orDash(host.getAddress()),
                host.getState(),
                host.getConnected() ? "connected" : "offline",
                Times.ago(host.getLastSeen(), Instant.now()),
                clusterOf(host),
                host.getFingerprintWords(),
                orDash(host.getOs()),
                orDash(host.getAgentVersion()),
                Times.ago(host.getEnrolledAt(), Instant.now()),
                orDash(String.join(",", host.getReportedAddressesList())));
    }

    private static String clusterOf(Host host) {
        if (!host.getNameInCluster().isEmpty()) {
            return host.getCluster() + "/" + host.getNameInCluster();
        }
        // "unassigned" would suggest that a retired host is a spare.
        return host.getState().startsWith("retired") ? "-" : host.getCluster();
    }
}
