package io.davit.cli.host;

import com.google.protobuf.util.Timestamps;
import io.davit.cli.client.CliException;
import io.davit.cli.client.ExitCode;
import io.davit.controller.model.spec.ClusterSpec;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.proto.operator.v1.Host;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * The machines that could take a place: enrolled, approved, connected, and in no cluster.
 *
 * @param hosts all that the controller knows
 * @param cluster the spec; machines at the addresses of its other hosts wait for these
 */
record SpareHosts(List<Host> hosts, ClusterSpec cluster) {

    /**
     * The one that takes a host's place.
     *
     * @param with HostId, its first digits, or a hostname; empty: the one at the host's address,
     *     else the spare one that enrolled first
     * @throws CliException when there is none, or more than one that {@code with} could be
     */
    Host forPlaceOf(HostSpec host, String with) {
        if (hosts.stream().anyMatch(it -> isCurrentMachine(it, host) && it.getConnected())) {
            throw cannot(
                    host,
                    "its current machine is still connected",
                    "to rebuild the host on that machine, run davit repair %s; to replace the machine, power it off first"
                            .formatted(host.name()));
        }
        if (!with.isEmpty()) {
            return named(host, with);
        }
        return hosts.stream()
                .filter(isFree())
                .filter(it -> it.getAddress().equals(host.address()))
                .findFirst()
                .or(() ->
                        hosts.stream()
                                .filter(isFree())
                                .filter(it -> !isAwaited(it))
                                .min(
                                        Comparator.comparing(
                                                Host::getEnrolledAt, Timestamps.comparator())))
                .orElseThrow(() ->
                        cannot(
                                host,
                                "no spare machine is available (an enrolled machine that is in no"
                                        + " cluster)",
                                "enroll a machine (davit token create), or approve a pending one"
                                        + " (davit hosts approve)"));
    }

    private Host named(HostSpec host, String with) {
        var meant =
                hosts.stream()
                        .filter(it ->
                                it.getHostId().startsWith(with) || it.getHostname().equals(with))
                        .toList();
        if (meant.size() != 1) {
            throw cannot(
                    host,
                    "%s machines match \"%s\""
                            .formatted(meant.isEmpty() ? "no" : meant.size(), with),
                    "specify one machine by its ID from davit hosts");
        }
        var one = meant.getFirst();
        if (!isFree().test(one)) {
            throw cannot(
                    host,
                    "machine %s is not a spare (state: %s, agent: %s, cluster: %s)"
                            .formatted(
                                    one.getHostId(),
                                    one.getState(),
                                    one.getConnected() ? "connected" : "offline",
                                    one.getCluster()),
                    "choose a machine that davit hosts lists as active, connected and unassigned");
        }
        return one;
    }

    private static Predicate<Host> isFree() {
        return host ->
                host.getState().equals("active")
                        && host.getConnected()
                        && host.getCluster().equals("unassigned");
    }

    private boolean isAwaited(Host machine) {
        return cluster.hosts().stream()
                .anyMatch(host -> host.address().equals(machine.getAddress()));
    }

    private boolean isCurrentMachine(Host machine, HostSpec host) {
        return machine.getCluster().equals(cluster.name())
                && machine.getNameInCluster().equals(host.name());
    }

    private static CliException cannot(HostSpec host, String cause, String remedy) {
        return new CliException(
                ExitCode.FAILED, "cannot replace " + host.name() + ": " + cause, remedy);
    }
}
