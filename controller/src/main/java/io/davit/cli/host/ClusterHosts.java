package io.davit.cli.host;

import io.davit.cli.client.CliException;
import io.davit.cli.client.Connection;
import io.davit.cli.client.ExitCode;
import io.davit.proto.operator.v1.Host;
import io.davit.proto.operator.v1.ListHostsRequest;
import java.util.List;

/** The hosts that are in a cluster, as commands name them: CLUSTER/NAME, or only NAME. */
record ClusterHosts(List<Host> all) {

    static ClusterHosts of(Connection controller) {
        var hosts =
                controller
                        .ask(c -> c.hosts().list(ListHostsRequest.getDefaultInstance()))
                        .getHostsList();
        return new ClusterHosts(
                hosts.stream().filter(it -> !it.getNameInCluster().isEmpty()).toList());
    }

    /**
     * Returns the hosts with this name, or fails if there is none.
     *
     * @param verb the command's action, for the error message
     */
    List<Host> named(String name, String verb) {
        var found =
                all.stream()
                        .filter(it ->
                                name.equals(it.getNameInCluster()) || name.equals(fullName(it)))
                        .toList();
        if (found.isEmpty()) {
            throw new CliException(
                    ExitCode.FAILED,
                    "cannot %s %s: no cluster has a host with this name".formatted(verb, name),
                    "run davit hosts to list the hosts as CLUSTER/NAME");
        }
        return found;
    }

    static String fullName(Host host) {
        return host.getCluster() + "/" + host.getNameInCluster();
    }
}
