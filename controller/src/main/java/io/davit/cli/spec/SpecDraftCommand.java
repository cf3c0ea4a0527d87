package io.davit.cli.spec;

import io.davit.cli.client.CliException;
import io.davit.cli.client.ExitCode;
import io.davit.cli.common.ControllerCall;
import io.davit.common.Cidr;
import io.davit.common.Names;
import io.davit.proto.operator.v1.Host;
import io.davit.proto.operator.v1.ListHostsRequest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Prints a first spec for the enrolled hosts. */
@Command(
        name = "draft",
        description = {
            "Print a first spec for the enrolled hosts.",
            "Uses every host that is approved, connected and in no cluster. The three hosts with"
                    + " the lowest addresses become servers and etcd members, and the others become"
                    + " workers. If there are no others, the servers also run workloads."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  davit spec draft > cluster.yaml",
            "  davit spec draft --name prod --virtual-ip 192.0.2.100 > cluster.yaml"
        })
final class SpecDraftCommand implements Callable<Integer> {

    @Option(
            names = "--name",
            paramLabel = "CLUSTER",
            description = "The name of the cluster (default: main).")
    private String name = "main";

    @Option(
            names = "--virtual-ip",
            paramLabel = "ADDRESS",
            description =
                    "An unused IPv4 address in the servers' network. The Kubernetes API is served"
                            + " there, and it fails over between the servers.")
    private Optional<String> virtualIp = Optional.empty();

    @Spec private CommandSpec command = CommandSpec.create();

    @Override
    public Integer call() {
        if (!Names.isLabel(name)) {
            throw new CliException(
                    ExitCode.USAGE,
                    "--name: invalid cluster name \"%s\"; expected lower-case letters, digits and hyphens"
                            .formatted(Names.printable(name)),
                    "");
        }
        if (virtualIp.filter(ip -> Cidr.parse(ip + "/32").isEmpty()).isPresent()) {
            throw new CliException(
                    ExitCode.USAGE,
                    "--virtual-ip: invalid address \"%s\"; expected an IPv4 address, such as 192.0.2.100"
                            .formatted(Names.printable(virtualIp.get())),
                    "");
        }
        List<Host> free =
                ControllerCall.controller(connection ->
                                connection.hosts().list(ListHostsRequest.getDefaultInstance()))
                        .getHostsList()
                        .stream()
                        .filter(host ->
                                host.getNameInCluster().isEmpty()
                                        && !host.getState().equals("banned"))
                        .toList();
        List<Host> available = free.stream().filter(SpecDraft::isAvailable).toList();
        if (available.isEmpty()) {
            throw new CliException(
                    ExitCode.FAILED,
                    "cannot draft a spec: no host is available; a host must be approved, connected"
                            + " and not yet in a cluster",
                    "run `davit hosts` to check the hosts, or `davit spec example` to start without"
                            + " hosts");
        }
        var out = command.commandLine().getOut();
        out.print(SpecDraft.of(name, virtualIp, available));
        out.flush();
        if (available.size() < free.size()) {
            var err = command.commandLine().getErr();
            err.println(
                    "hosts left out because they are offline, retired or not approved: %d; run `davit hosts` to list them"
                            .formatted(free.size() - available.size()));
            err.flush();
        }
        return ExitCode.OK;
    }
}
